using System.Runtime.CompilerServices;
using OrleansStore.Archive.Manifests;

namespace OrleansStore.Archive.Chunks;

/// <summary>Reads the records of one chunk in a list of consecutive ones.</summary>
internal delegate Task<List<BackupRecord>> ChunkReader(IReadOnlyList<ChunkReference> chunks, int index, CancellationToken cancellationToken);

/// <summary>Cuts the levels of a bucket at the first keys of all their chunks. Each slice therefore needs at most one chunk of each level. Immutable.</summary>
/// <param name="levels">Sorted lists of chunks, oldest first.</param>
internal sealed class BucketSlices(IReadOnlyList<IReadOnlyList<ChunkReference>> levels)
{
    private static readonly ConditionalWeakTable<BackupBucket, BucketSlices> Known = [];

    /// <summary>The first key of each slice, ascending. Without layers, the slices are the chunks.</summary>
    public IReadOnlyList<StoreKey> Starts { get; } = levels is [var only]
        ? [.. only.Select(static chunk => chunk.GetFirstKey())]
        : [.. levels.SelectMany(static chunks => chunks).Select(static chunk => chunk.GetFirstKey()).Distinct().Order()];

    public int Count => Starts.Count;

    /// <summary>Returns the slices of all levels of a bucket. They are computed once.</summary>
    public static BucketSlices Of(BackupBucket bucket) => Known.GetValue(bucket, static bucket => new BucketSlices(bucket.Levels));

    /// <summary>Counts by binary search the items with a property, all of which precede the others.</summary>
    public static int CountLeading<T>(IReadOnlyList<T> items, Func<T, bool> leads)
    {
        var (low, high) = (0, items.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = leads(items[middle]) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <summary>Returns the newest record or tombstone of each key in a slice. It fails if a chunk does, because older records must not show through.</summary>
    public async Task<List<BackupRecord>> ReadAsync(int slice, ChunkReader read, CancellationToken cancellationToken)
    {
        var (start, end) = (Starts[slice], slice + 1 < Count ? Starts[slice + 1] : default(StoreKey?));
        List<BackupRecord> merged = [];
        foreach (var chunks in levels.Reverse())
        {
            if (FindChunk(chunks, start) is >= 0 and var index)
            {
                var records = await read(chunks, index, cancellationToken);
                var first = CountLeading(records, each => each.Record.Key < start);
                merged = Overlay(merged, records[first..CountLeading(records, each => end is null || each.Record.Key < end)]);
            }
        }

        return merged;
    }

    /// <summary>Returns whether a key has a record that no tombstone hides.</summary>
    public async Task<bool> ContainsAsync(StoreKey key, ChunkReader read, CancellationToken cancellationToken)
    {
        foreach (var chunks in levels.Reverse())
        {
            var records = FindChunk(chunks, key) is >= 0 and var index ? await read(chunks, index, cancellationToken) : [];
            if (CountLeading(records, each => each.Record.Key < key) is var place && place < records.Count && records[place].Record.Key == key)
            {
                return !records[place].IsTombstone;
            }
        }

        return false;
    }

    private static int FindChunk(IReadOnlyList<ChunkReference> chunks, StoreKey key) => CountLeading(chunks, chunk => chunk.GetFirstKey() <= key) - 1;

    private static List<BackupRecord> Overlay(List<BackupRecord> newer, List<BackupRecord> older)
    {
        var (merged, next) = (new List<BackupRecord>(newer.Count + older.Count), 0);
        foreach (var record in newer)
        {
            for (; next < older.Count && older[next].Record.Key <= record.Record.Key; next++)
            {
                if (older[next].Record.Key != record.Record.Key)
                {
                    merged.Add(older[next]);
                }
            }

            merged.Add(record);
        }

        merged.AddRange(older.Skip(next));
        return merged;
    }
}
