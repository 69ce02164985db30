using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine.Changes;

namespace OrleansStore.Buckets.StateMachine.Deduplication;

/// <summary>Remembers the results of decided requests, in the table of sessions or of idempotency keys, according to the form of the request id.</summary>
internal sealed class Deduplicator(BucketSettings settings, ChangeJournal journal, RecordTable records, SessionTable sessions, KeyTable keys)
{
    // One command can store a key for each of 64 slots, and forgetting must keep up.
    private const int SlotForgetFactor = 8;

    /// <summary>Returns the slots in which a request is remembered.</summary>
    public SlotSet SlotsOf(RequestIdentity identity, Transaction transaction) =>
        settings.RemembersSlots && (identity.IsPerSlot || identity.Id.Form == RequestIdForm.Session) ? SlotSet.Of(transaction) : SlotSet.All;

    /// <summary>Returns the slots for which an outcome query is final. A session has one result for each number, which holds in all.</summary>
    public SlotSet SlotsOf(SettleOutcomeCommand command) => settings.RemembersSlots && command.Slots is { } slots ? slots : SlotSet.All;

    /// <summary>Records a use of the request's session, if it has one.</summary>
    public void Touch(RequestIdentity identity)
    {
        if (identity.Id.Form == RequestIdForm.Session)
        {
            sessions.Touch(identity, journal.Time);
        }
    }

    /// <summary>Looks up a transaction without changing anything. One without a request id is always new.</summary>
    public DeduplicationLookup Recall(TransactionCommand command)
    {
        if (command.Identity.Id.Form == RequestIdForm.None)
        {
            return new DeduplicationLookup(Admission.New);
        }

        // Only a retry needs its fingerprint compared. A leader would have to encode and hash the transaction to get it.
        var slots = command.Identity.IsPerSlot ? SlotsOf(command.Identity, command.Transaction) : SlotSet.All;
        var lookup = Recall(command.Identity, content: null, slots);
        return lookup.Admission == Admission.Answered ? Recall(command.Identity, command.Content, slots) : lookup;
    }

    /// <summary>Looks up a request without changing anything.</summary>
    /// <param name="identity">The identity of the request.</param>
    /// <param name="content">The fingerprint of the request; null to accept any content.</param>
    /// <param name="slots">The slots of the request, which matter only for an idempotency key.</param>
    public DeduplicationLookup Recall(RequestIdentity identity, Fingerprint? content, SlotSet slots) => identity.Id.Form == RequestIdForm.Session
        ? sessions.Recall(identity, content, journal.Time, records.Own.Restore.Began, settings.Policy.CountFactor)
        : keys.Recall(identity.Id.Key!, content, settings.Policy.CountFactor, settings.RemembersSlots ? slots : default);

    /// <summary>Returns the result for a request that is not new.</summary>
    public WriteResult Answer(DeduplicationLookup lookup) => lookup.Admission switch
    {
        Admission.Answered => lookup.Answer!,
        Admission.Expired => new WriteResult(WriteStatus.RequestExpired, journal.Revision),
        Admission.Mismatch => new WriteResult(WriteStatus.IdempotencyMismatch, journal.Revision),
        _ => new WriteResult(WriteStatus.Throttled, journal.Revision),
    };

    /// <summary>Stores the result of a new request, unless it has no request id.</summary>
    public void Remember(RequestIdentity identity, Fingerprint content, WriteResult answer, SlotSet slots)
    {
        if (identity.Id.Form == RequestIdForm.Session)
        {
            sessions.Remember(identity, content, answer, journal.Time, slots);
        }
        else if (identity.Id.Form == RequestIdForm.Opaque)
        {
            keys.Remember(identity.Id.Key!, content, answer, journal.Time, slots);
        }
    }

    /// <summary>Opens the session of a request that a later command will decide, if the request has one.</summary>
    public void Open(RequestIdentity identity, SlotSet slots)
    {
        if (identity.Id.Form == RequestIdForm.Session)
        {
            sessions.Open(identity, journal.Time, slots);
        }
    }

    /// <summary>Whether the sender may still ask for the result of a request.</summary>
    public bool Awaits(RequestId id) => id.Form != RequestIdForm.Session || sessions.Awaits(id);

    /// <summary>Whether an unknown request with an idempotency key may have been decided and then evicted.</summary>
    /// <param name="id">The request id.</param>
    /// <param name="firstSent">The time of the first attempt. Without it, the request could be of any age (invariant "unknown is not failed").</param>
    public bool MayHaveForgotten(RequestId id, WallTime? firstSent) => id.Form == RequestIdForm.Opaque && keys.MayHaveForgotten(firstSent ?? WallTime.Zero);

    /// <summary>Whether an unknown idempotency key that was made at a time may have been used already, here or in the store that a backup came from.</summary>
    public bool IsTooOld(WallTime made, WallTime now) => now - made > settings.Limits.KeyRetention || made < records.Own.Restore.Began;

    /// <summary>Sets the number of places that each table keeps free for pending results.</summary>
    public void Reserve(int sessionResults, int keyResults) => (sessions.Reserved, keys.Reserved) = (sessionResults, keyResults);

    /// <summary>Ends idle sessions and evicts old idempotency keys, up to the limits for one command.</summary>
    public void ForgetOld()
    {
        sessions.EndIdle(journal.Time);
        keys.ForgetOld(journal.Time, settings.RemembersSlots ? SlotForgetFactor : 1);
    }
}
