using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine.Changes;

namespace OrleansStore.Buckets.StateMachine.Deduplication;

/// <summary>Remembers the results of decided requests, in the table of sessions or of idempotency keys, according to the form of the request id.</summary>
internal sealed class Deduplicator(BucketSettings settings, ChangeJournal journal, RecordTable records, SessionTable sessions, KeyTable keys)
{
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
        var lookup = Recall(command.Identity, content: null);
        return lookup.Admission == Admission.Answered ? Recall(command.Identity, command.Content) : lookup;
    }

    /// <summary>Looks up a request without changing anything.</summary>
    /// <param name="identity">The identity of the request.</param>
    /// <param name="content">The fingerprint of the request; null to accept any content.</param>
    public DeduplicationLookup Recall(RequestIdentity identity, Fingerprint? content) => identity.Id.Form == RequestIdForm.Session
        ? sessions.Recall(identity, content, journal.Time, records.Own.Restore.Began, settings.Policy.CountFactor)
        : keys.Recall(identity.Id.Key!, content, settings.Policy.CountFactor);

    /// <summary>Returns the result for a request that is not new.</summary>
    public WriteResult Answer(DeduplicationLookup lookup) => lookup.Admission switch
    {
        Admission.Answered => lookup.Answer!,
        Admission.Expired => new WriteResult(WriteStatus.RequestExpired, journal.Revision),
        Admission.Mismatch => new WriteResult(WriteStatus.IdempotencyMismatch, journal.Revision),
        _ => new WriteResult(WriteStatus.Throttled, journal.Revision),
    };

    /// <summary>Stores the result of a new request, unless it has no request id.</summary>
    public void Remember(RequestIdentity identity, Fingerprint content, WriteResult answer)
    {
        if (identity.Id.Form == RequestIdForm.Session)
        {
            sessions.Remember(identity, content, answer, journal.Time);
        }
        else if (identity.Id.Form == RequestIdForm.Opaque)
        {
            keys.Remember(identity.Id.Key!, content, answer, journal.Time);
        }
    }

    /// <summary>Opens the session of a request that a later command will decide, if the request has one.</summary>
    public void Open(RequestIdentity identity)
    {
        if (identity.Id.Form == RequestIdForm.Session)
        {
            sessions.Open(identity, journal.Time);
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

    /// <summary>Sets the number of slots that each table keeps free for pending results.</summary>
    public void Reserve(int sessionResults, int keyResults) => (sessions.Reserved, keys.Reserved) = (sessionResults, keyResults);

    /// <summary>Ends idle sessions and evicts old idempotency keys, up to the limits for one command.</summary>
    public void ForgetOld()
    {
        sessions.EndIdle(journal.Time);
        keys.ForgetOld(journal.Time);
    }
}
