using System.Collections.Concurrent;
using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Wire;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas;

/// <content>Sends snapshots to other datacenters: offers each one, sends its chunks within a window, and resumes at the receiver's offset.</content>
public sealed partial class BucketSilo
{
    // The bytes of one snapshot that may be in flight. This fills a link with a high bandwidth-delay product, and is small next to the bulk queue.
    private const long SendWindowBytes = 16 * ISnapshotReceiver.MaxChunkBytes;

    // The limit of concurrent transfers to one datacenter. Each holds a file open and reads all of it before sending the first byte.
    private const int MaxSendingsPerPeer = 8;

    // A transfer is abandoned if the receiver is silent for this long. The receiver keeps its bytes, so the next transfer resumes.
    private static readonly TimeSpan TransferSilence = TimeSpan.FromSeconds(10);

    // Chunks that are not acknowledged within this time are sent again.
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<SnapshotPath, SnapshotSending> _sendings = new();
    private readonly ConcurrentDictionary<DatacenterId, SemaphoreSlim> _sendingLines = new();
    private ulong _lastTransfer;

    // The time at which the chunks sent so far are within the rate limit. Guarded by _gate.
    private MonotonicTime _copiesPaidAt;

    /// <summary>Starts to send a leader's snapshot. One transfer per bucket and receiver runs at a time.</summary>
    internal void SendSnapshot(BucketHost host, RaftMessage message)
    {
        var peer = new DatacenterId(message.To.Datacenter);
        var sending = new SnapshotSending(Interlocked.Increment(ref _lastTransfer), message);
        var path = new SnapshotPath(host.Bucket, peer);
        if (host.Sendable is null || !_sendings.TryAdd(path, sending))
        {
            // Report the failure to the Raft core, which retries when it next hears from the member.
            host.Post(new HostInput.Sent(message.To, message.Term, IsDelivered: false));
            return;
        }

        RunInBackground(async () =>
        {
            var isDelivered = false;
            var line = _sendingLines.GetOrAdd(peer, static _ => new SemaphoreSlim(MaxSendingsPerPeer));
            await line.WaitAsync();

            // Read this after the wait, because storage deletes older snapshots.
            var snapshot = host.Sendable;
            try
            {
                isDelivered = snapshot is not null && await SendAsync(host.Bucket, peer, snapshot, sending);
            }
            catch (Exception reason) when (reason is StoreException or CorruptionException or IOException)
            {
                LogTransferEnded(host.Bucket, peer, reason);
                ReportIfDamage(reason);
                if (reason is CorruptionException)
                {
                    host.Post(new HostInput.Visit(replica => replica?.DamagedSnapshot = snapshot!.Metadata.Index));
                }
            }
            finally
            {
                line.Release();
                _sendings.TryRemove(path, out _);
                host.Post(new HostInput.Sent(message.To, message.Term, isDelivered, snapshot?.Metadata.Index ?? LogIndex.None));
            }
        });
    }

    private async Task<bool> SendAsync(BucketId bucket, DatacenterId peer, SnapshotDescriptor snapshot, SnapshotSending sending)
    {
        await OfferAsync(peer, snapshot, sending);
        if (sending.Read().IsEnded)
        {
            return sending.Read().IsDelivered;
        }

        // Open it only after the offer is accepted, because opening reads the whole snapshot.
        await using var reader = await Storage.Snapshots.OpenAsync(snapshot, CancellationToken.None);
        sending.Expect(Now);
        var chunk = new byte[ISnapshotReceiver.MaxChunkBytes];
        var (next, confirmed, advancedAt) = (-1L, -1L, MonotonicTime.Zero);
        while (true)
        {
            var (acknowledged, isEnded, isDelivered, changed) = sending.Read();
            if (isEnded)
            {
                return isDelivered;
            }

            var isOverdue = acknowledged == confirmed && Now - advancedAt > RepeatAfter;
            if (next < 0 || acknowledged < confirmed || acknowledged > next || isOverdue)
            {
                // Continue from the receiver's offset after its response to the offer, after an unexpected offset, and after a timeout.
                next = acknowledged;
                advancedAt = Now;
            }

            advancedAt = acknowledged > confirmed ? Now : advancedAt;
            confirmed = acknowledged;
            if (next >= snapshot.SizeBytes || next - acknowledged >= SendWindowBytes)
            {
                await changed;
                continue;
            }

            var length = await reader.ReadStoredAsync(next, chunk, CancellationToken.None);
            if (ReserveRate(length) is { Ticks: > 0 } pause)
            {
                // The pause does not count towards the receiver's timeout.
                var silence = sending.SilenceAt(Now);
                sending.ExpectNothing();
                await Task.WhenAny(Task.Delay(pause, _environment.Time, Stopping));
                sending.Expect(sending.Read().Acknowledged == acknowledged ? Now + -silence : Now);
                advancedAt += pause;
            }

            if (Messenger.TrySendChunk(peer, bucket, sending.Id, next, chunk.AsMemory(0, length)))
            {
                next += length;
            }
            else
            {
                // The queue of the link is full; the next tick looks again.
                await changed;
            }
        }
    }

    /// <summary>
    /// Returns how long a chunk must wait for the rate limit. It waits here, because in the link's queue it would delay large client requests.
    /// </summary>
    private TimeSpan ReserveRate(int bytes)
    {
        if (Options.CopyBytesPerSecond is not { } rate)
        {
            return TimeSpan.Zero;
        }

        lock (_gate)
        {
            var now = Now;
            var turn = _copiesPaidAt > now ? _copiesPaidAt : now;
            _copiesPaidAt = turn + TimeSpan.FromSeconds((double)bytes / rate);
            return turn - now;
        }
    }

    /// <summary>Offers a snapshot until the receiver has said where to begin, or it has ended.</summary>
    private async Task OfferAsync(DatacenterId peer, SnapshotDescriptor snapshot, SnapshotSending sending)
    {
        sending.Expect(Now);
        for (MonotonicTime? offeredAt = null; ;)
        {
            var (acknowledged, isEnded, _, changed) = sending.Read();
            if (isEnded || acknowledged >= 0)
            {
                sending.ExpectNothing();
                return;
            }

            if (offeredAt is null || Now - offeredAt.Value > RepeatAfter)
            {
                offeredAt = Now;
                Messenger.TrySend(peer, SnapshotOffer.For(Placement.Topology.Epoch, sending.Id, snapshot, sending.Message));
            }

            await changed;
        }
    }

    /// <summary>Called with each tick. Abandons the transfers that have timed out, and lets the others retry a full link.</summary>
    private void ExpireTransfers()
    {
        foreach (var (path, sending) in _sendings)
        {
            if (_isStopping || sending.SilenceAt(Now) > TransferSilence || !IsReachable(path.Peer))
            {
                sending.End(isDelivered: false);
            }
            else
            {
                sending.Signal();
            }
        }
    }

    private void OnProgress(DatacenterId from, BucketId bucket, ulong transfer, long nextOffset, SnapshotTransferStatus status)
    {
        if (!_sendings.TryGetValue(new SnapshotPath(bucket, from), out var sending) || sending.Id != transfer)
        {
            return;
        }

        switch (status)
        {
            case SnapshotTransferStatus.Accepted:
                sending.Acknowledge(nextOffset, Now);
                break;
            case SnapshotTransferStatus.Complete:
                sending.End(isDelivered: true);
                break;
            default:
                sending.End(isDelivered: false);
                break;
        }
    }

    /// <summary>The key of a transfer.</summary>
    private readonly record struct SnapshotPath(BucketId Bucket, DatacenterId Peer);
}
