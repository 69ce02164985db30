using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Driving;
using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Effects;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Service.Replicas.Hosts;

/// <summary>Parks the idle replica of one bucket, and runs the turns that its <see cref="HeartbeatProxy"/> can do alone. Used only in turns.</summary>
/// <remarks>Invariant "lease safety": every other turn begins with <see cref="Unpark"/>, so the replica never acts without the promises of its proxy.</remarks>
internal sealed class ReplicaParking(BucketId bucket, TickCounter ticks, LogWriter log, SiloClock clock, ClusterMonitor cluster, RaftOptions raft)
{
    private const int MaxFutileParkings = 8;

    private readonly HeartbeatProxy _proxy = new();
    private MonotonicTime _lastUsed;
    private MonotonicTime _since;
    private MonotonicTime _until;

    // How often the replica was parked since its proxy last sent or answered a heartbeat.
    private int _futileParkings;

    /// <summary>Whether inputs have kept arriving before the proxy had anything to do.</summary>
    public bool IsBusy => _futileParkings >= MaxFutileParkings;

    /// <summary>The time of the last input of the parked replica; null if it is not parked.</summary>
    public MonotonicTime? ParkedSince => IsParked ? _since : null;

    private bool IsParked => _proxy.IsActive;

    /// <summary>Parks a replica after a flush, if it has nothing to do, and sets its next tick.</summary>
    public bool TryPark(BucketReplica replica)
    {
        if (!replica.TryPark(_proxy, out var duration))
        {
            return false;
        }

        (_since, _until, _lastUsed) = (replica.LastInputAt, replica.LastInputAt + duration, replica.LastUsed);
        _futileParkings += IsBusy ? 0 : 1;
        ticks.SetDueIn(_proxy.TicksUntilDue);
        return true;
    }

    /// <summary>Passes what the proxy has done to the replica, and the ticks that were skipped since.</summary>
    public void Unpark(BucketReplica? replica)
    {
        if (IsParked)
        {
            replica!.Unpark(clock.Now, _proxy);
        }

        if (ticks.TakeSkipped() is > 0 and var skipped)
        {
            replica?.PassTicks(skipped);
        }
    }

    /// <summary>The end of a replica's leader lease, including the renewals that only its proxy knows.</summary>
    public MonotonicTime? LeaseEndOf(BucketReplica replica)
    {
        replica.CountResponses(_proxy);
        return replica.LeaseEndAt(clock.Now);
    }

    /// <summary>Sends the heartbeats of a parked leader.</summary>
    /// <returns>False if the replica must get the tick.</returns>
    public bool TryTick(HeartbeatBatch heartbeats)
    {
        if (!MayAct(out var now) || !_proxy.CanSendRound(now))
        {
            return false;
        }

        _futileParkings = 0;
        _proxy.BeginRound(now, ticks.TakeSkipped() + 1);
        for (var i = 0; i < _proxy.FollowerCount; i++)
        {
            heartbeats.TryAdd(bucket, _proxy.HeartbeatAt(i));
        }

        if (now - _lastUsed < raft.TickInterval * raft.HeartbeatTicks)
        {
            ticks.SetDueIn(raft.HeartbeatTicks);
        }
        else
        {
            // All idle buckets share one payload to each peer, and the ticks in between send nothing.
            ticks.SetDueAtMultipleOf(raft.IdleHeartbeatTicksAt(cluster.RoundTrip));
        }

        return true;
    }

    /// <summary>Records a heartbeat response for a parked leader, or answers a heartbeat for a parked follower.</summary>
    /// <returns>False if the replica must get the message.</returns>
    public bool TryReceive(in RaftMessage message, HeartbeatBatch responses)
    {
        // A response needs no claim, because only this activation has led in its term. The claim is checked when the lease is used.
        if (_proxy.TryRecord(message))
        {
            return true;
        }

        if (!MayAct(out var now) || !_proxy.TryAnswer(now, message, out var response))
        {
            return false;
        }

        _futileParkings = 0;
        responses.TryAdd(bucket, response);

        // The election timeout starts again.
        ticks.TakeSkipped();
        ticks.SetDueIn(raft.ElectionTimeoutTicks);
        return true;
    }

    // Invariant "one writer per replica": like the replica, its proxy sends nothing without the claim.
    private bool MayAct(out MonotonicTime now)
    {
        now = IsParked ? clock.Now : default;
        return IsParked && now < _until && log.HoldsClaimAt(now);
    }
}
