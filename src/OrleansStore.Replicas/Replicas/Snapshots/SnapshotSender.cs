using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Wire;
using OrleansStore.Service.Work;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Snapshots;

/// <summary>Sends snapshots to other datacenters: offers each one, sends its chunks within a window, and resumes at the receiver's offset.</summary>
/// <remarks>
/// Safe for concurrent use. The first transfer id is random, because a peer may still respond to the transfers of a previous process.
/// <para>Before a transfer resumes, both sides must read up to the offset, which can take minutes. Meanwhile the sender repeats its offer and the receiver its
/// progress, so that neither takes the other for dead.</para>
/// </remarks>
internal sealed class SnapshotSender(
    SiloStorage storage, PeerMessenger messenger, SiloTopology topology, RateLimiter? copyRate, SiloClock clock, WorkGroup work,
    FailureReporter failures, ILogger logger, ulong lastTransferId)
{
    /// <summary>
    /// The bytes of one snapshot that may be in flight. This fills a link with a high bandwidth-delay product, and is small next to the bulk queue.
    /// </summary>
    public const long WindowBytes = 16 * ISnapshotReceiver.MaxChunkBytes;

    // The limit of concurrent transfers to one datacenter. Each holds a file open and reads all of it before sending the first byte.
    private const int MaxTransfersPerPeer = 8;

    // A warning follows each time that a copy was interrupted this often without completing.
    private const int InterruptionsToReport = 3;

    // A transfer is abandoned if the receiver is silent for this long. The receiver keeps its bytes, so the next transfer resumes.
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(10);

    // Offers and chunks that are not acknowledged within this time are sent again.
    private static readonly TimeSpan ResendAfter = TimeSpan.FromSeconds(1);

    // A sender that reads or pauses repeats its offer this often, so that the receiver keeps waiting.
    private static readonly TimeSpan ReminderInterval = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<TransferKey, int> _interruptions = new();
    private readonly ConcurrentDictionary<TransferKey, SnapshotSending> _transfers = new();
    private readonly ConcurrentDictionary<DatacenterId, SemaphoreSlim> _slots = new();
    private ulong _lastTransferId = lastTransferId;

    /// <summary>Starts to send a leader's snapshot, and posts the result to its mailbox. One transfer per bucket and receiver runs at a time.</summary>
    /// <param name="source">The bucket.</param>
    /// <param name="message">The message of the core.</param>
    /// <param name="unsaved">The state to send, whose pin this releases; null for the newest saved snapshot.</param>
    public void Send(BucketSnapshots source, RaftMessage message, SnapshotOrder? unsaved = null)
    {
        var peer = new DatacenterId(message.To.Datacenter);
        var sending = new SnapshotSending(Interlocked.Increment(ref _lastTransferId), message);
        var key = new TransferKey(source.Bucket, peer);
        if ((unsaved is null && source.Sendable is null) || !_transfers.TryAdd(key, sending))
        {
            unsaved?.Basis?.Dispose();
            source.ReportNotSent(message);
            return;
        }

        var splits = source.Splits;
        work.RunBlocking("snapshot-send", async () =>
        {
            var isDelivered = false;
            var slots = _slots.GetOrAdd(peer, static _ => new SemaphoreSlim(MaxTransfersPerPeer));
            await slots.WaitAsync();

            // Read this after the wait, because storage deletes older snapshots.
            var snapshot = source.Sendable;
            try
            {
                // A snapshot from after a split, or from a later term, needs a new decision on whether the receiver may have it.
                await using var reader = unsaved is not null ? OutgoingSnapshot.Of(storage.Opened, source.Bucket, unsaved)
                    : snapshot?.Metadata.Term <= message.Term && source.Splits == splits ? await OutgoingSnapshot.CreateAsync(storage.Opened, snapshot)
                    : null;
                snapshot = reader?.Descriptor;
                isDelivered = reader is not null && await SendAsync(source.Bucket, peer, reader, sending);
            }
            catch (Exception reason) when (reason is StoreException or CorruptionException or IOException)
            {
                logger.LogTransferEnded(source.Bucket, peer, reason);
                failures.ReportIfDamage(reason);
                if (reason is CorruptionException && unsaved is null)
                {
                    source.Mailbox.Post(new HostInput.Visit(replica => replica?.DamagedSnapshot = snapshot!.Metadata.Index));
                }

                throw;
            }
            finally
            {
                slots.Release();
                CountEnd(key, isDelivered, sending.Read().Acknowledged, snapshot?.SizeBytes ?? 0);
                _transfers.TryRemove(key, out _);
                source.Mailbox.Post(new HostInput.Sent(message.To, message.Term, isDelivered, snapshot?.Metadata.Index ?? LogIndex.None));
            }
        });
    }

    public void OnProgress(DatacenterId from, SnapshotProgress progress)
    {
        if (!_transfers.TryGetValue(new TransferKey(progress.Bucket, from), out var sending) || sending.Id != progress.TransferId)
        {
            return;
        }

        if (progress.Status == SnapshotTransferStatus.Accepted)
        {
            sending.Acknowledge(progress.NextOffset, clock.Now);
        }
        else
        {
            sending.End(isDelivered: progress.Status == SnapshotTransferStatus.Complete);
        }
    }

    /// <summary>Abandons the transfers that have timed out or whose receiver is unreachable, and lets the others retry a full link.</summary>
    public void Tick(PeerReachability peers)
    {
        foreach (var (key, sending) in _transfers)
        {
            if (work.IsStopping || sending.SilenceAt(clock.Now) > SilenceTimeout || !peers.IsReachable(key.Peer))
            {
                sending.End(isDelivered: false);
                continue;
            }

            if (sending.TryRemind(clock.Now, ReminderInterval) && sending.Offer is { } offer)
            {
                messenger.TrySend(key.Peer, offer);
            }

            sending.Signal();
        }
    }

    public void CancelAll()
    {
        foreach (var sending in _transfers.Values)
        {
            sending.End(isDelivered: false);
        }
    }

    private async Task<bool> SendAsync(BucketId bucket, DatacenterId peer, OutgoingSnapshot reader, SnapshotSending sending)
    {
        var snapshot = reader.Descriptor;
        await OfferAsync(peer, snapshot, sending);
        if (sending.Read().IsEnded)
        {
            return sending.Read().IsDelivered;
        }

        var chunk = new byte[ISnapshotReceiver.MaxChunkBytes];
        var (next, confirmed, advancedAt) = (-1L, -1L, MonotonicTime.Zero);
        while (true)
        {
            var (acknowledged, isEnded, isDelivered, changed) = sending.Read();
            if (isEnded)
            {
                return isDelivered;
            }

            var isOverdue = acknowledged == confirmed && clock.Now - advancedAt > ResendAfter;
            if (next < 0 || acknowledged < confirmed || acknowledged > next || isOverdue)
            {
                // Continue from the receiver's offset after its response to the offer, after an unexpected offset, and after a timeout.
                next = acknowledged;
                advancedAt = clock.Now;
            }

            advancedAt = acknowledged > confirmed ? clock.Now : advancedAt;
            confirmed = acknowledged;
            if (next >= snapshot.SizeBytes || next - acknowledged >= WindowBytes)
            {
                await changed;
                continue;
            }

            // A read that resumes a transfer takes long, because it generates or verifies all the bytes before its offset.
            sending.Suspend(clock.Now);
            var length = await reader.ReadAsync(next, chunk);

            // The chunk waits here, because in the link's queue it would delay large client requests.
            if (copyRate?.Reserve(length, clock.Now) is { Ticks: > 0 } pause)
            {
                await Task.WhenAny(Task.Delay(pause, clock.Time, work.Stopping));
            }

            advancedAt += sending.Resume(clock.Now);
            if (messenger.TrySendChunk(peer, bucket, sending.Id, next, chunk.AsMemory(0, length)))
            {
                next += length;
            }
            else
            {
                // The queue of the link is full. The next tick signals a change, which retries the chunk.
                await changed;
            }
        }
    }

    /// <summary>Repeats the offer until the receiver has returned its offset, or the transfer has ended.</summary>
    private async Task OfferAsync(DatacenterId peer, SnapshotDescriptor snapshot, SnapshotSending sending)
    {
        sending.Expect(clock.Now);
        for (MonotonicTime? offeredAt = null; ;)
        {
            var (acknowledged, isEnded, _, changed) = sending.Read();
            if (isEnded || acknowledged >= 0)
            {
                return;
            }

            if (offeredAt is null || clock.Now - offeredAt.Value > ResendAfter)
            {
                offeredAt = clock.Now;
                var offer = SnapshotOffer.For(topology.Placement.Topology.Epoch, sending.Id, snapshot, sending.Message);
                sending.Offer = offer;
                messenger.TrySend(peer, offer);
            }

            await changed;
        }
    }

    private void CountEnd(TransferKey key, bool isDelivered, long acknowledged, long bytes)
    {
        if (isDelivered)
        {
            _interruptions.TryRemove(key, out _);
        }
        else if (acknowledged >= 0 && !work.IsStopping && _interruptions.AddOrUpdate(key, 1, static (_, count) => count + 1) is var times
            && times % InterruptionsToReport == 0)
        {
            logger.LogCopyKeepsFailing(key.Bucket, key.Peer, times, acknowledged, bytes);
        }
    }

    private readonly record struct TransferKey(BucketId Bucket, DatacenterId Peer);
}
