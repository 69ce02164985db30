using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Files;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Leases;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.StateMachine;

/// <content>
/// This bucket's parts of cross-bucket transactions. A transaction commits if and only if all its buckets vote yes. Every vote is in a replicated log, so no
/// coordinator is needed.
/// </content>
public sealed partial class BucketState
{
    private readonly PartTable _parts;

    /// <summary>How many parts wait for the votes of other buckets, and keep keys locked.</summary>
    public int PreparedCount => _parts.Prepared.Count;

    /// <summary>How many attempts at transactions over several buckets are remembered.</summary>
    public int PartCount => _parts.Count;

    internal IReadOnlyCollection<PreparedPart> PreparedParts => _parts.Prepared;

    /// <summary>Returns committed parts whose other participants may not know the outcome and will no longer hear it from the sender.</summary>
    internal IEnumerable<(PartId Id, ImmutableArray<Participant> Others)> FindUnfinishedParts() => BucketSurvey.FindSeal(Records) is { } own
        ? _parts.FindUnfinished(AppliedTime).Concat(_parts.FindAllUnfinished().Where(part => Leaves(own, part.Others)))
        : _parts.FindUnfinished(AppliedTime);

    /// <summary>Returns all committed parts whose other participants are not known to have committed too.</summary>
    internal IEnumerable<(PartId Id, ImmutableArray<Participant> Others)> ListUnfinishedParts() => _parts.FindAllUnfinished();

    internal BucketSurvey GetStatistics() => new(
        RecordBytes - _records.Own.Bytes,
        Records.Count - _records.Own.Records - _records.Files.Records,
        IsDetached: BucketSurvey.FindSeal(Records) is { } own
            && !_parts.Prepared.Any(prepared => Leaves(own, prepared.Part.Others)) && !_parts.FindAllUnfinished().Any(part => Leaves(own, part.Others)))
    {
        Files = _records.Files.Names,
        FileBytes = _records.Files.FileBytes,
        Time = AppliedTime,
    };

    /// <summary>
    /// Whether a transaction needs a key that a prepared part has locked. If so, it has no effect and must be retried after the lock is released.
    /// </summary>
    internal bool IsBlocked(Transaction transaction) =>
        !_parts.Locks.IsEmpty
            && (_parts.Locks.Blocks(transaction) || transaction.AllOperations.Any(operation => operation.IsDeletion && EndsLockedRecords(operation.Key)));

    /// <summary>Whether a request has a prepared part here, so that its outcome is not known yet.</summary>
    internal bool IsPending(RequestId request) => _parts.Prepared.Count > 0 && _parts.IsPending(request);

    /// <summary>Whether a prepared part writes the key, so that the stored record may already be stale.</summary>
    internal bool IsBeingChanged(StoreKey key) =>
        !_parts.Locks.IsEmpty && (key.Namespace == NamespaceId.Contents ? IsBeingChanged(KeyRange.Of(key)) : _parts.Locks.IsWritten(key));

    /// <inheritdoc cref="IsBeingChanged(StoreKey)"/>
    internal bool IsBeingChanged(KeyRange range) =>
        !_parts.Locks.IsEmpty && (range.Namespace == NamespaceId.Contents ? !FindChanges(range).IsEmpty : _parts.Locks.AreWritten(range));

    /// <summary>The prepared parts that change something in a range, themselves or by the trash entries that they will cause.</summary>
    internal ImmutableArray<PartId> FindChanges(KeyRange range) =>
        [.. _parts.Prepared
            .Where(prepared => prepared.Part.Transaction.Operations.Any(operation => !operation.IsRead && (range.Contains(operation.Key)
                || (range.Namespace.BelongsToFiles && Records.TryGet(operation.Key, out var ended) && range.Contains(TrashRule.KeyOf(ended, operation))))))
            .Select(static prepared => prepared.Part.Id)];

    /// <summary>The prepared parts that change something that a transaction reads.</summary>
    internal ImmutableArray<PartId> FindChanges(Transaction transaction) => [.. _parts.Prepared.Where(prepared =>
    {
        var locks = new KeyLocks();
        locks.Add(prepared.Part.Transaction);
        return locks.Blocks(transaction);
    }).Select(static prepared => prepared.Part.Id)];

    /// <summary>Whether an earlier attempt of a part's request is prepared or answered.</summary>
    internal bool Knows(TransactionPart part) => IsPending(part.Identity.Id) || FindAnswer(part) is not null;

    /// <summary>Whether an attempt is prepared and waiting to commit or abort.</summary>
    internal bool IsPrepared(PartId id) => _parts.FindPrepared(id) is not null;

    /// <summary>
    /// Returns the vote on an attempt, or null if it is unknown. A vote only ever changes from yes to a final outcome, so any replica may report it.
    /// </summary>
    /// <param name="id">The attempt.</param>
    /// <param name="part">The part, if the caller has it. The vote then includes its result.</param>
    internal Vote? FindVote(PartId id, TransactionPart? part = null) => _parts.Find(id) switch
    {
        null => null,
        PartState.Prepared => CreateVote(VoteStatus.Yes, Foretell(_parts.FindPrepared(id)!.Part.Transaction)),
        PartState.Refused => CreateVote(VoteStatus.No, FindAnswer(part) ?? new WriteResult(WriteStatus.Throttled, Revision)),
        _ => CreateVote(VoteStatus.Committed, FindAnswer(part) ?? new WriteResult(WriteStatus.RequestExpired, Revision)),
    };

    private static bool Leaves(KeyspaceId own, ImmutableArray<Participant> others) => others.Any(other => other.Bucket.Keyspace != own);

    private Vote CreateVote(VoteStatus status, WriteResult result) => new(status, result, AppliedTime);

    private WriteResult? FindAnswer(TransactionPart? part) =>
        part is not null && Recall(part.Identity, part.Content, AppliedTime) is { Admission: not (Admission.New or Admission.Throttled) } known
            ? ReadAgain(part.Transaction, Answer(known))
            : null;

    private Vote Prepare(TransactionPart part)
    {
        if (part.Identity.Id.Form == RequestIdForm.Session)
        {
            _sessions.Touch(part.Identity, AppliedTime);
        }

        if (FindVote(part.Id, part) is { } earlier)
        {
            return earlier;
        }

        // Look up the request before the guards. A retry of a committed transaction would otherwise fail its guards because of its own changes.
        var isInTime = _parts.IsInTime(part.Id, AppliedTime);
        if (!isInTime && !_parts.IsOver(part.Id, AppliedTime))
        {
            // The attempt's timestamp is in the future of this bucket's applied time.
            return CreateVote(VoteStatus.None, new WriteResult(WriteStatus.RequestExpired, Revision));
        }

        var lookup = Recall(part.Identity, part.Content, AppliedTime);
        if (lookup.Admission is not (Admission.New or Admission.Throttled))
        {
            return Refuse(part.Id, isInTime, ReadAgain(part.Transaction, Answer(lookup)));
        }

        if (!isInTime || _parts.Count >= PartTable.MaxParts)
        {
            // Do not vote, because an earlier vote may have been forgotten.
            return CreateVote(VoteStatus.None, new WriteResult(isInTime ? WriteStatus.Throttled : WriteStatus.RequestExpired, Revision));
        }

        // Check locks before guards, because a locked record may be stale.
        if (lookup.Admission == Admission.Throttled || IsBlocked(part.Transaction) || IsPending(part.Identity.Id) || IsHeldBack(part.Transaction)
            || IsClosedFor(part.Transaction))
        {
            return Refuse(part.Id, isInTime, new WriteResult(WriteStatus.Throttled, Revision));
        }

        if (TimeBasedKey.MadeAt(part.Identity.Id.Key) is { } made && IsTooOld(made, AppliedTime))
        {
            return Refuse(part.Id, isInTime, new WriteResult(WriteStatus.RequestExpired, Revision));
        }

        if (BucketSurvey.FindSeal(Records) is { } own && Leaves(own, part.Others))
        {
            // A yes vote would be lost with the keyspace, and the other participants could then not determine the outcome.
            return Refuse(part.Id, isInTime, new WriteResult(WriteStatus.KeyspaceDeleting, Revision));
        }

        var answer = FindRejection(part.Transaction)
            ?? (FindLeaseObstacle(part.Transaction, part.Transaction.Operations) is { } obstacle
                ? new WriteResult(obstacle, Revision)
                : Foretell(part.Transaction));
        if (answer.Status != WriteStatus.Applied)
        {
            // Remember the rejection so that it binds all attempts. Otherwise another attempt could commit after the caller saw a guard fail. An unknown lease
            // is the exception, because the router registers it and retries.
            if (answer.Status != WriteStatus.LeaseEnded)
            {
                Remember(part.Identity, part.Content, answer);
            }

            return Refuse(part.Id, isInTime, answer);
        }

        if (part.Identity.Id.Form == RequestIdForm.Session)
        {
            _sessions.Open(part.Identity, AppliedTime);
        }

        _parts.Prepare(part, AppliedTime);
        ReserveAnswers();
        return CreateVote(VoteStatus.Yes, answer);
    }

    private Vote Resolve(ResolveCommand command)
    {
        foreach (var finished in command.Finished)
        {
            _parts.Finish(finished);
        }

        if (_parts.FindPrepared(command.Id) is { } prepared && command.Verdict is PartVerdict.Commit or PartVerdict.Abort)
        {
            return CommitOrAbort(prepared, command.Verdict);
        }

        if (FindVote(command.Id) is { } known)
        {
            return known;
        }

        var unknown = new WriteResult(WriteStatus.RequestExpired, Revision);
        if (_parts.IsOver(command.Id, AppliedTime))
        {
            // The voting period is over. A yes vote would still be remembered, because it is kept until all other participants know the outcome.
            return CreateVote(command.Verdict == PartVerdict.Commit ? VoteStatus.None : VoteStatus.No, unknown);
        }

        return command.Verdict is PartVerdict.Commit or PartVerdict.Ask
            ? CreateVote(VoteStatus.None, unknown)
            : Refuse(command.Id, isInTime: true, new WriteResult(WriteStatus.Throttled, Revision));
    }

    private Vote CommitOrAbort(PreparedPart prepared, PartVerdict verdict)
    {
        var part = prepared.Part;
        if (verdict == PartVerdict.Abort)
        {
            _parts.Refuse(part.Id);
            ReserveAnswers();
            return CreateVote(VoteStatus.No, new WriteResult(WriteStatus.Throttled, Revision));
        }

        var answer = Perform(part.Transaction.Operations);
        Invariant.Check(answer.Status == WriteStatus.Applied, $"a prepared part is {answer.Status}");
        _parts.Commit(prepared);
        ReserveAnswers();

        // The session may have ended, or its client may already have learned of the commit from the votes.
        if (part.Identity.Id.Form != RequestIdForm.Session || _sessions.Awaits(part.Identity.Id))
        {
            Remember(part.Identity, part.Content, answer);
        }

        return CreateVote(VoteStatus.Committed, answer);
    }

    private Vote Refuse(PartId id, bool isInTime, WriteResult reason)
    {
        if (isInTime && _parts.Count >= 2 * PartTable.MaxParts)
        {
            return CreateVote(VoteStatus.None, new WriteResult(WriteStatus.Throttled, Revision));
        }

        if (isInTime)
        {
            _parts.Refuse(id);
        }

        return CreateVote(VoteStatus.No, reason);
    }

    /// <summary>Computes the result that a transaction will have. It cannot change while the keys are locked.</summary>
    private WriteResult Foretell(Transaction transaction)
    {
        var steps = new StepResult[transaction.Operations.Length];
        return TakeSteps(transaction.Operations, steps) ?? Applied(steps, [.. transaction.Operations.Select(operation => operation.Kind switch
        {
            OperationKind.Put => Records.TryGet(operation.Key, out _) ? OperationOutcome.Replaced : OperationOutcome.Created,
            OperationKind.Delete => Records.TryGet(operation.Key, out _) ? OperationOutcome.Deleted : OperationOutcome.Missing,
            OperationKind.Increment => OperationOutcome.Incremented,
            _ => OperationOutcome.Read,
        })]);
    }

    private void ReserveAnswers()
    {
        // A prepared part must be able to commit even if the result tables fill up, so the vote reserves a slot for its result.
        _keys.Reserved = _parts.CountPending(RequestIdForm.Opaque);
        _sessions.Reserved = _parts.CountPending(RequestIdForm.Session);
    }

    /// <summary>Whether a record must not expire yet, because a prepared part depends on it.</summary>
    private bool IsKept(PackedRecord record)
    {
        var key = new StoreKey(record.Namespace, record.Key);
        return _parts.Locks.IsLocked(key) || EndsLockedRecords(key);
    }

    // A record that is overdue and kept only by existing locks takes no new locks. A steady stream of them would otherwise keep it alive forever.
    private bool IsHeldBack(Transaction transaction) => !_parts.Locks.IsEmpty
        && transaction.Guards.Select(static guard => guard.Key).Concat(transaction.Operations.Select(static operation => operation.Key))
            .Any(key => _parts.Locks.IsLocked(key) && Records.TryGet(key, out var record) && record.ExpiresAt <= AppliedTime);

    /// <summary>Whether removing this system record would end a lease that owns a locked record. The records of a lease are removed together.</summary>
    private bool EndsLockedRecords(StoreKey key) =>
        key.Namespace == NamespaceId.System
            && ((LeaseId.TryRead(key, out var lease, out var rest) && rest.IsEmpty) || LeaseReference.TryRead(key.Bytes.Span, out lease))
        && _records.Owned.Of(lease.Owner).Any(record => _parts.Locks.IsLocked(new StoreKey(record.Namespace, record.Key)));
}
