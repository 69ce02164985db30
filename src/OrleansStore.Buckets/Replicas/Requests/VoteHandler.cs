using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas.Leader;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Requests;

/// <summary>Handles the requests that prepare, commit, abort or query this bucket's part of a cross-bucket transaction, on the leader.</summary>
internal sealed class VoteHandler(
    RaftCore core, AppliedState applied, ReplicaClock clock, WriteAdmission admission, ProposalQueue proposals, BlockedRequests blocked, LeaderTenure tenure,
    AcknowledgementQueue acknowledgements, ReplyMemory memory, Responder responder, HistoryTrimmer history, DeadlockRule deadlocks, KeyTurns turns,
    TimeSpan tickInterval)
{
    // How long a new leader waits for prepare requests before it votes no on an unknown part. Without this delay, a transaction that wakes buckets would fail,
    // and would fail again once they slept.
    private static readonly TimeSpan PrepareGrace = TimeSpan.FromMilliseconds(500);

    // Whether a request is blocked until that time is over.
    private bool _isWaitingForGrace;

    // Whether the last two prepare requests arrived within one tick, so that another append is likely to follow soon.
    private bool _isBusy;
    private MonotonicTime? _lastPrepare;

    public void Accept(ulong token, PartRequest request)
    {
        if (request.Command is PrepareCommand { Part: var part })
        {
            Prepare(token, request, part);
        }
        else if (request.Command is ResolveCommand { Verdict: PartVerdict.Commit or PartVerdict.Abort } decision && applied.State.IsPrepared(decision.Id))
        {
            Decide(token, request, decision);
        }
        else if (request.Command is ResolveCommand { Finished.IsEmpty: true } query && applied.State.FindVote(query.Id) is { } known)
        {
            // A vote in the log is permanent, so any replica may report it.
            Reply(token, request, known);
        }
        else if (request.Command is ResolveCommand { Verdict: PartVerdict.Settle or PartVerdict.Ask, Finished.IsEmpty: true } late
            && blocked.HasPrepareOf(late.Id))
        {
            // The prepare request is queued here, so its sender is still active.
            Reply(token, request, new Vote(VoteStatus.None, new WriteResult(WriteStatus.LockHeld, Revision.None)));
        }
        else if (request.Command is ResolveCommand { Verdict: PartVerdict.Settle } && MayPrepareStillArrive())
        {
            _isWaitingForGrace = true;
            blocked.Add(token, request);
        }
        else
        {
            var resolve = (ResolveCommand)request.Command;
            proposals.Add(token, request, new ResolveCommand(clock.ReadBucketTime(), resolve.Id, resolve.Verdict, resolve.Finished));
            if (resolve.Verdict is PartVerdict.Commit or PartVerdict.Abort)
            {
                blocked.OnDecided(resolve.Id);
                blocked.RequestRetry();
            }
        }
    }

    /// <summary>Answers a request with a vote. A yes to a prepare request is acknowledged like a write.</summary>
    public void Reply(ulong token, BucketRequest request, Vote vote)
    {
        if (vote is { Status: VoteStatus.No, Result.Status: WriteStatus.Throttled } && request is PartRequest { Command: PrepareCommand { Part: var part } }
            && LacksSession(part))
        {
            vote = new Vote(VoteStatus.No, new WriteResult(WriteStatus.RequestExpired, Revision.None), vote.Time);
        }

        if (request is PartRequest { Command: PrepareCommand prepare } && vote is { Status: VoteStatus.Yes } or { Result.FailedGuard: not null })
        {
            turns.Observe(request, prepare.Part.Transaction, vote.Result);
        }

        // The sender of a decision has no use for the records that the part has read.
        vote = request is PartRequest { Command: ResolveCommand { Verdict: PartVerdict.Commit or PartVerdict.Abort } } ? vote.WithoutRecords() : vote;
        var isYes = vote.Status is VoteStatus.Yes or VoteStatus.Committed;
        var reply = new BucketReply(token)
        {
            Vote = isYes ? new Vote(vote.Status, vote.Result with { DurableCopies = responder.CountCopies() }, vote.Time) : vote,
        };
        if (isYes && request is PartRequest { Command: PrepareCommand })
        {
            acknowledgements.Acknowledge(request, reply);
        }
        else
        {
            responder.Reply(memory.Reserve(reply));
        }
    }

    public void Tick()
    {
        if (_isWaitingForGrace && !MayPrepareStillArrive())
        {
            _isWaitingForGrace = false;
            blocked.RequestRetry();
        }
    }

    private bool LacksSession(TransactionPart part) => admission.FindSessionShortage(part.Identity, applied.State.AppliedTime) == WriteStatus.RequestExpired;

    private bool MayPrepareStillArrive() => !tenure.Check() || clock.Now - tenure.Since < PrepareGrace;

    /// <summary>Commits or aborts a prepared part. This is never rejected for lack of space, because the yes vote reserved it.</summary>
    private void Decide(ulong token, PartRequest request, ResolveCommand decision)
    {
        var command = new ResolveCommand(clock.ReadBucketTime(), decision.Id, decision.Verdict, decision.Finished);
        var freesSpace = decision.Verdict == PartVerdict.Commit && admission.MustFreeSpace(applied.State.FindPrepared(decision.Id)!.Transaction);

        // The votes have already fixed the outcome, so a delay is visible only to watches and to requests for the locked keys.
        if (request.Waits && _isBusy && !freesSpace && blocked.Count == 0 && !core.DoesAnyMemberAwaitCommits())
        {
            proposals.AddDeferred(token, request, command);
            return;
        }

        proposals.Add(token, request, command);
        if (freesSpace)
        {
            history.FollowDeletion();
        }

        // A prepare request that waits for these keys can follow in the same append.
        blocked.RequestRetry();
    }

    private void Prepare(ulong token, PartRequest request, TransactionPart part)
    {
        (_isBusy, _lastPrepare) = (clock.Now - _lastPrepare < tickInterval, clock.Now);
        if (applied.State.FindVote(part.Id, part) is { } known)
        {
            Reply(token, request, known);
        }
        else if (admission.FindObstacle(request, part) is { } obstacle)
        {
            Reply(token, request, new Vote(VoteStatus.None, responder.RetryLater(obstacle)));
        }
        else if (admission.FindSessionShortage(part.Identity, clock.ReadBucketTime()) is not null && !applied.State.Knows(part))
        {
            proposals.Add(token, request, new ResolveCommand(clock.ReadBucketTime(), part.Id, PartVerdict.Settle));
        }
        else if (request.QueuedAt is not null && proposals.HasDecisionOn(part.Id))
        {
            GiveWay(token, request);
        }
        else if (request.Waits && applied.State.FindNeededClaims(part.Transaction, part, clock.ReadBucketTime()) is { } needed && !applied.State.Knows(part))
        {
            Reply(token, request, new Vote(VoteStatus.None, needed));
        }
        else if (request.Waits && turns.MustWait(request, part.Transaction))
        {
            blocked.AddAside(token, request);
        }
        else if (blocked.AreKeysFreeAfterProposals(part.Transaction))
        {
            // The state checks the locks again when it applies the command, and votes no if a decision was lost. Waiters whose guards the holder has made
            // false reserve nothing, or each of them would delay the next by a round of replication.
            if (request.QueuedAt is null || !HasFalseGuard(part.Transaction))
            {
                blocked.ReserveKeys(token, part);
            }

            proposals.Add(token, request, new PrepareCommand(clock.ReadBucketTime(), part));
        }
        else if (request.Waits)
        {
            Wait(token, request, part);
        }
        else
        {
            // A no vote is binding only once it is in the log. A delayed attempt then finds it there.
            proposals.Add(token, request, new ResolveCommand(clock.ReadBucketTime(), part.Id, PartVerdict.Settle));
        }
    }

    private void Wait(ulong token, PartRequest request, TransactionPart part)
    {
        if (deadlocks.MustGiveWay(request, part))
        {
            GiveWay(token, request);
        }
        else
        {
            blocked.AddByAge(token, request.QueuedAt is null ? request with { QueuedAt = clock.Now } : request, part.Id);
        }
    }

    // This is a refusal and not a vote, so it needs no log entry. The router may abort on it only if no other copy of the request is in flight.
    private void GiveWay(ulong token, PartRequest request) =>
        Reply(token, request, new Vote(VoteStatus.None, new WriteResult(WriteStatus.LockHeld, Revision.None)));

    private bool HasFalseGuard(Transaction transaction) => !transaction.Guards.IsEmpty && !transaction.HasOtherwise
        && (!applied.State.Tables.IsSlow || Rehearsal.IsCached(applied.State.Records, transaction)) && applied.State.FindRejection(transaction) is not null;
}
