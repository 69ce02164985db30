using System.Runtime.CompilerServices;
using OrleansStore.Client;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Transfer;

/// <summary>Reads the records that the fronts keep for themselves, such as registered services. A scan does not return them.</summary>
/// <param name="connection">The store.</param>
internal sealed class FrontRecordReader(HttpStore connection)
{
    // The start of the next page of each keyspace, or null after the last page. An export that switches to a survivor continues there.
    private readonly Dictionary<string, string?> _starts = [];

    /// <summary>Returns the records of a keyspace that have not been returned yet. Their keys are in <see cref="NamespaceId.Fronts"/>.</summary>
    public async IAsyncEnumerable<StoreItem> ReadAsync(KeyspaceDefinition keyspace, ScanOptions options, [EnumeratorCancellation] CancellationToken token)
    {
        // A front uses a keyspace of its own with one bucket.
        if (keyspace.IsDefault || keyspace.Buckets > 1)
        {
            yield break;
        }

        while (_starts.GetValueOrDefault(keyspace.Name, "") is { } start)
        {
            var page = await ReadPageAsync(keyspace.Name, start, options, token);
            _starts[keyspace.Name] = page.Next;
            foreach (var (key, value, contentType, flags, expires, _) in page.Records)
            {
                yield return new StoreItem(new(NamespaceId.Fronts, key.Bytes), Revision.None, value, value.Length, contentType ?? StoreItem.DefaultContentType)
                {
                    ExpiresAt = expires is { } end ? DateTimeOffset.FromUnixTimeMilliseconds(end.UnixMilliseconds) : null,
                    Flags = (uint)flags,
                };
            }
        }
    }

    private async Task<FrontRecordsAnswer> ReadPageAsync(string keyspace, string start, ScanOptions options, CancellationToken token)
    {
        try
        {
            var isUncommitted = options.Consistency == ReadConsistency.Uncommitted;
            return await connection.InKeyspace(keyspace).ListFrontRecordsAsync(start, isUncommitted, options.Timeout, token);
        }
        catch (StoreException e) when (e.Code == ErrorCode.NotFound)
        {
            // Releases before 0.3 have neither the route nor fronts.
            return new FrontRecordsAnswer([]);
        }
    }
}
