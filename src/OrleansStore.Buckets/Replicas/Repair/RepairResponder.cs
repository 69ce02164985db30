using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Log;
using OrleansStore.Buckets.Replicas.Members;
using OrleansStore.Buckets.Replicas.Sleep;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Buckets.Replicas.Repair;

/// <summary>Tracks the members whose tables are damaged. As a leader with records, it sends each of them a snapshot.</summary>
/// <remarks>Nothing is stored or replicated. A member counts as damaged for as long as it repeats its request, and each repetition is also a retry.</remarks>
internal sealed class RepairResponder(
    RaftCore core, AppliedState applied, ReplicaClock clock, SnapshotKeeper snapshots, LogOnlyMembers members, SleepPolicy sleep, ReplicaEffects effects)
{
    private static readonly TimeSpan ForgetAfter = 10 * RepairRequester.Interval;

    private readonly List<Requester> _requesters = [];

    public bool IsActive => _requesters.Count > 0;

    public void OnRequest(in RaftMessage request)
    {
        if (!core.Config.IsMember(request.From))
        {
            return;
        }

        if (Find(request.From) is not { } requester)
        {
            _requesters.Add(requester = new Requester(request.From));
            Publish();
        }

        requester.AskedAt = clock.Now;
        sleep.Wake();
        if (core.Role == RaftRole.Leader && !applied.State.IsHollow && requester.SentIn != core.Term && clock.Now >= requester.RetryAt)
        {
            Answer(requester, request.Index);
        }
    }

    public void OnTransferEnded(ReplicaId member)
    {
        if (Find(member) is { } requester)
        {
            // A request from before the end may still arrive.
            (requester.SentIn, requester.RetryAt) = (Term.None, clock.Now + RepairRequester.Interval);
        }
    }

    public void ForgetSilent()
    {
        if (IsActive && _requesters.RemoveAll(requester => clock.Now - requester.AskedAt > ForgetAfter) > 0)
        {
            Publish();
        }
    }

    private Requester? Find(ReplicaId member) => _requesters.Find(requester => requester.Id == member);

    private void Publish() => members.SetDamaged([.. _requesters.Select(static requester => requester.Id)]);

    private void Answer(Requester requester, LogIndex wanted)
    {
        if (core.LastEntry.Index < wanted)
        {
            // The damaged snapshot covers the whole log of this idle group.
            core.ProposeEntries(clock.Now, new[] { new Entry(Term.None, LogIndex.None, EntryType.Normal, default) });
        }
        else if (applied.Index >= wanted && snapshots.FindSendable(wanted) is { } snapshot)
        {
            requester.SentIn = core.Term;
            effects.Messages.Add(new RaftMessage
            {
                Type = RaftMessageType.InstallSnapshot,
                From = core.Id,
                To = requester.Id,
                Term = core.Term,
                Snapshot = snapshot,
                SentAt = clock.Now,
            });
        }
    }

    private sealed class Requester(ReplicaId id)
    {
        public ReplicaId Id => id;

        public MonotonicTime AskedAt { get; set; }

        /// <summary>The term of the transfer that is under way.</summary>
        public Term SentIn { get; set; }

        public MonotonicTime RetryAt { get; set; }
    }
}
