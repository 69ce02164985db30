using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Restores;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Buckets.StateMachine.Deduplication;
using OrleansStore.Buckets.StateMachine.Prepared;
using OrleansStore.Buckets.StateMachine.Transactions;

namespace OrleansStore.Buckets.StateMachine.Requests;

/// <summary>Decides each write and outcome query once, however many attempts arrive (invariants "exactly once" and "unknown is not failed").</summary>
internal sealed class RequestDecider(
    ChangeJournal journal, Deduplicator requests, PartTable parts, PreparedLocks locks, TransactionRunner transactions, BackupLoader loader,
    StepEffects effects)
{
    /// <summary>Returns the answer to a request if no command in flight can change it, and otherwise null. Changes nothing.</summary>
    public WriteResult? FindAnswer(TransactionCommand command)
    {
        // The lookup uses the applied time, not the command's stamp. A session that is too old now stays too old, but one that would be too old at the stamp
        // may still be opened by an earlier command in flight.
        var lookup = requests.Recall(command);
        return lookup.Admission switch
        {
            // A session from the future is refused now, but perhaps no longer when the command is applied.
            Admission.Expired when command.Identity.Id.Session.Created > journal.Time => null,
            Admission.New or Admission.Throttled => null,
            _ => transactions.ReadAgain(command.Transaction, requests.Answer(lookup)),
        };
    }

    /// <summary>Runs a transaction and remembers its result, unless an earlier attempt was decided or the transaction must wait.</summary>
    public ApplyResult Decide(TransactionCommand command)
    {
        requests.Touch(command.Identity);
        var lookup = requests.Recall(command);
        if (lookup.Admission != Admission.New)
        {
            return new ApplyResult(transactions.ReadAgain(command.Transaction, requests.Answer(lookup)), null, IsRepeat: lookup.Answer is not null, default);
        }

        if (locks.IsBlocked(command.Transaction) || parts.IsPending(command.Identity.Id))
        {
            return new ApplyResult(new WriteResult(WriteStatus.Throttled, journal.Revision), null, IsRepeat: false, default) { IsBlocked = true };
        }

        if (loader.IsClosedFor(command.Transaction))
        {
            return new ApplyResult(new WriteResult(WriteStatus.Unavailable, journal.Revision), null, IsRepeat: false, default);
        }

        if (effects.ConflictsWithRules(command.Transaction))
        {
            return new ApplyResult(new WriteResult(WriteStatus.Throttled, journal.Revision), null, IsRepeat: false, default);
        }

        var answer = loader.IsStep(command.Transaction) ? loader.Run(RestoreStep.Of(command.Transaction)) : transactions.Run(command.Transaction);

        // Rejections are remembered too, because a later attempt could find its guards true. An unknown lease and missing claims are the exceptions, because
        // the router provides them and retries.
        if (command.Identity.Id.Form != RequestIdForm.None && answer.Status is not (WriteStatus.LeaseEnded or WriteStatus.ClaimsNeeded)
            && command.Transaction.ToRemembered(answer) is { } remembered)
        {
            answer = remembered;
            requests.Remember(command.Identity, command.Content, answer, requests.SlotsOf(command.Identity, command.Transaction));
        }

        return new ApplyResult(answer, null, IsRepeat: false, default);
    }

    /// <summary>Answers an outcome query. If the request is unknown, it is recorded as never applied, so that later attempts are refused.</summary>
    public ApplyResult Settle(SettleOutcomeCommand command) => parts.IsPending(command.RequestId)
        ? new ApplyResult(null, new OutcomeResult(OutcomeStatus.Throttled), IsRepeat: false, default) { IsBlocked = true }
        : new ApplyResult(null, DecideOutcome(command), IsRepeat: false, default);

    private OutcomeResult DecideOutcome(SettleOutcomeCommand command)
    {
        var identity = new RequestIdentity(command.RequestId);
        requests.Touch(identity);
        var lookup = requests.Recall(identity, content: null, requests.SlotsOf(command));
        if (lookup.Admission == Admission.Throttled)
        {
            return new OutcomeResult(OutcomeStatus.Throttled);
        }

        if (lookup.Admission != Admission.New)
        {
            return Outcome(lookup.Answer);
        }

        if (requests.MayHaveForgotten(command.RequestId, command.FirstSent))
        {
            return new OutcomeResult(OutcomeStatus.Expired);
        }

        requests.Remember(identity, default, new WriteResult(WriteStatus.NeverApplied, journal.Revision), requests.SlotsOf(command));
        return new OutcomeResult(OutcomeStatus.NeverApplied);
    }

    private static OutcomeResult Outcome(WriteResult? answer) => answer?.Status switch
    {
        null => new OutcomeResult(OutcomeStatus.Expired),
        WriteStatus.Applied => new OutcomeResult(OutcomeStatus.Applied, answer),
        WriteStatus.NeverApplied => new OutcomeResult(OutcomeStatus.NeverApplied),
        _ => new OutcomeResult(OutcomeStatus.Rejected, answer),
    };
}
