using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Cli.Mirror.Sources;

/// <summary>Reads and watches a range of etcd through its JSON gateway.</summary>
/// <param name="connection">The members of etcd.</param>
/// <param name="range">The keys.</param>
/// <param name="login">The user, if etcd requires one.</param>
internal sealed class EtcdSource(SourceConnection connection, KeyRange range, EtcdLogin? login) : IMirrorSource
{
    // etcd limits a page only by count, so the count follows the size of the previous page.
    private const int FirstPageRecords = 100;
    private const int MaxPageRecords = 2_000;
    private const int PageBytes = 8 * 1024 * 1024;
    private const int MaxKnownLeases = 10_000;

    private readonly byte[] _start = range.Start.IsEmpty ? [0] : range.Start.ToArray();
    private readonly byte[] _end = range.End.IsEmpty ? [0] : range.End.ToArray();
    private readonly Dictionary<long, TimeSpan> _leases = [];
    private string? _token;
    private ulong _cluster;

    public async Task<(ulong Revision, IAsyncEnumerable<SourceRecord> Records)> ListAsync(CancellationToken cancellationToken)
    {
        _leases.Clear();
        var first = await connection.TryAllMembersAsync(() => ReadPageAsync(_start, FirstPageRecords, revision: 0, cancellationToken));
        _cluster = first.Header!.ClusterId;
        return (first.Header.Revision, ReadAllAsync(first, cancellationToken));
    }

    public async IAsyncEnumerable<(ulong Revision, List<SourceRecord> Changes)> FollowAsync(
        ulong after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // This read renews an expired token, for which a watch reports only that the permission is denied.
        var now = (await ReadPageAsync(_start, limit: 1, revision: 0, cancellationToken)).Header!;
        if (now.ClusterId != _cluster || now.Revision < after)
        {
            throw connection.Fail(SourceFault.Compacted, "was replaced, or restored from a snapshot.");
        }

        using var response = await PostAsync("watch", new EtcdWatch(new(_start, _end, after + 1)), EtcdJson.Default.EtcdWatch, cancellationToken);
        await foreach (var line in connection.ReadStreamAsync(response, EtcdJson.Default.EtcdWatchLine, cancellationToken))
        {
            var result = line.Result ?? throw connection.Fail(SourceFault.Unavailable, $"ended the watch: {line.Error?.Message}.");
            if (result.CompactRevision > 0)
            {
                throw connection.Fail(SourceFault.Compacted, $"has compacted the changes after revision {after}.");
            }

            if (result.Canceled)
            {
                throw connection.Fail(SourceFault.Unavailable, $"cancelled the watch: {result.CancelReason}.");
            }

            List<SourceRecord> changes = [];
            foreach (var (type, record) in result.Events ?? [])
            {
                changes.Add(await ConvertAsync(record, isDeleted: type == "DELETE", cancellationToken));
                after = record!.ModRevision;
            }

            yield return (after, changes);
        }

        throw connection.Fail(SourceFault.Unavailable, "ended the watch.");
    }

    private async IAsyncEnumerable<SourceRecord> ReadAllAsync(EtcdPage page, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (var revision = page.Header!.Revision; ;)
        {
            var (records, bytes) = (page.Kvs ?? [], 1L);
            foreach (var record in records)
            {
                bytes += record.Value?.Length ?? 0;
                yield return await ConvertAsync(record, isDeleted: false, cancellationToken);
            }

            if (!page.More || records.Count == 0)
            {
                yield break;
            }

            var limit = (int)Math.Clamp((long)PageBytes * records.Count / bytes, 1, MaxPageRecords);
            page = await ReadPageAsync([.. records[^1].Key!, 0], limit, revision, cancellationToken);
        }
    }

    private async Task<EtcdPage> ReadPageAsync(byte[] start, int limit, ulong revision, CancellationToken cancellationToken)
    {
        using var response = await PostAsync("kv/range", new EtcdRange(start, _end, limit, revision), EtcdJson.Default.EtcdRange, cancellationToken);
        var page = await connection.ReadAsync(response, EtcdJson.Default.EtcdPage, cancellationToken);
        return page.Header is { Revision: > 0 } ? page : throw connection.NotUnderstood(null);
    }

    private async ValueTask<SourceRecord> ConvertAsync(EtcdRecord? record, bool isDeleted, CancellationToken cancellationToken) =>
        record?.Key is not { } key ? throw connection.NotUnderstood(null)
        : isDeleted ? new SourceRecord(key, null)
        : new SourceRecord(key, record.Value ?? []) { Lifetime = record.Lease == 0 ? null : await FindTimeToLiveAsync(record.Lease, cancellationToken) };

    /// <summary>Returns the granted time to live of a lease. It is zero for a lease that has ended; the deletion of its keys follows.</summary>
    private async ValueTask<TimeSpan> FindTimeToLiveAsync(long lease, CancellationToken cancellationToken)
    {
        if (_leases.TryGetValue(lease, out var known))
        {
            return known;
        }

        if (_leases.Count == MaxKnownLeases)
        {
            _leases.Clear();
        }

        using var response = await PostAsync("lease/timetolive", new EtcdLease(lease), EtcdJson.Default.EtcdLease, cancellationToken);
        var seconds = (await connection.ReadAsync(response, EtcdJson.Default.EtcdLeaseTimes, cancellationToken)).GrantedSeconds;
        return _leases[lease] = TimeSpan.FromSeconds(Math.Clamp(seconds, 0, (long)StoreLimits.MaxLeaseTimeToLive.TotalSeconds));
    }

    /// <summary>Returns a successful response. If etcd refuses the token, which expires or dies with its member, it logs in again once.</summary>
    private async Task<HttpResponseMessage> PostAsync<T>(string path, T body, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        for (var mayLogIn = login is not null; ; _token = null)
        {
            if (mayLogIn && _token is null)
            {
                (_token, mayLogIn) = (await LogInAsync(login!, cancellationToken), false);
            }

            var response = await SendAsync(path, body, type, cancellationToken);
            if (response.IsSuccessStatusCode)
            {
                return response;
            }

            using (response)
            {
                var failure = await FailAsync(response, cancellationToken);
                if (!mayLogIn || failure.Fault != SourceFault.Refused)
                {
                    throw failure;
                }
            }
        }
    }

    private async Task<string> LogInAsync(EtcdLogin user, CancellationToken cancellationToken)
    {
        using var response = await SendAsync("auth/authenticate", user, EtcdJson.Default.EtcdLogin, cancellationToken);
        return response.IsSuccessStatusCode
            ? (await connection.ReadAsync(response, EtcdJson.Default.EtcdToken, cancellationToken)).Token ?? throw connection.NotUnderstood(null)
            : throw await FailAsync(response, cancellationToken);
    }

    private async Task<HttpResponseMessage> SendAsync<T>(string path, T body, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri($"/v3/{path}", UriKind.Relative)) { Content = JsonContent.Create(body, type) };

        // A member that is cut off from the leader then ends the watch, instead of staying silent.
        request.Headers.Add("Grpc-Metadata-Hasleader", "true");
        if (_token is not null)
        {
            request.Headers.TryAddWithoutValidation("Authorization", _token);
        }

        return await connection.SendAsync(request, isStream: path == "watch", cancellationToken);
    }

    private async Task<SourceException> FailAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        var advice = response.StatusCode == HttpStatusCode.NotFound
            ? "The mirror needs etcd 3.4 or later, with its JSON gateway switched on (enable-grpc-gateway)."
            : "Check --from-user, and that the user may read all keys of --prefix.";
        var failure = await connection.FailAsync(response, advice, cancellationToken);
        return failure.Message.Contains("mvcc: required revision", StringComparison.Ordinal)
            ? connection.Fail(SourceFault.Compacted, "has compacted the revision that was being read.")
            : failure;
    }
}
