using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Memory;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas;

/// <content>Performs the replica's effects at the end of a turn.</content>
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
            // Fast path for a tick or heartbeat that changed nothing, which is the common case with thousands of idle buckets.
            CountTicks(replica);
            return;
        }

        _traced?.BeforeFlush(_silo.Now);
        replica.Flush();
        _traced?.AfterFlush(replica, _silo.Now);
        _traced = _traced is { IsEmpty: false } ? _traced : null;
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
        AnswerFollowers(replica);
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

    /// <summary>
    /// Keeps a hibernating replica in memory for a while, because reloading its state would delay the next request. It costs one counter check per tick.
    /// </summary>
    private void SleepOn(BucketReplica replica)
    {
        var now = _silo.Now;
        if (_asleepSince is null)
        {
            _asleepSince = now;

            // Due work may have woken the bucket and remain undone, because it was not yet due by the leader's clock.
            _silo.OnWakeAtChanged(this);
        }

        // Unload at once if this datacenter must not lead, or a hibernating leader would accept a request before it learns that.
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
            // Only one entry is timed at a time, as a sample for its neighbours.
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

        _silo.Contents.Report(Bucket, effects.ContentChanges);
        if (effects.Snapshot is { } order)
        {
            _silo.SaveSnapshot(this, _log!.Writer, order);
        }

        effects.Clear();
    }

    // Read this after the messages are complete. A pause before they are sent is harmless: they were true while no other activation could hold the claim.
    private bool HoldsClaim => _claim is { } claim && claim.IsHeldAt(_silo.Now);

    /// <summary>
    /// Sends messages and replies if this activation still holds the claim (invariant "one writer per replica"). Otherwise it drops the messages and withholds
    /// the replies that a newer activation could contradict.
    /// </summary>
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

    /// <summary>Adds the memory usage to an out-of-memory refusal. The usage is empty if other datacenters caused the refusal.</summary>
    private BucketReply WithMemory(in BucketReply reply) => reply.Write is { Status: WriteStatus.MemoryFull } refused
        ? reply with { Write = refused with { Memory = _silo.Memory.State >= MemoryState.Full ? _silo.Memory.Usage : default(MemoryUsage) } }
        : reply;

    private void Withhold(BucketReplica replica, in RaftMessage message)
    {
        // Report it like a message that a full link has dropped.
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
        // The queue is empty if storage has failed meanwhile, and the bucket with it. Entries that a snapshot or a compaction has made obsolete are queued
        // ahead of the write that frees their space.
        var freesSpace = _blockedWrites.Any(static write => write.InstalledSnapshot is not null || write.CompactedTo is not null);
        while (_blockedWrites.TryPeek(out var write) && TryAppend(write, freesSpace))
        {
            _blockedWrites.TryDequeue(out _);
        }
    }

    /// <returns>False if the write must wait for queue capacity or disk space.</returns>
    private bool TryAppend(ReplicaWrite write, bool freesSpace = false)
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
                MakesRoom = freesSpace,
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
                // The claim ended with the writer, so the rest of the turn sends nothing.
                Post(new HostInput.Fenced(_log.Writer));
                return true;
            default:
                // A newer activation owns the storage, or storage has failed. This activation must stop (invariants "one writer per replica" and "a failed
                // fsync is final").
                Fail(_silo.StorageFailure ?? new StoreException(ErrorCode.WriterFenced, $"The storage refused a write of bucket {Bucket}: {status}."));
                return true;
        }
    }

    private void Send(BucketReplica replica, in RaftMessage message)
    {
        var datacenter = new DatacenterId(message.To.Datacenter);
        if (_silo.ClusterView.Current(datacenter) != message.To)
        {
            // The recipient is a former incarnation, so no replica would accept the message.
            return;
        }

        if (message.Type == RaftMessageType.InstallSnapshot)
        {
            _silo.SendSnapshot(this, message);
        }
        else if (_batch?.TryAdd(Bucket, message) != true && !_silo.Messenger.TrySend(Bucket, message) && message.Type == RaftMessageType.Append)
        {
            // The message was dropped locally. Switch to probing instead of filling the window with more appends.
            replica.ReportUnreachable(_silo.ReadTime(), message.To);
        }
    }
}
