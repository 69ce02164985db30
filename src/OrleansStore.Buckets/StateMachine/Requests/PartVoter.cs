using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Buckets.StateMachine.Deduplication;
using OrleansStore.Buckets.StateMachine.Prepared;
using OrleansStore.Buckets.StateMachine.Transactions;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.StateMachine.Requests;

/// <summary>Votes on this bucket's parts of cross-bucket transactions, and commits or aborts them.</summary>
/// <remarks>A transaction commits if and only if all its buckets vote yes. Every vote is in a replicated log, so no coordinator is needed.</remarks>
internal sealed class PartVoter(
    BucketSettings settings, ChangeJournal journal, Deduplicator requests, PartTable parts, PreparedLocks locks, KeyspaceSeal seal,
    Preconditions preconditions, TransactionRunner transactions, BackupLoader loader, StepEffects effects)
{
    private int MaxParts => settings.Policy.CountFactor * PartTable.MaxParts;

    /// <summary>Whether an earlier attempt of a part's request is prepared or answered.</summary>
    public bool Knows(TransactionPart part) => parts.IsPending(part.Identity.Id) || FindAnswer(part) is not null;

    /// <summary>
    /// Returns the vote on an attempt, or null if it is unknown. A vote only ever changes from yes to a final outcome, so any replica may report it.
    /// </summary>
    /// <param name="id">The attempt.</param>
    /// <param name="part">The part, if the caller has it. The vote then includes its result.</param>
    public Vote? FindVote(PartId id, TransactionPart? part = null) => parts.Find(id) switch
    {
        null => null,
        PartState.Prepared => CreateVote(VoteStatus.Yes, Predict(parts.FindPrepared(id)!.Part)),
        PartState.Refused => CreateVote(VoteStatus.No, FindAnswer(part) ?? new WriteResult(WriteStatus.Throttled, journal.Revision)),
        _ => CreateVote(VoteStatus.Committed, FindAnswer(part) ?? new WriteResult(WriteStatus.RequestExpired, journal.Revision)),
    };

    /// <summary>Votes on a part. A yes vote locks its keys until the part is resolved.</summary>
    public Vote Prepare(TransactionPart part)
    {
        requests.Touch(part.Identity);
        if (FindVote(part.Id, part) is { } earlier)
        {
            return earlier;
        }

        // Look up the request before the guards. A retry of a committed transaction would otherwise fail its guards because of its own changes.
        var isInTime = parts.IsInTime(part.Id, journal.Time);
        if (!isInTime && !parts.IsOver(part.Id, journal.Time))
        {
            // The attempt's timestamp is in the future of this bucket's applied time.
            return CreateVote(VoteStatus.None, new WriteResult(WriteStatus.RequestExpired, journal.Revision));
        }

        var lookup = Recall(part);
        if (lookup.Admission is not (Admission.New or Admission.Throttled))
        {
            return Refuse(part.Id, isInTime, transactions.ReadAgain(part.Transaction, requests.Answer(lookup)));
        }

        if (!isInTime || parts.Count >= MaxParts)
        {
            // Do not vote, because an earlier vote may have been forgotten.
            return CreateVote(VoteStatus.None, new WriteResult(isInTime ? WriteStatus.Throttled : WriteStatus.RequestExpired, journal.Revision));
        }

        // Check locks before guards, because a locked record may be stale.
        if (lookup.Admission == Admission.Throttled || locks.IsBlocked(part.Transaction) || parts.IsPending(part.Identity.Id)
            || locks.UsesOverdueRecord(part.Transaction, journal.Time) || loader.IsClosedFor(part.Transaction) || effects.ConflictsWithRules(part.Transaction))
        {
            return Refuse(part.Id, isInTime, new WriteResult(WriteStatus.Throttled, journal.Revision));
        }

        if (TimeBasedKey.MadeAt(part.Identity.Id.Key) is { } made && requests.IsTooOld(made, journal.Time))
        {
            return Refuse(part.Id, isInTime, new WriteResult(WriteStatus.RequestExpired, journal.Revision));
        }

        if (seal.Refuses(part))
        {
            // A yes vote would be lost with the keyspace, and the other participants could then not determine the outcome.
            return Refuse(part.Id, isInTime, new WriteResult(WriteStatus.KeyspaceDeleting, journal.Revision));
        }

        if (!TryConfirm(part, out var answer))
        {
            return Reject(part, answer);
        }

        requests.Open(part.Identity, SlotsOf(part));
        parts.Prepare(part, journal.Time);
        ReserveAnswers();
        return CreateVote(VoteStatus.Yes, answer);
    }

    /// <summary>Commits or aborts an attempt, or reports the vote on it.</summary>
    public Vote Resolve(ResolveCommand command)
    {
        foreach (var finished in command.Finished)
        {
            parts.Finish(finished);
        }

        if (parts.FindPrepared(command.Id) is { } prepared && command.Verdict is PartVerdict.Commit or PartVerdict.Abort)
        {
            return CommitOrAbort(prepared, command.Verdict);
        }

        if (FindVote(command.Id) is { } known)
        {
            return known;
        }

        var unknown = new WriteResult(WriteStatus.RequestExpired, journal.Revision);
        if (parts.IsOver(command.Id, journal.Time))
        {
            // The voting period is over. A yes vote would still be remembered, because it is kept until all other participants know the outcome.
            return CreateVote(command.Verdict == PartVerdict.Commit ? VoteStatus.None : VoteStatus.No, unknown);
        }

        return command.Verdict is PartVerdict.Commit or PartVerdict.Ask
            ? CreateVote(VoteStatus.None, unknown)
            : Refuse(command.Id, isInTime: true, new WriteResult(WriteStatus.Throttled, journal.Revision));
    }

    /// <summary>Reserves a slot for the result of each prepared part, so that the part can commit even if the tables of results fill up.</summary>
    public void ReserveAnswers() => requests.Reserve(parts.CountPending(RequestIdForm.Session), parts.CountPending(RequestIdForm.Opaque));

    /// <summary>Whether the bucket's records agree with the outcome that an attempt presumes.</summary>
    /// <param name="part">The part.</param>
    /// <param name="answer">The result of the part if they do, and otherwise the reason to vote no.</param>
    private bool TryConfirm(TransactionPart part, out WriteResult answer)
    {
        var (transaction, presumed, succeeded) = (part.Transaction, part.Presumed, !part.Presumed.TakesOtherwise);
        var rejection = preconditions.FindRejection(transaction);
        if (rejection is not null && (succeeded || rejection.Status == WriteStatus.LockLost))
        {
            answer = rejection;
            return false;
        }

        answer = preconditions.FindLeaseObstacle(transaction, succeeded) ?? transactions.CheckDocuments(transaction, succeeded, isPrepared: true, journal.Time)
            ?? transactions.Predict(transaction, succeeded);
        if ((presumed.HasFalseGuard && rejection is null) || (presumed.OwnFailure is { } failure && failure != BranchFailure.Of(answer)))
        {
            answer = new WriteResult(WriteStatus.Throttled, journal.Revision);
            return false;
        }

        answer = presumed.Rejection?.ToResult(journal.Revision) ?? answer;
        return presumed.Rejection is not null || answer.Status == WriteStatus.Applied;
    }

    private WriteResult Predict(TransactionPart part) =>
        part.Presumed.Rejection?.ToResult(journal.Revision) ?? transactions.Predict(part.Transaction, succeeded: !part.Presumed.TakesOtherwise);

    private Vote Reject(TransactionPart part, WriteResult reason)
    {
        if (reason.Status == WriteStatus.ClaimsNeeded)
        {
            // This decides nothing. The router repeats the attempt with tickets.
            return Refuse(part.Id, isInTime: true, reason);
        }

        // One bucket cannot know which of two branches counts. Only a lost lock fails both.
        if (part.Transaction.HasOtherwise && reason.Status != WriteStatus.LockLost)
        {
            parts.Refuse(part.Id);
            return new Vote(VoteStatus.No, reason, journal.Time) { IsObjection = true };
        }

        // Remember the rejection so that it binds all attempts. Otherwise another attempt could commit after the caller saw a guard fail.
        Remember(part, reason);
        return Refuse(part.Id, isInTime: true, reason);
    }

    private void Remember(TransactionPart part, WriteResult answer)
    {
        // An unknown lease is not final, because the router registers it and retries. The router presumes that rejection only for an ended lease.
        if ((answer.Status != WriteStatus.LeaseEnded || part.Presumed.Rejection is not null) && part.Transaction.ToRemembered(answer) is { } remembered)
        {
            requests.Remember(part.Identity, part.Content, remembered, SlotsOf(part));
        }
    }

    private Vote CommitOrAbort(PreparedPart prepared, PartVerdict verdict)
    {
        var part = prepared.Part;
        if (verdict == PartVerdict.Abort)
        {
            parts.Refuse(part.Id);
            ReserveAnswers();
            return CreateVote(VoteStatus.No, new WriteResult(WriteStatus.Throttled, journal.Revision));
        }

        var rejection = part.Presumed.Rejection?.ToResult(journal.Revision);
        var answer = rejection ?? transactions.Perform(part.Transaction, succeeded: !part.Presumed.TakesOtherwise);
        Invariant.Check(rejection is not null || answer.Status == WriteStatus.Applied, $"a prepared part is {answer.Status}");
        parts.Commit(prepared);
        ReserveAnswers();

        // The session may have ended, or its client may already have learned of the commit from the votes.
        if (requests.Awaits(part.Identity.Id))
        {
            Remember(part, answer);
        }

        return CreateVote(VoteStatus.Committed, answer);
    }

    private Vote Refuse(PartId id, bool isInTime, WriteResult reason)
    {
        if (isInTime && parts.Count >= 2 * MaxParts)
        {
            return CreateVote(VoteStatus.None, new WriteResult(WriteStatus.Throttled, journal.Revision));
        }

        if (isInTime)
        {
            parts.Refuse(id);
        }

        return CreateVote(VoteStatus.No, reason);
    }

    private WriteResult? FindAnswer(TransactionPart? part) =>
        part is not null && Recall(part) is { Admission: not (Admission.New or Admission.Throttled) } known
            ? transactions.ReadAgain(part.Transaction, requests.Answer(known))
            : null;

    private DeduplicationLookup Recall(TransactionPart part) => requests.Recall(part.Identity, part.Content, SlotsOf(part));

    private SlotSet SlotsOf(TransactionPart part) => requests.SlotsOf(part.Identity, part.Transaction);

    private Vote CreateVote(VoteStatus status, WriteResult result) => new(status, result, journal.Time);
}
