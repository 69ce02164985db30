using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Mirror.Sources;

/// <summary>Reads a prefix of Consul's KV store. Each blocking query returns all keys, and the changes are found by comparing indexes.</summary>
/// <param name="connection">The agents.</param>
/// <param name="prefix">The prefix.</param>
/// <param name="token">The ACL token, if any.</param>
/// <param name="time">The clock.</param>
internal sealed class ConsulSource(SourceConnection connection, ReadOnlyMemory<byte> prefix, string? token, TimeProvider time) : IMirrorSource
{
    private const string Advice = "Check --from-token, and that it may read all keys of --prefix and their sessions.";

    // Limits the load on Consul while keys change all the time.
    private static readonly TimeSpan QueryPause = TimeSpan.FromMilliseconds(500);

    // For the keys of a session that has no time to live.
    private static readonly TimeSpan DefaultLifetime = TimeSpan.FromMinutes(1);

    private static readonly Comparer<byte[]> ByBytes = Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right));

    // The ModifyIndex of each key as of the last listing or batch.
    private Dictionary<string, ulong> _known = [];

    public async Task<(ulong Revision, IAsyncEnumerable<SourceRecord> Records)> ListAsync(CancellationToken cancellationToken)
    {
        var (index, entries) = await connection.TryAllMembersAsync(() => QueryAsync("", cancellationToken));
        var records = await ConvertAsync(entries, cancellationToken);
        _known = IndexesOf(entries);
        return (index, records.OrderBy(static record => record.Key, ByBytes).ToAsyncEnumerable());
    }

    public async IAsyncEnumerable<(ulong Revision, List<SourceRecord> Changes)> FollowAsync(
        ulong after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The first query does not block, so that the caller learns at once that the source is reachable.
        for (var blocking = ""; ; blocking = string.Create(CultureInfo.InvariantCulture, $"&index={after}&wait=60s"))
        {
            var (index, entries) = await QueryAsync(blocking, cancellationToken);

            // The index falls after a restore, and when Consul drops the tombstones of deleted keys. An empty answer may mean that the token lost its rights.
            if (index < after || (entries.Count == 0 && _known.Count > 0))
            {
                throw connection.Fail(SourceFault.Compacted, index < after ? $"went back from index {after} to {index}." : "no longer returns any key.");
            }

            var indexes = IndexesOf(entries);
            var changes = await ConvertAsync(entries.Where(entry => _known.GetValueOrDefault(entry.Key!) != entry.ModifyIndex), cancellationToken);
            changes.AddRange(_known.Keys.Where(key => !indexes.ContainsKey(key)).Select(static key => new SourceRecord(Encoding.UTF8.GetBytes(key), null)));
            (_known, after) = (indexes, index);
            yield return (index, changes);
            await Task.Delay(QueryPause, time, cancellationToken);
        }
    }

    private static Dictionary<string, ulong> IndexesOf(List<ConsulEntry> entries) =>
        entries.DistinctBy(static entry => entry.Key).ToDictionary(static entry => entry.Key!, static entry => entry.ModifyIndex);

    private async Task<(ulong Index, List<ConsulEntry> Entries)> QueryAsync(string blocking, CancellationToken cancellationToken)
    {
        using var response = await GetAsync($"/v1/kv/{PercentEncoding.Encode(prefix.Span)}?recurse&consistent{blocking}", cancellationToken);
        if (!response.IsSuccessStatusCode && response.StatusCode != HttpStatusCode.NotFound)
        {
            throw await connection.FailAsync(response, Advice, cancellationToken);
        }

        // Without the index, a 404 comes from a proxy or from another server, and does not mean that there are no keys.
        if (!ulong.TryParse(HeaderOf("X-Consul-Index"), NumberStyles.None, CultureInfo.InvariantCulture, out var index))
        {
            throw connection.NotUnderstood(null);
        }

        if (HeaderOf("X-Consul-Results-Filtered-By-ACLs") == "true")
        {
            throw connection.Fail(SourceFault.Refused, $"left out keys that the token may not read. {Advice}");
        }

        var entries = response.IsSuccessStatusCode ? await connection.ReadAsync(response, ConsulJson.Default.ListConsulEntry, cancellationToken) : [];
        return entries.TrueForAll(static entry => entry?.Key is not null) ? (index, entries) : throw connection.NotUnderstood(null);

        string? HeaderOf(string name) => response.Headers.TryGetValues(name, out var values) ? values.First() : null;
    }

    private async Task<List<SourceRecord>> ConvertAsync(IEnumerable<ConsulEntry> entries, CancellationToken cancellationToken)
    {
        var (records, lifetimes) = (new List<SourceRecord>(), new Dictionary<string, TimeSpan?>());
        foreach (var entry in entries)
        {
            TimeSpan? lifetime = null;
            if (entry.Session is { Length: > 0 } session && !lifetimes.TryGetValue(session, out lifetime))
            {
                lifetimes[session] = lifetime = await FindLifetimeAsync(session, cancellationToken);
            }

            records.Add(new SourceRecord(Encoding.UTF8.GetBytes(entry.Key!), entry.Value ?? []) { Flags = entry.Flags, Lifetime = lifetime });
        }

        return records;
    }

    /// <summary>Returns how long the keys of a session outlive its client, or null if they stay. Consul ends a session after twice its time to live.</summary>
    private async Task<TimeSpan?> FindLifetimeAsync(string id, CancellationToken cancellationToken)
    {
        using var response = await GetAsync($"/v1/session/info/{Uri.EscapeDataString(id)}?consistent", cancellationToken);
        var sessions = response.IsSuccessStatusCode
            ? await connection.ReadAsync(response, ConsulJson.Default.ListConsulSession, cancellationToken)
            : throw await connection.FailAsync(response, Advice, cancellationToken);

        // A session that has just ended, or that the token may not read, is missing. Keeping its keys loses nothing.
        return sessions is not [{ Behavior: "delete" } session] ? null
            : GoDuration.Parse(session.TimeToLive ?? "") is { Ticks: > 0 } timeToLive ? 2 * timeToLive
            : DefaultLifetime;
    }

    private async Task<HttpResponseMessage> GetAsync(string path, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(path, UriKind.Relative));
        if (token is not null)
        {
            request.Headers.Add("X-Consul-Token", token);
        }

        return await connection.SendAsync(request, isStream: false, cancellationToken);
    }
}
