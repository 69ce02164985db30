using System.Collections.Immutable;

namespace OrleansStore.Service.Routing.Deletions;

/// <summary>Counts the records of a prefix bucket by bucket. The count is not a snapshot of all buckets.</summary>
/// <param name="buckets">The buckets of the prefix.</param>
/// <param name="parallelism">How many buckets are asked at a time.</param>
/// <param name="readAsync">Reads a page of one bucket.</param>
internal sealed class PrefixCount(ImmutableArray<BucketId> buckets, int parallelism, Func<BucketId, ScanRequest, ValueTask<ScanPage>> readAsync)
{
    private int _begun;
    private long _count;

    // The first page that was not served: without it there is no count.
    private ScanPage? _fault;

    /// <summary>Whether the buckets can count a range themselves. Listing millions of keys takes longer than a request may.</summary>
    public bool UsesTotals { get; init; }

    /// <returns>The number, or the page that was not served.</returns>
    public async ValueTask<(long Count, ScanPage? Fault)> RunAsync(NamespaceId space, ReadOnlyMemory<byte> prefix)
    {
        await Task.WhenAll(Enumerable.Range(0, Math.Min(parallelism, buckets.Length)).Select(_ => WorkAsync(space, prefix)));
        return (_count, _fault);
    }

    private async Task WorkAsync(NamespaceId space, ReadOnlyMemory<byte> prefix)
    {
        for (var place = Interlocked.Increment(ref _begun); place <= buckets.Length; place = Interlocked.Increment(ref _begun))
        {
            for (ReadOnlyMemory<byte>? start = prefix; start is { } from;)
            {
                var scan = new ScanRequest(space, prefix, from, limit: ScanRequest.MaxLimit, includeValues: false);
                var page = await readAsync(buckets[place - 1], UsesTotals ? scan.ToCount() : scan);
                if (page.Status != ReadStatus.Found || Volatile.Read(ref _fault) is not null)
                {
                    Interlocked.CompareExchange(ref _fault, page, null);
                    return;
                }

                Interlocked.Add(ref _count, page.Totals?.Count ?? page.Records.Length);
                start = page.Totals is null ? page.Next : null;
            }
        }
    }
}
