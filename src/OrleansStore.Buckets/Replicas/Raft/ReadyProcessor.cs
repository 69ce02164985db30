using System.Runtime.InteropServices;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Log;
using OrleansStore.Buckets.Replicas.Members;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.Replicas.Requests;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Buckets.Replicas.Raft;

/// <summary>Turns the output of the Raft core into effects, and reports completed writes back to the core.</summary>
internal sealed class ReadyProcessor(
    RaftCore core, ReplicaClock clock, WriteQueue writes, EntryApplier applier, ReadQueue reads, RequestDispatcher requests, LogOnlyMembers members,
    ReplicaEffects effects)
{
    private readonly Stack<Ready> _pool = new();

    /// <summary>Processes Readys until the core has none.</summary>
    public void ProcessAll()
    {
        while (core.HasReady)
        {
            var ready = _pool.TryPop(out var pooled) ? pooled : new Ready();
            core.TakeReady(ready);
            Process(ready);
        }
    }

    /// <summary>Completes the Readys that waited for a write, or for one before it.</summary>
    public void OnDurable(ulong token)
    {
        while (writes.TryTakeDurable(token, out var ready))
        {
            Complete(ready);
        }
    }

    /// <summary>
    /// Stores the commit index before the replica leaves memory, so that the next activation knows it. Also stores it after a membership change: a replica that
    /// reverted to the old members after a crash could need the vote of a replica whose data is gone.
    /// </summary>
    public void StoreCommitIfNeeded()
    {
        if (applier.TakeConfigChanged() || core.Hibernation == HibernationPhase.Asleep)
        {
            writes.StoreCommit();
        }
    }

    private void Process(Ready ready)
    {
        foreach (ref readonly var message in CollectionsMarshal.AsSpan(ready.MessageList))
        {
            effects.Messages.Add(message);
            if (message.Type == RaftMessageType.InstallSnapshot)
            {
                members.OnTransferBegan(message.To);
            }
        }

        foreach (var round in ready.ReadStateList)
        {
            reads.Confirm(round);
        }

        if (ready.SoftState is not null)
        {
            requests.OnLeaderChanged();
        }

        // Read this first, because the Ready may be recycled.
        var committed = ready.CommittedEntries;
        if (!writes.Persist(ready))
        {
            if (ready.MessagesAfterAppend.Count > 0)
            {
                Complete(ready);
            }
            else
            {
                // There is nothing to acknowledge: earlier writes acknowledge the entries.
                Recycle(ready);
            }
        }

        if (!committed.IsEmpty)
        {
            applier.Apply(committed);
        }
    }

    /// <summary>Releases the votes and acknowledgements of a Ready whose state is durable.</summary>
    private void Complete(Ready ready)
    {
        foreach (ref readonly var message in CollectionsMarshal.AsSpan(ready.MessageAfterAppendList))
        {
            if (message.To != core.Id)
            {
                effects.Messages.Add(message);
            }
        }

        if (ready.Snapshot is { } snapshot)
        {
            applier.Install(snapshot);
        }

        core.AcknowledgeAppend(clock.Now, ready);
        Recycle(ready);
    }

    private void Recycle(Ready ready)
    {
        ready.Clear();
        _pool.Push(ready);
    }
}
