using System.Buffers;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Wire;

namespace OrleansStore.Datacenters.Silos;

/// <content>Routes each payload to the silo that handles it.</content>
public sealed partial class SiloSwitch
{
    /// <returns>False if the payload was definitely dropped.</returns>
    private bool Route(DatacenterId from, LinkClass linkClass, byte hops, ReadOnlySpan<byte> payload)
    {
        try
        {
            var header = PayloadHeader.Read(payload);
            return header.Kind switch
            {
                WireKind.Reply => RouteReply(ForwardedReplyCodec.ReadCorrelationId(payload), from, linkClass, hops, payload),
                WireKind.Positions => RouteReply(PositionsCodec.ReadCorrelationId(payload), from, linkClass, hops, payload),
                WireKind.SiloCall when SiloMessage.Decode(payload) is { IsReply: true } reply =>
                    RouteReply(reply.CorrelationId, from, linkClass, hops, payload),

                // Any silo can collect the positions from all silos.
                WireKind.PositionsQuestion or WireKind.SiloCall => Deliver(from, linkClass, payload),
                WireKind.Cut => RouteToAll(from, linkClass, hops, payload, WithoutQuery(header.Epoch, payload)),
                WireKind.Load => RouteToAll(from, linkClass, hops, payload, payload),
                WireKind.Heartbeats => RouteHeartbeats(from, linkClass, hops, header.Epoch, payload),
                _ => RouteTo(header.Bucket, from, linkClass, hops, payload),
            };
        }
        catch (Exception reason) when (reason is CorruptionException or UnknownPayloadException)
        {
            // The buckets' handler reports malformed payloads (invariant "checked before use").
            return Deliver(from, linkClass, payload);
        }
    }

    private bool Deliver(DatacenterId from, LinkClass linkClass, ReadOnlySpan<byte> payload)
    {
        _buckets?.OnPayload(from, linkClass, payload);
        return _buckets is not null;
    }

    /// <summary>Passes a payload to every silo. The others may get another form, so that only this one responds.</summary>
    private bool RouteToAll(DatacenterId from, LinkClass linkClass, byte hops, ReadOnlySpan<byte> payload, ReadOnlySpan<byte> forOthers)
    {
        if (hops == 0)
        {
            foreach (var silo in _cluster.Members.Remove(_cluster.Self))
            {
                Forward(silo, from, linkClass, hops, forOthers);
            }
        }

        return Deliver(from, linkClass, payload);
    }

    private static ReadOnlySpan<byte> WithoutQuery(Epoch epoch, ReadOnlySpan<byte> cut)
    {
        var copy = new ArrayBufferWriter<byte>();
        CutCodec.Encode(epoch, CutCodec.Decode(cut) with { CorrelationId = null }, copy);
        return copy.WrittenSpan;
    }

    private bool RouteReply(ulong correlationId, DatacenterId from, LinkClass linkClass, byte hops, ReadOnlySpan<byte> payload)
    {
        var tag = CallId.TagOf(correlationId);
        if (tag == _cluster.Self.Tag)
        {
            return Deliver(from, linkClass, payload);
        }

        foreach (var silo in _cluster.Members)
        {
            if (silo.Tag == tag)
            {
                return Forward(silo, from, linkClass, hops, payload);
            }
        }

        // The silo that made the request is gone.
        return false;
    }

    private bool RouteTo(BucketId bucket, DatacenterId from, LinkClass linkClass, byte hops, ReadOnlySpan<byte> payload)
    {
        // New callers queue behind those that wait already.
        if (!_waiting.IsWaiting(bucket) && TryFindSilo(bucket, out var silo))
        {
            return DeliverOrForward(silo, from, linkClass, hops, payload);
        }

        var isWaiting = _waiting.TryAdd(bucket, from, linkClass, hops, payload, out var isFirst);
        if (isFirst)
        {
            // Locate on another thread, because the caller may be running a turn of a bucket or of the links.
            _ = Task.Factory.StartNew(() => LocateAsync(bucket), CancellationToken.None, TaskCreationOptions.DenyChildAttach, TaskScheduler.Default);
        }

        return isWaiting;
    }

    /// <summary>Finds the silo for a bucket's payloads, if it is known.</summary>
    private bool TryFindSilo(BucketId bucket, out SiloName silo)
    {
        // A bucket without a replica in this datacenter has no actor. Any silo can report that, or forward the request to another datacenter.
        if (_cluster.IsHere(bucket) || !HasReplica(bucket))
        {
            silo = _cluster.Self;
            return true;
        }

        return _locations.TryGetValue(bucket, out silo) && silo != _cluster.Self;
    }

    private bool HasReplica(BucketId bucket) =>
        _placement.Contains(bucket)
        && (_placement.IsHeldBy(bucket, _local) || _former.ContainsKey(bucket) || (_placement.HasChanged && _placement.FoundersOf(bucket).Contains(_local)));

    private bool DeliverOrForward(SiloName silo, DatacenterId from, LinkClass linkClass, byte hops, ReadOnlySpan<byte> payload) =>
        silo == _cluster.Self ? Deliver(from, linkClass, payload) : Forward(silo, from, linkClass, hops, payload);

    private bool Forward(SiloName silo, DatacenterId from, LinkClass linkClass, byte hops, ReadOnlySpan<byte> payload) =>
        hops < MaxHops && TrySend(silo, new SiloFrame(SiloFrameKind.Inward, linkClass, (byte)(hops + 1), from, payload));

    private async Task LocateAsync(BucketId bucket)
    {
        var place = await _cluster.LocateAsync(bucket);
        if (place is { } known)
        {
            _locations[bucket] = known;
        }

        while (_waiting.TryTake(bucket, out var frame))
        {
            if (place is { } silo)
            {
                DeliverOrForward(silo, frame!.From, frame.Class, frame.Hops, frame.Payload);
            }
        }

        _buckets?.OnBatchEnd();
    }

    private bool RouteHeartbeats(DatacenterId from, LinkClass linkClass, byte hops, Epoch epoch, ReadOnlySpan<byte> payload)
    {
        List<BucketHeartbeat> heartbeats = [];
        var (type, sender, recipient) = HeartbeatsCodec.Decode(payload, heartbeats);
        var isTaken = true;
        var buffer = new ArrayBufferWriter<byte>();
        foreach (var group in heartbeats.GroupBy(heartbeat => TryFindSilo(heartbeat.Bucket, out var silo) ? silo : (SiloName?)null))
        {
            if (group.Key is { } silo)
            {
                isTaken &= DeliverOrForward(silo, from, linkClass, hops, Encode([.. group]));
                continue;
            }

            // Each waits for its own bucket to be located.
            foreach (var heartbeat in group)
            {
                isTaken &= RouteTo(heartbeat.Bucket, from, linkClass, hops, Encode([heartbeat]));
            }
        }

        return isTaken;

        ReadOnlySpan<byte> Encode(ReadOnlySpan<BucketHeartbeat> some)
        {
            buffer.ResetWrittenCount();
            HeartbeatsCodec.Encode(epoch, type, sender, recipient, some, buffer);
            return buffer.WrittenSpan;
        }
    }

    /// <summary>Returns the bucket that the sender expected on this silo, or null if the payload is a reply or concerns several buckets.</summary>
    private static BucketId? TryFindBucket(ReadOnlySpan<byte> payload)
    {
        try
        {
            var header = PayloadHeader.Read(payload);
            return header.Kind is WireKind.Reply or WireKind.Heartbeats or WireKind.PositionsQuestion or WireKind.Positions or WireKind.Cut or WireKind.SiloCall
                or WireKind.Load
                ? null
                : header.Bucket;
        }
        catch (Exception reason) when (reason is CorruptionException or UnknownPayloadException)
        {
            return null;
        }
    }
}
