using System.Runtime.InteropServices;
using OrleansStore.Consensus;
using OrleansStore.Storage.Space;

namespace OrleansStore.Storage.Log;

/// <summary>Bounds the memory of the index while a long log is retained, by copying many small records of a bucket into one.</summary>
/// <remarks>
/// The index takes 40 bytes for each record, and a gigabyte of single writes has millions of them. An entry is merged at most once. The copies are safe for
/// the same reasons as those of the <see cref="SegmentCleaner"/>. Only the loop uses this class.
/// </remarks>
internal sealed class RunMerger(LogEnvironment environment, SegmentIndex index, SpaceAccount space, SegmentWriter writer, BatchBuffer copies)
{
    // Appends wait while these are read.
    private const int RunsPerStep = 512;

    // A larger record is not worth copying, because the index adds at most a hundredth to it.
    private const int MaxSmallRunBytes = 4096;

    // The number of live records when no bucket had enough runs. The search is repeated only after it has grown.
    private long _searchedAt;

    /// <returns>False if there was nothing to do.</returns>
    public async ValueTask<bool> StepAsync()
    {
        var records = 0L;
        for (var i = 0; i < index.Segments.Count; i++)
        {
            records += index.Segments[i].LiveRecords;
        }

        _searchedAt = Math.Min(_searchedAt, records);
        if (records <= environment.Options.MaxIndexedRecords || records < _searchedAt + RunsPerStep || space.State != DiskSpaceState.Ample)
        {
            return false;
        }

        if (index.FindMostFragmented() is not { } bucket || bucket.Runs.Count - bucket.FirstUnmerged < RunsPerStep)
        {
            _searchedAt = records;
            return false;
        }

        await MergeAsync(bucket);
        return true;
    }

    private async ValueTask MergeAsync(BucketLog bucket)
    {
        using var decryptor = environment.Encryption?.CreateDecryptor();
        var budget = Math.Min(environment.Options.CopyBudgetBytes, RecordFormat.MaxEntriesPayloadBytes);
        List<Entry> entries = [];
        copies.Clear();
        for (var (position, end) = (bucket.FirstUnmerged, bucket.FirstUnmerged + RunsPerStep); position < end; position++)
        {
            var run = bucket.Runs[position];
            if (run.RecordBytes > MaxSmallRunBytes)
            {
                AddRecord(bucket, entries);
            }
            else if ((budget -= run.RecordBytes) >= 0)
            {
                await RunReader.ReadAsync(run, decryptor, entries);
            }
            else
            {
                break;
            }

            bucket.MergedTo = run.Last;
        }

        AddRecord(bucket, entries);
        if (copies.RecordCount > 0)
        {
            await writer.WriteAsync(copies, BatchKind.Copies);
        }
    }

    private void AddRecord(BucketLog bucket, List<Entry> entries)
    {
        if (entries.Count > 1)
        {
            copies.AddEntries(RecordKind.EntriesCopied, bucket.Bucket, CollectionsMarshal.AsSpan(entries));
        }

        entries.Clear();
    }
}
