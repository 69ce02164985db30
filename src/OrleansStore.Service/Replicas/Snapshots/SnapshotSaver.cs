using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Work;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Snapshots;

/// <summary>Streams snapshots to storage while their buckets keep running. Safe for concurrent use.</summary>
/// <remarks>Only a few are written at a time. The others wait in a queue, at most one for each bucket.</remarks>
internal sealed class SnapshotSaver(SiloStorage storage, WorkGroup work, int maxConcurrent, ILogger logger)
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
        SnapshotDescriptor? saved = null;
        try
        {
            // A bucket can order a snapshot after the shutdown has waited for all work. The storage is being closed by then.
            saved = work.IsStopping ? null : await SaveAsync(job.Source.Bucket, job.Order);
        }
        finally
        {
            job.Source.Mailbox.Post(new HostInput.Snapshotted(job.Writer, job.Order.Metadata, saved, job.Order.View.IsHollow));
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
    private async Task<SnapshotDescriptor> SaveAsync(BucketId bucket, SnapshotOrder order)
    {
        try
        {
            await using var writer = await storage.Opened.Snapshots.CreateAsync(
                bucket, order.View.Revision, order.Metadata, order.ExpectedBytes, CancellationToken.None);
            var encoder = new StateEncoder(order.View);
            var buffer = new byte[StorageOptions.SnapshotBlockBytes];
            while (!encoder.IsCompleted)
            {
                var written = encoder.Write(buffer);
                await writer.WriteAsync(buffer.AsMemory(0, written), CancellationToken.None);
            }

            return await writer.CommitAsync();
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
    }

    private sealed record Job(BucketSnapshots Source, WriterEpoch Writer, SnapshotOrder Order);
}
