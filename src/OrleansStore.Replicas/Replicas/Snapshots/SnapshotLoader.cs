using System.Diagnostics.CodeAnalysis;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Tables;
using OrleansStore.Storage;
using OrleansStore.Storage.Tables;

namespace OrleansStore.Service.Replicas.Snapshots;

/// <summary>Loads the state of a stored snapshot, and converts a large one to tables on the way. Safe for concurrent use.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
internal sealed class SnapshotLoader(SiloStorage storage, TableBudget budget, TableThreads threads)
{
    // Each conversion holds one piece of its state in memory.
    private readonly SemaphoreSlim _conversions = new(2);

    /// <summary>Returns the disk space that is needed to receive and load a snapshot.</summary>
    public long SpaceFor(SnapshotDescriptor snapshot) =>
        storage.Opened.Tables is not null && !FitsInMemory(snapshot) ? 2 * snapshot.SizeBytes : snapshot.SizeBytes;

    /// <returns>The state, whose tables the caller must release, and the snapshot as it is stored afterwards.</returns>
    public async Task<(BucketState State, SnapshotDescriptor Snapshot)> LoadAsync(SnapshotDescriptor snapshot, SpaceUse use = SpaceUse.Snapshot)
    {
        if (snapshot.TableMark != 0 || snapshot.SizeBytes <= budget.ConversionBytes || storage.Opened.Tables is not { } tables)
        {
            return (await SnapshotContent.ReadAsync(storage.Opened, snapshot), snapshot);
        }

        try
        {
            return await RunInPiecesAsync(() => ConvertAsync(snapshot, tables, use));
        }
        catch (StoreException reason) when (reason.Code == ErrorCode.DiskFull && FitsInMemory(snapshot))
        {
            // The bucket must serve the deletes that free the disk.
            return (await SnapshotContent.ReadAsync(storage.Opened, snapshot), snapshot);
        }
    }

    /// <summary>Runs work that moves a state to tables in pieces. It waits for its turn, because it holds one piece in memory.</summary>
    public async Task<T> RunInPiecesAsync<T>(Func<Task<T>> work)
    {
        await _conversions.WaitAsync();
        try
        {
            return await threads.Work.CallBlockingAsync(work);
        }
        finally
        {
            _conversions.Release();
        }
    }

    /// <summary>Returns false if the disk is full. The bucket must then still load, to serve the deletes that free it.</summary>
    public async Task<bool> TryFlushAsync(BucketId bucket, BucketState state)
    {
        try
        {
            await FlushAsync(bucket, state.BeginFlush(), storage.Opened.Tables!, SpaceUse.Snapshot);
            return true;
        }
        catch (StoreException reason) when (reason.Code == ErrorCode.DiskFull)
        {
            return false;
        }
    }

    private bool FitsInMemory(SnapshotDescriptor snapshot) => snapshot.SizeBytes <= budget.MaxLoadedBytes;

    private async Task<(BucketState, SnapshotDescriptor)> ConvertAsync(SnapshotDescriptor snapshot, ITableStore tables, SpaceUse use)
    {
        var (decoder, unflushed, written) = (new StateDecoder(), 0L, default(StateTables));
        try
        {
            await foreach (var block in SnapshotContent.ReadBlocksAsync(storage.Opened.Snapshots, snapshot))
            {
                decoder.Append(block.Span);
                unflushed += block.Length;
                if ((unflushed >= budget.ConversionBytes || decoder.IsCompleted) && decoder.BeginFlush() is { } flush)
                {
                    (written, unflushed) = (flush.Source, 0);
                    await FlushAsync(snapshot.Bucket, flush, tables, use);
                }
            }

            var state = decoder.Complete();
            return (state, state.HasTables ? await ReplaceAsync(snapshot, state, tables, use) : snapshot);
        }
        catch
        {
            written?.Release();
            throw;
        }
    }

    /// <summary>Writes a table that only a later snapshot commits.</summary>
    private async Task FlushAsync(BucketId bucket, StateFlush flush, ITableStore tables, SpaceUse use)
    {
        flush.Source.Complete(flush, await tables.FlushAsync(bucket, flush.ToTableFlush(), threads.Work.Stopping, use));
        await tables.MergeAsync(flush.Source.Current!, threads.Work.Stopping, use);
        flush.Source.FollowMerges();
    }

    private static async Task<SnapshotDescriptor> ReplaceAsync(SnapshotDescriptor snapshot, BucketState state, ITableStore tables, SpaceUse use)
    {
        await using var writer = await tables.CreateSnapshotAsync(
            snapshot.Bucket, snapshot.Revision, snapshot.Metadata, state.Tables.Current!, state.ResidentRecordBytes, use);
        var newest = await SnapshotContent.WriteAsync(writer, state.TakeView(), hasTables: true);

        // A later snapshot may have overtaken this one. The caller needs the position of the state.
        return newest.Metadata.Index == snapshot.Metadata.Index ? newest : snapshot;
    }
}
