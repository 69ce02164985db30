using System.Collections.Concurrent;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas;

/// <content>Receives snapshots from other datacenters: stages the chunks, verifies and commits the file, loads it, and passes it to the replica.</content>
public sealed partial class BucketSilo
{
    private readonly ConcurrentDictionary<BucketId, SnapshotReception> _receptions = new();

    private void OnOffer(DatacenterId from, SnapshotOffer offer)
    {
        var (bucket, transfer, snapshot) = (offer.Snapshot.Bucket, offer.TransferId, offer.Snapshot);
        if (HostOfMember(bucket) is not { State: not HostState.Failed } host || _isStopping || !Storage.Snapshots.HasRoomFor(snapshot.SizeBytes)
            || !HasMemoryFor(snapshot)
            || offer.To != host.Id || offer.From != Members.Current(from))
        {
            // The snapshot is unwanted, or there is no space for it. The remaining space is reserved for the log (invariant "a failed fsync is final").
            Messenger.TrySendProgress(from, bucket, transfer, 0, SnapshotTransferStatus.Refused);
            return;
        }

        if (host.LastStatus is { } status && status.Commit >= snapshot.Metadata.Index && !status.Stateless.Unfilled.Contains(host.Id))
        {
            // The replica already has this state. It must report its position, because the leader's log may be too short to find it by probing.
            host.Post(new HostInput.Unneeded(offer.ToMessage(snapshot.Metadata, snapshot.Metadata.Index.Value)));
            Messenger.TrySendProgress(from, bucket, transfer, 0, SnapshotTransferStatus.Refused);
            return;
        }

        var reception = new SnapshotReception(from, offer);
        if (_receptions.TryGetValue(bucket, out var previous))
        {
            if (previous.From == from && previous.Transfer == transfer)
            {
                // A repeated offer: the response to the first one may have been lost.
                Messenger.TrySendProgress(from, bucket, transfer, previous.NextOffset, SnapshotTransferStatus.Accepted);
                return;
            }

            // A new offer means that the leader has abandoned the old transfer. The received bytes stay on disk, and the new transfer resumes after them.
            previous.Cancel();
        }

        _receptions[bucket] = reception;
        RunInBackground(async () =>
        {
            if (previous is not null)
            {
                await previous.Ended;
            }

            await ReceiveAsync(host, reception);
        });
    }

    private void OnChunk(DatacenterId from, BucketId bucket, ulong transfer, long offset, ReadOnlyMemory<byte> data)
    {
        if (_receptions.TryGetValue(bucket, out var reception) && reception.From == from && reception.Transfer == transfer)
        {
            reception.Add(offset, data, maxBytes: 2 * SendWindowBytes);
        }
    }

    private async Task ReceiveAsync(BucketHost host, SnapshotReception reception)
    {
        var status = SnapshotTransferStatus.Failed;
        try
        {
            status = await StageAsync(host, reception) ? SnapshotTransferStatus.Complete : SnapshotTransferStatus.Failed;
        }
        catch (Exception reason) when (reason is StoreException or CorruptionException or IOException or Buckets.Snapshots.UnknownStateFormatException)
        {
            LogTransferEnded(host.Bucket, reception.From, reason);
        }
        finally
        {
            _receptions.TryRemove(new KeyValuePair<BucketId, SnapshotReception>(host.Bucket, reception));
            reception.EndNow();
            Messenger.TrySendProgress(reception.From, host.Bucket, reception.Transfer, reception.Snapshot.SizeBytes, status);
        }
    }

    /// <returns>False if the transfer was given up.</returns>
    private async Task<bool> StageAsync(BucketHost host, SnapshotReception reception)
    {
        await using var receiver = await Storage.Snapshots.ReceiveAsync(reception.Snapshot, CancellationToken.None);
        reception.NextOffset = receiver.NextOffset;
        Messenger.TrySendProgress(reception.From, host.Bucket, reception.Transfer, receiver.NextOffset, SnapshotTransferStatus.Accepted);
        while (receiver.NextOffset < reception.Snapshot.SizeBytes)
        {
            if (await reception.NextAsync() is not { } chunk)
            {
                return false;
            }

            // A chunk at another offset is a duplicate or follows a gap. The progress message tells the sender where to continue.
            await receiver.TryWriteAsync(chunk.Offset, chunk.Data, CancellationToken.None);
            reception.NextOffset = receiver.NextOffset;
            Messenger.TrySendProgress(reception.From, host.Bucket, reception.Transfer, receiver.NextOffset, SnapshotTransferStatus.Accepted);
        }

        // This may be newer than the announced snapshot. Take the index and the state from the same one.
        var snapshot = await receiver.CommitAsync();
        var state = await BucketHost.LoadAsync(Storage.Snapshots, snapshot);
        host.Post(new HostInput.Received(reception.Offer.ToMessage(snapshot.Metadata, snapshot.Metadata.Index.Value), snapshot, state));
        return !state.IsHollow;
    }

    private void EndReceptionsFrom(DatacenterId datacenter)
    {
        foreach (var reception in _receptions.Values)
        {
            if (reception.From == datacenter)
            {
                reception.Cancel();
            }
        }
    }
}
