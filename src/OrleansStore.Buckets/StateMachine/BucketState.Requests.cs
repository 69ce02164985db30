using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Restores;

namespace OrleansStore.Buckets.StateMachine;

/// <content>
/// Request deduplication: each request is decided once, however many attempts arrive (invariants "exactly once" and "unknown is not failed").
/// </content>
public sealed partial class BucketState
{
    /// <summary>Looks up a request before it is proposed. Does not change the state.</summary>
    /// <param name="command">The command that would be proposed.</param>
    /// <returns>
    /// The original result, <see cref="WriteStatus.RequestExpired"/> or <see cref="WriteStatus.IdempotencyMismatch"/>, if no command still in flight can change
    /// that answer. Null if the request must be proposed.
    /// </returns>
    /// <remarks>The lookup uses only committed commands, so any replica may answer from it.</remarks>
    public WriteResult? FindAnswer(TransactionCommand command)
    {
        ArgumentNullException.ThrowIfNull(command);

        // Use the applied time, not the command's stamp. A session that is too old now stays too old, but one that would be too old at the stamp may still be
        // opened by an earlier command in flight.
        var lookup = Recall(command, AppliedTime);
        return lookup.Admission switch
        {
            // A session from the future is refused now, but perhaps no longer when the command is applied.
            Admission.Expired when command.Identity.Id.Session.Created > AppliedTime => null,
            Admission.New or Admission.Throttled => null,
            _ => ReadAgain(command.Transaction, Answer(lookup)),
        };
    }

    /// <summary>Whether an unknown idempotency key that was made at a time may have been used already, here or in the store that a backup came from.</summary>
    internal bool IsTooOld(WallTime made, WallTime now) => now - made > Limits.KeyRetention || made < LastRestore.Began;

    private ApplyResult Decide(TransactionCommand command)
    {
        if (command.Identity.Id.Form == RequestIdForm.Session)
        {
            _sessions.Touch(command.Identity, AppliedTime);
        }

        var lookup = Recall(command, AppliedTime);
        if (lookup.Admission != Admission.New)
        {
            return new ApplyResult(ReadAgain(command.Transaction, Answer(lookup)), null, IsRepeat: lookup.Answer is not null, default);
        }

        if (IsBlocked(command.Transaction) || IsPending(command.Identity.Id))
        {
            return new ApplyResult(new WriteResult(WriteStatus.Throttled, Revision), null, IsRepeat: false, default) { IsBlocked = true };
        }

        if (IsClosedFor(command.Transaction))
        {
            return new ApplyResult(new WriteResult(WriteStatus.Unavailable, Revision), null, IsRepeat: false, default);
        }

        var answer = FeatureLevel >= FeatureLevels.Restore && RestoreStep.IsStep(command.Transaction)
            ? RunRestoreStep(RestoreStep.Of(command.Transaction))
            : Run(command.Transaction);

        // Rejections are remembered too, because a later attempt could find its guards true. An unknown lease is the exception, because the router registers it
        // and retries.
        if (answer.Status != WriteStatus.LeaseEnded)
        {
            Remember(command.Identity, command.Content, answer);
        }

        return new ApplyResult(answer, null, IsRepeat: false, default);
    }

    private OutcomeResult Settle(SettleOutcomeCommand command)
    {
        var identity = new RequestIdentity(command.RequestId);
        if (command.RequestId.Form == RequestIdForm.Session)
        {
            _sessions.Touch(identity, AppliedTime);
        }

        var lookup = Recall(identity, content: null, AppliedTime);
        if (lookup.Admission == Admission.Throttled)
        {
            return new OutcomeResult(OutcomeStatus.Throttled);
        }

        if (lookup.Admission != Admission.New)
        {
            return Outcome(lookup.Answer);
        }

        // Without a send time the request could be of any age, so assume that it may have been forgotten (invariant "unknown is not failed").
        if (command.RequestId.Form == RequestIdForm.Opaque && _keys.MayHaveForgotten(command.FirstSent ?? WallTime.Zero))
        {
            return new OutcomeResult(OutcomeStatus.Expired);
        }

        Remember(identity, default, new WriteResult(WriteStatus.NeverApplied, Revision));
        return new OutcomeResult(OutcomeStatus.NeverApplied);
    }

    private static OutcomeResult Outcome(WriteResult? answer) => answer?.Status switch
    {
        null => new OutcomeResult(OutcomeStatus.Expired),
        WriteStatus.Applied => new OutcomeResult(OutcomeStatus.Applied, answer),
        WriteStatus.NeverApplied => new OutcomeResult(OutcomeStatus.NeverApplied),
        _ => new OutcomeResult(OutcomeStatus.Rejected, answer),
    };

    private DeduplicationLookup Recall(TransactionCommand command, WallTime now) =>
        command.Identity.Id.Form == RequestIdForm.None
            ? new DeduplicationLookup(Admission.New)
            : Recall(command.Identity, command.Content, now);

    private DeduplicationLookup Recall(RequestIdentity identity, Fingerprint? content, WallTime now) =>
        identity.Id.Form == RequestIdForm.Session
            ? _sessions.Recall(identity, content, now, LastRestore.Began)
            : _keys.Recall(identity.Id.Key!, content);

    private void Remember(RequestIdentity identity, Fingerprint content, WriteResult answer)
    {
        if (identity.Id.Form == RequestIdForm.Session)
        {
            _sessions.Remember(identity, content, answer, AppliedTime);
        }
        else if (identity.Id.Form == RequestIdForm.Opaque)
        {
            _keys.Remember(identity.Id.Key!, content, answer, AppliedTime);
        }
    }

    private WriteResult Answer(DeduplicationLookup lookup) => lookup.Admission switch
    {
        Admission.Answered => lookup.Answer!,
        Admission.Expired => new WriteResult(WriteStatus.RequestExpired, Revision),
        Admission.Mismatch => new WriteResult(WriteStatus.IdempotencyMismatch, Revision),
        _ => new WriteResult(WriteStatus.Throttled, Revision),
    };
}
