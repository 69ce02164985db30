using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Wire;
using OrleansStore.Service.Work;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Snapshots;

/// <summary>Receives snapshots from other datacenters: stages the chunks, verifies and commits the file, loads it, and passes it to the replica.</summary>
/// <remarks>Safe for concurrent use.</remarks>
internal sealed class SnapshotReceiver(
    SiloStorage storage, SnapshotLoader loader, PeerMessenger messenger, SiloTopology topology, ClusterMonitor cluster, MemoryMonitor memory, WorkGroup work,
    ILogger logger)
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(2);

    // A sender gives up much earlier, but does not say so. The transfer must not keep its file and its disk space.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(20);

    // A leader repeats its offer within this time.
    private static readonly TimeSpan MaxRefusalAge = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<BucketId, SnapshotReception> _receptions = new();
    private readonly ConcurrentDictionary<BucketId, (long Bytes, bool IsAwaited, MonotonicTime At)> _refusals = new();
    private MonotonicTime _nextProgress;
    private long _receivedBytes;

    public long ReceivedBytes => Volatile.Read(ref _receivedBytes);

    /// <summary>The space to free for the refused snapshots without which their groups have no majority; 0 if there are none.</summary>
    /// <remarks>It includes a tenth for the entries that follow them.</remarks>
    public long AwaitedBytes => _refusals.Values.Sum(static refusal => refusal.IsAwaited ? refusal.Bytes : 0) is > 0 and var bytes
        ? storage.ShortfallOf(SpaceUse.Relief, bytes) * 11 / 10
        : 0;

    /// <summary>Whether a snapshot of a bucket was refused recently, and the disk still has no room for it.</summary>
    public bool LacksSpaceFor(BucketId bucket) => _refusals.TryGetValue(bucket, out var refusal) && !storage.Opened.Snapshots.HasRoomFor(refusal.Bytes);

    /// <param name="from">The sending datacenter.</param>
    /// <param name="offer">The offer.</param>
    /// <param name="recipient">The replica of the bucket; null if it does not exist or has failed.</param>
    public void OnOffer(DatacenterId from, SnapshotOffer offer, SnapshotRecipient? recipient)
    {
        var (bucket, transfer, snapshot) = (offer.Snapshot.Bucket, offer.TransferId, offer.Snapshot);
        if (recipient is null || work.IsStopping || !CheckRoomFor(snapshot) || !HasMemoryFor(snapshot)
            || offer.To != recipient.Id || offer.From != topology.Members.Current(from) || WouldDropDescendants(offer, recipient))
        {
            // The snapshot is unwanted, or there is no space for it. The remaining space is reserved for the log (invariant "a failed fsync is final").
            messenger.TrySendProgress(from, bucket, transfer, 0, SnapshotTransferStatus.Refused);
            return;
        }

        if (recipient.Status is { } status && status.Commit >= snapshot.Metadata.Index && !status.Stateless.Unfilled.Contains(recipient.Id)
            && (status.RepairIndex is null || snapshot.Metadata.Index < status.RepairIndex))
        {
            // The replica already has this state. It must report its position, because the leader's log may be too short to find it by probing.
            recipient.Mailbox.Post(new HostInput.Unneeded(offer.ToMessage(snapshot.Metadata, snapshot.Metadata.Index.Value)));
            messenger.TrySendProgress(from, bucket, transfer, 0, SnapshotTransferStatus.Refused);
            return;
        }

        var reception = new SnapshotReception(from, offer) { IsFirst = storage.SnapshotBytesOf(bucket) == 0 };
        if (_receptions.TryGetValue(bucket, out var previous))
        {
            if (previous.From == from && previous.Transfer == transfer)
            {
                // The response to the first offer was lost, or the sender is still reading up to the offset.
                previous.CountReminder();
                messenger.TrySendProgress(from, bucket, transfer, previous.NextOffset, SnapshotTransferStatus.Accepted);
                return;
            }

            // A new offer means that the leader has abandoned the old transfer. The received bytes stay on disk, and the new transfer resumes after them.
            previous.Cancel();
        }

        _receptions[bucket] = reception;
        work.RunBlocking("snapshot-receive", async () =>
        {
            if (previous is not null)
            {
                await previous.Ended;
            }

            await ReceiveAsync(recipient.Mailbox, reception);
        });
    }

    public void OnChunk(DatacenterId from, SnapshotChunk chunk)
    {
        if (_receptions.TryGetValue(chunk.Bucket, out var reception) && reception.From == from && reception.Transfer == chunk.TransferId)
        {
            Interlocked.Add(ref _receivedBytes, chunk.Bytes.Length);
            reception.Add(chunk.Offset, chunk.Bytes, maxBytes: 2 * SnapshotSender.WindowBytes);
        }
    }

    /// <summary>Ends abandoned transfers, and tells senders to keep waiting while a staged file is opened or converted, which can take long.</summary>
    public void Tick(MonotonicTime now)
    {
        if (now < _nextProgress)
        {
            return;
        }

        _nextProgress = now + ProgressInterval;
        foreach (var outdated in _refusals.Where(each => now - each.Value.At > MaxRefusalAge))
        {
            _refusals.TryRemove(outdated);
        }

        foreach (var reception in _receptions.Values)
        {
            if (!reception.IsOpen || reception.NextOffset == reception.Snapshot.SizeBytes)
            {
                messenger.TrySendProgress(reception.From, reception.Snapshot.Bucket, reception.Transfer, reception.NextOffset, SnapshotTransferStatus.Accepted);
            }
            else if (reception.MeasureSilence(now) > MaxSilence)
            {
                reception.Cancel();
            }
        }
    }

    public void CancelFrom(DatacenterId datacenter)
    {
        foreach (var reception in _receptions.Values.Where(reception => reception.From == datacenter))
        {
            reception.Cancel();
        }
    }

    public void CancelAll()
    {
        foreach (var reception in _receptions.Values)
        {
            reception.Cancel();
        }
    }

    /// <summary>Whether the snapshot may lack keys that only the present records have here. The topology of the sender tells which splits count.</summary>
    private bool WouldDropDescendants(SnapshotOffer offer, SnapshotRecipient recipient)
    {
        var (map, bucket) = (topology.Placement, offer.Snapshot.Bucket);
        return recipient.Status is { } status
            ? !status.Stateless.Contains(recipient.Id)
                && ((offer.Epoch > map.Topology.Epoch && status.RecordBytes > 0) || !topology.Children.AllowsDrop(map, bucket, topology.Local, status))
            : storage.FoundAtStart.ContainsKey(bucket) && (offer.Epoch > map.Topology.Epoch || map.RangeOf(bucket).Splits > 0);
    }

    private bool CheckRoomFor(SnapshotDescriptor snapshot)
    {
        // A transfer takes over the space of the one that it replaces.
        var (bytes, held) = (loader.SpaceFor(snapshot), _receptions.GetValueOrDefault(snapshot.Bucket)?.Snapshot.SizeBytes ?? 0);
        if (storage.ShortfallOf(UseOf(snapshot), bytes - held) == 0)
        {
            _refusals.TryRemove(snapshot.Bucket, out _);
            return true;
        }

        _refusals[snapshot.Bucket] = (bytes, UseOf(snapshot) == SpaceUse.Relief, _nextProgress);
        return false;
    }

    private SpaceUse UseOf(SnapshotDescriptor snapshot) => cluster.IsAwaited(snapshot.Bucket, snapshot.Metadata.Config) ? SpaceUse.Relief : SpaceUse.Snapshot;

    /// <summary>If memory is critical, a snapshot must be no larger than the one that it replaces.</summary>
    private bool HasMemoryFor(SnapshotDescriptor snapshot) =>
        memory.State < MemoryState.Critical || snapshot.SizeBytes <= storage.SnapshotBytesOf(snapshot.Bucket);

    private async Task ReceiveAsync(Mailbox mailbox, SnapshotReception reception)
    {
        var (bucket, status) = (reception.Snapshot.Bucket, SnapshotTransferStatus.Failed);
        try
        {
            status = await StageAsync(mailbox, reception) ? SnapshotTransferStatus.Complete : SnapshotTransferStatus.Failed;
        }
        catch (Exception reason) when (reason is StoreException or CorruptionException or IOException or UnknownStateFormatException)
        {
            logger.LogTransferEnded(bucket, reception.From, reason);
            throw;
        }
        finally
        {
            _receptions.TryRemove(new KeyValuePair<BucketId, SnapshotReception>(bucket, reception));
            reception.EndNow();
            messenger.TrySendProgress(reception.From, bucket, reception.Transfer, reception.Snapshot.SizeBytes, status);
            await (topology.IsDeleted(bucket) ? storage.RemoveOrphanedSnapshotsAsync(bucket) : default);
        }
    }

    /// <returns>False if the transfer was cancelled, or the snapshot has no records.</returns>
    private async Task<bool> StageAsync(Mailbox mailbox, SnapshotReception reception)
    {
        var use = UseOf(reception.Snapshot);
        await using var file = await storage.Opened.Snapshots.ReceiveAsync(reception.Snapshot, use);
        Acknowledge(reception, file.NextOffset);
        reception.IsOpen = true;
        while (file.NextOffset < reception.Snapshot.SizeBytes)
        {
            if (await reception.NextAsync() is not { } chunk)
            {
                return false;
            }

            // A chunk at another offset is a duplicate or follows a gap. The progress message tells the sender where to continue.
            if (!await file.TryWriteAsync(chunk.Offset, chunk.Data, CancellationToken.None) && chunk.Offset == file.NextOffset)
            {
                // Storage has ended the transfer, for example because its bucket was deleted.
                return false;
            }

            Acknowledge(reception, file.NextOffset);
        }

        // A local split may have created the bucket since the offer. The next offer is checked against those records, and resumes the transfer.
        if (reception.IsFirst && storage.SnapshotBytesOf(reception.Snapshot.Bucket) > 0)
        {
            return false;
        }

        // This may be newer than the announced snapshot. Take the index and the state from the same one.
        var (state, snapshot) = await loader.LoadAsync(await file.CommitAsync(), use);
        mailbox.Post(new HostInput.Received(reception.Offer.ToMessage(snapshot.Metadata, snapshot.Metadata.Index.Value), snapshot, state));
        return !state.IsHollow;
    }

    private void Acknowledge(SnapshotReception reception, long nextOffset)
    {
        reception.NextOffset = nextOffset;
        messenger.TrySendProgress(reception.From, reception.Snapshot.Bucket, reception.Transfer, nextOffset, SnapshotTransferStatus.Accepted);
    }
}
