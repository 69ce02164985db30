using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Replicas.Leader;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Replicas.Requests;

/// <summary>Handles writes and outcome queries on the leader: it answers, blocks or proposes each, and answers a proposed one when it is applied.</summary>
internal sealed class WriteHandler(
    AppliedState applied, ReplicaClock clock, WriteAdmission admission, ProposalQueue proposals, BlockedRequests blocked, ReadHandler reads,
    AcknowledgementQueue acknowledgements, Responder responder, HistoryTrimmer history, KeyTurns turns)
{
    private BucketState State => applied.State;

    public void Accept(ulong token, WriteRequest request)
    {
        var command = new TransactionCommand(clock.ReadBucketTime(), request.Identity, request.Transaction);

        // The request id comes first: a retried request gets its first answer, whatever its guards would say now (invariant "exactly once").
        if (request.Identity.Id.Form != RequestIdForm.None && State.FindAnswer(command) is { } known)
        {
            // A remembered answer was applied, so it was committed: every replica with the same applied index has it.
            acknowledgements.Acknowledge(request, new BucketReply(token, Write: Describe(known, request)));
        }
        else if (TimeBasedKey.MadeAt(request.Identity.Id.Key) is { } made && State.IsTooOld(made, command.Stamp))
        {
            // The key may have been forgotten, so the write must not be applied. Settling that in the log also stops attempts that are still in flight.
            SlotSet? slots = request.Identity.IsPerSlot ? SlotSet.Of(request.Transaction) : null;
            proposals.Add(token, request, new SettleOutcomeCommand(command.Stamp, request.Identity.Id, made) { Slots = slots });
        }
        else if ((admission.FindShortage(request.Transaction) ?? admission.FindSessionShortage(request.Identity, command.Stamp)) is { } shortage)
        {
            responder.Reply(new BucketReply(token, Write: responder.RetryLater(shortage)));
        }
        else if (admission.ExceedsQuota(request, request.Transaction))
        {
            responder.Reply(new BucketReply(token, Write: new WriteResult(WriteStatus.QuotaExceeded, Revision.None)));
        }
        else if (admission.FindObstacle(request.Transaction) is { } obstacle)
        {
            responder.Reply(new BucketReply(token, Write: new WriteResult(obstacle, Revision.None)));
        }
        else if (turns.MustWait(request, request.Transaction))
        {
            blocked.AddAside(token, request);
        }
        else if (blocked.IsAnyKeyTaken(request.Transaction) || State.IsPending(request.Identity.Id))
        {
            // Block before evaluating guards, because a locked record may be stale.
            blocked.Add(token, request);
        }
        else if (FindRejection(request) is { } rejection)
        {
            turns.Observe(request, request.Transaction, rejection);
            responder.Reply(new BucketReply(token, Write: rejection));
        }
        else if (State.FindNeededClaims(request.Transaction, part: null, command.Stamp) is { } needed)
        {
            responder.Reply(new BucketReply(token, Write: needed));
        }
        else
        {
            proposals.Add(token, request, command);
            if (admission.MustFreeSpace(request.Transaction))
            {
                history.FollowDeletion();
            }
        }
    }

    public void Accept(ulong token, OutcomeRequest request)
    {
        if (State.IsPending(request.RequestId))
        {
            blocked.Add(token, request);
        }
        else
        {
            proposals.Add(token, request, new SettleOutcomeCommand(clock.ReadBucketTime(), request.RequestId, request.FirstSent) { Slots = request.Slots });
        }
    }

    /// <summary>Answers a request whose command is the last one applied.</summary>
    public void OnApplied(ulong token, BucketRequest request, in ApplyResult result)
    {
        if (result.Write is { } write)
        {
            if (request is WriteRequest decided && turns.Observe(decided, decided.Transaction, write))
            {
                blocked.RequestRetry();
            }

            acknowledgements.Acknowledge(request, new BucketReply(token, Write: Describe(write, request)));
        }
        else if (request is WriteRequest tooOld)
        {
            responder.Reply(new BucketReply(token, Write: Describe(FindOldAnswer(tooOld, result.Outcome!), request)));
        }
        else
        {
            responder.Reply(new BucketReply(token, Outcome: result.Outcome));
        }
    }

    /// <summary>Rejects a write without the log, if a linearizable read could be served and no pending proposal could change the answer.</summary>
    private WriteResult? FindRejection(WriteRequest request)
    {
        // A caller's own retries may arrive through other datacenters, and only a logged rejection is remembered. That of a plan never is.
        var isRemembered = request.Transaction.Intent is null && (request.RemembersRejection || request.Identity.Id.Form == RequestIdForm.Opaque);
        if ((request.Transaction.Guards.IsEmpty && !request.Transaction.UsesLocks) || request.Transaction.HasOtherwise || isRemembered
            || proposals.Count > 0 || !reads.CanReadNow)
        {
            return null;
        }

        // The log decides instead if the records would have to come from a slow disk.
        return State.Tables.IsSlow && !Rehearsal.IsCached(State.Records, request.Transaction) ? null : State.FindRejection(request.Transaction);
    }

    /// <summary>
    /// Returns the result of a write whose idempotency key is too old to be new, after its outcome was settled. This is the original result if the content
    /// matches.
    /// </summary>
    private WriteResult FindOldAnswer(WriteRequest request, OutcomeResult settled) => settled.Status == OutcomeStatus.Throttled
        ? responder.RetryLater(WriteStatus.Throttled)
        : State.FindAnswer(new TransactionCommand(State.AppliedTime, request.Identity, request.Transaction))
            ?? new WriteResult(WriteStatus.RequestExpired, Revision.None);

    /// <summary>Adds the fields of a write result that are computed at reply time and not remembered with it.</summary>
    private WriteResult Describe(WriteResult write, BucketRequest request) => write with
    {
        DurableCopies = responder.CountCopies(),
        ExpiresAt = write.Status == WriteStatus.Applied && request is WriteRequest { Transaction.Operations: [{ Kind: OperationKind.Put } put] }
            && (put.Expiry.Kind != ExpiryKind.Never || State.Policy.DefaultTimeToLive > TimeSpan.Zero)
            && State.Records.TryGet(put.Key, out var record) && record.ModifyRevision == write.Revision ? record.VisibleExpiry : null,
    };
}
