using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas;

/// <content>Saves the snapshots of this process's buckets.</content>
public sealed partial class BucketSilo
{
    private readonly Queue<(BucketHost Host, WriterEpoch Writer, SnapshotOrder Order)> _snapshotOrders = new();
    private int _savingSnapshots;

    /// <summary>Streams a view to storage while the bucket goes on. A few at a time: the others wait in line, at most one per bucket.</summary>
    internal void SaveSnapshot(BucketHost host, WriterEpoch writer, SnapshotOrder order)
    {
        lock (_gate)
        {
            if (_savingSnapshots >= Options.MaxConcurrentSnapshots)
            {
                _snapshotOrders.Enqueue((host, writer, order));
                return;
            }

            _savingSnapshots++;
        }

        RunInBackground(async () =>
        {
            for ((BucketHost Host, WriterEpoch Writer, SnapshotOrder Order)? next = (host, writer, order); next is { } each; next = NextSnapshotOrder())
            {
                each.Host.Post(
                    new HostInput.Snapshotted(each.Writer, each.Order.Metadata, await TrySaveAsync(each.Host.Bucket, each.Order), each.Order.View.IsHollow));
            }
        });
    }

    private (BucketHost Host, WriterEpoch Writer, SnapshotOrder Order)? NextSnapshotOrder()
    {
        lock (_gate)
        {
            if (!_isStopping && _snapshotOrders.TryDequeue(out var next))
            {
                return next;
            }

            _savingSnapshots--;
            return null;
        }
    }

    /// <returns>Null if it could not be taken: a failed write leaves the bucket as it was, and a failed sync stops the whole storage by itself.</returns>
    private async Task<SnapshotDescriptor?> TrySaveAsync(BucketId bucket, SnapshotOrder order)
    {
        try
        {
            await using var writer = await Storage.Snapshots.CreateAsync(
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
            LogNoSpaceForSnapshot(bucket, reason.Message);
            return null;
        }
        catch (Exception reason) when (reason is StoreException or IOException or ArgumentException)
        {
            LogSnapshotNotTaken(bucket, reason);
            return null;
        }
    }
}
