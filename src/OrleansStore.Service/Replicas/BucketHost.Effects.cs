using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Memory;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas;

/// <content>The end of a turn: the replica's effects are performed.</content>
internal sealed partial class BucketHost
{
    // An entry that was appended here as a leader and is not committed yet.
    private (Term Term, LogIndex Index, MonotonicTime Since)? _replicating;

    private void EndTurn()
    {
        if (_replica is not { } replica)
        {
            return;
        }

        replica.IsFollowed = _followers.Count > 0 || (_followedAt is { } at && _silo.Now - at < FollowerReturn);
        KeepChangesForFollowers(replica);

        if (_batch is not null && !replica.HasWork && !replica.CanDeactivate)
        {
            // A tick or a heartbeat that changed nothing: with thousands of idle buckets nearly all are like that.
            CountTicks(replica);
            return;
        }

        replica.Flush();
        RequireKnown(replica.State.FeatureLevel);
        while (!replica.Effects.IsEmpty)
        {
            Perform(replica);
            if (State == HostState.Failed)
            {
                return;
            }
        }

        ReportForgetful(replica);
        TellFollowers(replica);
        ObserveParts(replica);
        var status = replica.Status;
        if (_lastStatus?.Value != status)
        {
            Count(_lastStatus?.Value, status);
            _lastStatus = new StatusSnapshot(status);
        }

        if (WakeAt != replica.WakeAt)
        {
            WakeAt = replica.WakeAt;
            _silo.OnWakeAtChanged(this);
        }

        if (TryReloadFilled(replica))
        {
            return;
        }

        if (replica.CanDeactivate && _mailbox.IsEmpty && _blockedWrites.Count == 0)
        {
            SleepOn(replica);
        }
        else
        {
            _asleepSince = null;
            CountTicks(replica);
        }
    }

    private void RequireKnown(ushort level)
    {
        if (level > _silo.SupportedLevel)
        {
            throw new UnknownCommandException($"Feature level {level} is above {_silo.SupportedLevel}, the highest that this program knows.");
        }
    }

    private void ReportForgetful(BucketReplica replica)
    {
        if (replica.TakeForgetfulMember() is var member && member != ReplicaId.None)
        {
            _silo.OnMemberForgot(Bucket, member);
        }
    }

    /// <summary>Keeps a replica that sleeps in memory for a while: reading its state anew would take longer than any request should. It costs a look at a counter with every tick.</summary>
    private void SleepOn(BucketReplica replica)
    {
        var now = _silo.Now;
        if (_asleepSince is null)
        {
            _asleepSince = now;

            // What is due may have woken it and not have been done: by the clock of the leader of then it was too early.
            _silo.OnWakeAtChanged(this);
        }

        // A leader that must not lead would take a request in before it is told.
        var left = _seen is { MayLead: true, IsMemoryShort: false } ? _asleepSince.Value + _silo.UnloadAfter - now : TimeSpan.Zero;
        if (left <= TimeSpan.Zero)
        {
            Deactivate(replica);
        }
        else
        {
            Volatile.Write(ref _ticksUntilDue, (int)Math.Min(int.MaxValue, Math.Ceiling(left / _silo.Options.Raft.TickInterval)));
        }
    }

    private void Count(ReplicaStatus? before, in ReplicaStatus now)
    {
        var wasLeader = before is { Role: RaftRole.Leader } last && last.Term == now.Term;
        if (now.Role == RaftRole.Leader && !wasLeader)
        {
            _silo.Metrics.CountElection();
        }
        else if (wasLeader && now.LastIndex > before!.Value.LastIndex)
        {
            _silo.Metrics.CountProposed(now.LastIndex.Value - before.Value.LastIndex.Value);
            _replicating ??= (now.Term, now.LastIndex, _silo.Now);
        }

        if (_replicating is var (term, index, since) && (now.Commit >= index || now.Term != term))
        {
            // One at a time: each is a sample of how long its neighbours took.
            _replicating = null;
            if (now.Term == term)
            {
                _silo.Metrics.RecordCommit(_silo.Now - since);
            }
        }

        if (before is { } known && now.Commit > known.Commit)
        {
            _silo.Metrics.CountCommitted(now.Commit.Value - known.Commit.Value);
        }
    }

    private void CountTicks(BucketReplica replica) =>
        Volatile.Write(ref _ticksUntilDue, _blockedWrites.Count > 0 ? 1 : replica.TicksUntilDue);

    private void Perform(BucketReplica replica)
    {
        var effects = replica.Effects;
        foreach (var write in effects.Writes)
        {
            Append(write);
        }

        SendMessages(replica);
        foreach (var errands in effects.Errands)
        {
            _silo.Deliver(this, errands);
        }

        foreach (var settlement in effects.Settlements)
        {
            _silo.Settle(this, settlement);
        }

        if (effects.Snapshot is { } order)
        {
            _silo.SaveSnapshot(this, _log!.Writer, order);
        }

        effects.Clear();
    }

    // Read this after the messages are complete. A pause before they are sent is harmless: they were true while no other activation could hold the claim.
    private bool HoldsClaim => _claim is { } claim && claim.IsHeldAt(_silo.Now);

    /// <summary>Sends messages and answers, if this activation still holds the claim (invariant "one writer per replica"). Without it messages are lost as on the way, and answers that could be
    /// contradicted are withheld.</summary>
    private void SendMessages(BucketReplica replica)
    {
        var effects = replica.Effects;
        if (effects.Messages.Count == 0 && effects.Replies.Count == 0)
        {
            return;
        }

        var holdsClaim = HoldsClaim;
        foreach (var message in effects.Messages)
        {
            if (holdsClaim)
            {
                Send(replica, message);
            }
            else
            {
                Withhold(replica, message);
            }
        }

        foreach (var reply in effects.Replies)
        {
            if (_replies.Remove(reply.Token, out var complete))
            {
                complete((holdsClaim ? WithMemory(reply) : Refusals.Withhold(reply)) with { Applied = replica.Applied });
            }
        }
    }

    /// <summary>Adds the numbers to a refusal for want of memory; none where it is other datacenters that lack it.</summary>
    private BucketReply WithMemory(in BucketReply reply) => reply.Write is { Status: WriteStatus.MemoryFull } refused
        ? reply with { Write = refused with { Memory = _silo.Memory.State >= MemoryState.Full ? _silo.Memory.Usage : default(MemoryUsage) } }
        : reply;

    private void Withhold(BucketReplica replica, in RaftMessage message)
    {
        // As for messages that found no room.
        if (message.Type == RaftMessageType.InstallSnapshot)
        {
            Post(new HostInput.Sent(message.To, message.Term, IsDelivered: false));
        }
        else if (message.Type == RaftMessageType.Append)
        {
            replica.ReportUnreachable(_silo.ReadTime(), message.To);
        }
    }

    private void Append(ReplicaWrite write)
    {
        if (_blockedWrites.Count > 0 || !TryAppend(write))
        {
            _blockedWrites.Enqueue(write);
        }
    }

    private void RetryBlockedWrites()
    {
        // None is left where storage has failed meanwhile, and the bucket with it.
        // Entries that a snapshot, or a shorter log, has overtaken stand before what gives their room back.
        var makesRoom = _blockedWrites.Any(static write => write.InstalledSnapshot is not null || write.CompactedTo is not null);
        while (_blockedWrites.TryPeek(out var write) && TryAppend(write, makesRoom))
        {
            _blockedWrites.TryDequeue(out _);
        }
    }

    /// <returns>False if the write must wait for room.</returns>
    private bool TryAppend(ReplicaWrite write, bool makesRoom = false)
    {
        if (State == HostState.Failed)
        {
            return true;
        }

        var status = _log!.TryAppend(
            new LogAppend
            {
                HardState = write.HardState,
                InstalledSnapshot = write.InstalledSnapshot,
                Entries = write.Entries,
                CompactedTo = write.CompactedTo,
                MakesRoom = makesRoom,
                DueTime = write.DueTime is { } due ? StoredTimes.ToDueTime(due.At) : null,
            },
            write.Token);
        switch (status)
        {
            case AppendStatus.Queued:
                return true;
            case AppendStatus.Throttled or AppendStatus.DiskFull:
                return false;
            case AppendStatus.Fenced when _silo.Gate.IsShared:
                // The claim has ended with the writer, so the rest of the turn is silent.
                Post(new HostInput.Fenced(_log.Writer));
                return true;
            default:
                // A newer activation has the storage, or storage failed: this one must not speak any more (invariants "one writer per replica" and "a failed fsync is final").
                Fail(_silo.StorageFailure ?? new StoreException(ErrorCode.WriterFenced, $"Storage of bucket {Bucket} answered {status}."));
                return true;
        }
    }

    private void Send(BucketReplica replica, in RaftMessage message)
    {
        var datacenter = new DatacenterId(message.To.Datacenter);
        if (_silo.ClusterView.Current(datacenter) != message.To)
        {
            // An incarnation that is gone: nobody would take the message.
            return;
        }

        if (message.Type == RaftMessageType.InstallSnapshot)
        {
            _silo.SendSnapshot(this, message);
        }
        else if (_batch?.TryAdd(Bucket, message) != true && !_silo.Messenger.TrySend(Bucket, message) && message.Type == RaftMessageType.Append)
        {
            // Lost before it left: probe, instead of filling the window with more of the same.
            replica.ReportUnreachable(_silo.ReadTime(), message.To);
        }
    }
}
