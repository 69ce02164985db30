using System.Runtime.CompilerServices;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Transfer;

/// <summary>Reads all keyspaces as of one instant, which a server keeps until this is disposed of. It holds one page of each bucket of a keyspace.</summary>
internal sealed class SnapshotSource : IExportSource, IAsyncDisposable
{
    private const int ConcurrentBuckets = 8;

    // The server ends an export after two minutes without a request, and the pages of all buckets can last longer if the output is slow.
    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(2);

    private readonly CliSession _session;
    private readonly ExportCalls _calls;
    private readonly Dictionary<string, int> _buckets = [];
    private string _id = "";
    private long _calledAt;

    private SnapshotSource(CliSession session, ScanOptions range)
    {
        _session = session;
        _calls = new ExportCalls(session.Keyspace ?? StoreKeyspace.DefaultName, Qualify(range.Prefix), Bound(range.Start), Bound(range.End));

        ReadOnlyMemory<byte> Qualify(ReadOnlyMemory<byte> bytes) => session.Namespace?.Join(bytes.Span) ?? bytes;

        ReadOnlyMemory<byte> Bound(ReadOnlyMemory<byte> bytes) => bytes.IsEmpty ? bytes : Qualify(bytes);
    }

    /// <exception cref="StoreException">The store cannot provide a consistent state.</exception>
    public static async Task<SnapshotSource> OpenAsync(CliSession session, ScanOptions range, CancellationToken cancellationToken)
    {
        var source = new SnapshotSource(session, range);
        source._id = (await source.CallAsync(source._calls.Open(), cancellationToken)).Id;
        return source;
    }

    public async Task<(bool HasRecords, bool HasFiles)> InspectAsync(string keyspace, CancellationToken cancellationToken)
    {
        var summary = await CallAsync((_calls with { Keyspace = keyspace }).Summarize(_id), cancellationToken);
        _buckets[keyspace] = summary.Buckets;
        return (summary.HasRecords, summary.HasFiles);
    }

    public IAsyncEnumerable<TransferRecord> ReadAsync(KeyspaceDefinition keyspace, CancellationToken cancellationToken)
    {
        var (calls, buckets) = (_calls with { Keyspace = keyspace.Name }, _buckets[keyspace.Name]);
        var records = MergeAsync(calls, keyspace.IsEmpty ? 0 : buckets, cancellationToken)
            .Where(entry => _session.Namespace?.Contains(entry.Key) != false)
            .Select(entry => TransferRecord.Of(entry) with { Key = _session.Namespace?.Strip(entry.Key) ?? entry.Key });

        // A front uses a keyspace of its own with one bucket.
        return buckets == 1 && !keyspace.IsDefault && calls is { Prefix.IsEmpty: true, Start.IsEmpty: true, End.IsEmpty: true }
            ? records.Concat(ReadBucketAsync(calls, bucket: 0, readsFronts: true, cancellationToken)
                .Select(static entry => TransferRecord.Of(entry) with { Key = new StoreKey(NamespaceId.Fronts, entry.Key.Bytes), Revision = null }))
            : records;
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await _session.Connection.Backups.RunAsync(_calls.Close(_id), CloseTimeout, CancellationToken.None);
        }
        catch (StoreException)
        {
            // The result does not depend on this call, and the server ends an idle export by itself.
        }
    }

    private ValueTask<T> CallAsync<T>(JsonCall<T> call, CancellationToken cancellationToken)
    {
        Volatile.Write(ref _calledAt, _session.Host.Time.GetTimestamp());
        return _session.Connection.Backups.RunAsync(call, _session.PageTimeout, cancellationToken);
    }

    private async IAsyncEnumerable<BackupRecordEntry> MergeAsync(ExportCalls calls, int buckets, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        PriorityQueue<IAsyncEnumerator<BackupRecordEntry>, StoreKey> heads = new();
        var lists = Enumerable.Range(0, buckets).Select(i => ReadBucketAsync(calls, i, readsFronts: false, cancellationToken).GetAsyncEnumerator());
        foreach (var batch in lists.Chunk(ConcurrentBuckets))
        {
            var hasFirst = await Task.WhenAll(batch.Select(static list => list.MoveNextAsync().AsTask()));
            heads.EnqueueRange(batch.Where((_, i) => hasFirst[i]).Select(static list => (list, list.Current.Key)));
        }

        while (heads.TryDequeue(out var list, out _))
        {
            yield return list.Current;
            if (await list.MoveNextAsync())
            {
                heads.Enqueue(list, list.Current.Key);
            }

            if (heads.Count > 0 && _session.Host.Time.GetElapsedTime(_calledAt) > KeepAliveInterval)
            {
                await CallAsync(calls.Read(_id, bucket: null), cancellationToken);
            }
        }
    }

    private async IAsyncEnumerable<BackupRecordEntry> ReadBucketAsync(
        ExportCalls calls, int bucket, bool readsFronts, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (var rest = calls; rest is not null;)
        {
            var page = await CallAsync(rest.Read(_id, bucket, readsFronts), cancellationToken);
            foreach (var entry in page.Records)
            {
                yield return entry;
            }

            rest = page.Last is { } last ? rest with { Start = (byte[])[.. last.Bytes.Span, 0] } : null;
        }
    }
}
