using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Work;
using OrleansStore.Storage;
using OrleansStore.Tables;

namespace OrleansStore.Service.Replicas.Snapshots;

/// <summary>Streams snapshots to storage while their buckets keep running. Safe for concurrent use.</summary>
/// <remarks>Only a few are written at a time. The others wait in a queue, at most one for each bucket.</remarks>
internal sealed class SnapshotSaver(SiloStorage storage, SiloTopology topology, WorkGroup work, int maxConcurrent, ILogger logger)
{
    private readonly Lock _gate = new();
    private readonly Queue<Job> _waiting = new();
    private int _workers;

    /// <summary>Saves a snapshot, and posts the result to the bucket's mailbox.</summary>
    /// <param name="source">The bucket.</param>
    /// <param name="writer">Identifies the activation that ordered the snapshot.</param>
    /// <param name="order">The state to save.</param>
    public void Save(BucketSnapshots source, WriterEpoch writer, SnapshotOrder order)
    {
        var first = new Job(source, writer, order);
        lock (_gate)
        {
            if (_workers >= maxConcurrent)
            {
                _waiting.Enqueue(first);
                return;
            }

            _workers++;
        }

        Start(first);
    }

    private void Start(Job job) => work.RunBlocking("snapshot-save", async () =>
    {
        (SnapshotDescriptor? Snapshot, TablePin? Tables) saved = default;
        var lacksSpace = false;
        try
        {
            // A bucket can order a snapshot after the shutdown has waited for all work. The storage is being closed by then.
            saved = work.IsStopping ? default : await SaveAsync(job.Source.Bucket, job.Order, SpaceUse.Snapshot);
        }
        catch (StoreException failure) when (failure.Code == ErrorCode.DiskFull)
        {
            lacksSpace = true;
            throw;
        }
        finally
        {
            job.Order.Basis?.Dispose();
            job.Source.Mailbox.Post(new HostInput.Snapshotted(job.Writer, job.Order.Metadata, saved.Snapshot, job.Order.View.IsHollow)
            {
                Flushed = saved.Tables is { } tables ? (job.Order.Flush!, tables) : null,
                LacksSpace = lacksSpace,
            });
            if (TakeNextOrRetire() is { } next)
            {
                Start(next);
            }
        }
    });

    private Job? TakeNextOrRetire()
    {
        lock (_gate)
        {
            if (!work.IsStopping && _waiting.TryDequeue(out var next))
            {
                return next;
            }

            _workers--;
            return null;
        }
    }

    /// <remarks>A failed write leaves the bucket as it was, and a failed sync stops the whole storage by itself.</remarks>
    public async Task<(SnapshotDescriptor Snapshot, TablePin? Tables)> SaveAsync(BucketId bucket, SnapshotOrder order, SpaceUse use)
    {
        try
        {
            if (order.Flush is { } flush)
            {
                return await FlushAsync(bucket, order, flush.ToTableFlush(), use);
            }

            await using var writer = await storage.Opened.Snapshots.CreateAsync(
                bucket, order.View.Revision, order.Metadata, order.ExpectedBytes, order.View.IsHollow ? SpaceUse.Release : use);
            return (await SnapshotContent.WriteAsync(writer, order.View, hasTables: false), null);
        }
        catch (StoreException reason) when (reason.Code == ErrorCode.DiskFull)
        {
            // The lack of space is already logged. The bucket orders another snapshot soon.
            logger.LogNoSpaceForSnapshot(bucket, reason.Message);
            throw;
        }
        catch (Exception reason) when (reason is StoreException or IOException or ArgumentException)
        {
            logger.LogSnapshotNotTaken(bucket, reason);
            throw;
        }
        finally
        {
            // The bucket may have been erased before this save ended.
            await (topology.IsDeleted(bucket) ? storage.RemoveOrphanedSnapshotsAsync(bucket) : default);
        }
    }

    /// <summary>Writes a table, and then the snapshot that commits it. The tables are returned with their pin.</summary>
    private async Task<(SnapshotDescriptor, TablePin?)> FlushAsync(BucketId bucket, SnapshotOrder order, TableFlush flush, SpaceUse use)
    {
        var store = storage.Opened.Tables!;
        var tables = await store.FlushAsync(bucket, flush, work.Stopping, use);
        try
        {
            await using var writer = await store.CreateSnapshotAsync(bucket, order.View.Revision, order.Metadata, tables.Tables, order.ExpectedBytes, use);
            return (await SnapshotContent.WriteAsync(writer, order.View, hasTables: true), tables);
        }
        catch
        {
            tables.Dispose();
            throw;
        }
    }

    private sealed record Job(BucketSnapshots Source, WriterEpoch Writer, SnapshotOrder Order);
}
