using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Routing.Jobs;

namespace OrleansStore.Service.Requests.Jobs;

/// <summary>Renews, completes, fails or releases the attempt that a receipt names. Only one end of an attempt can commit, as each deletes its key.</summary>
internal sealed class AttemptRequest(QueueCall call, RequestIdentity identity) : QueueRequest(call, call.Action == QueueAction.Renew ? default : identity)
{
    protected override async Task<object> RunAsync(QueueSteps steps, CancellationToken cancellationToken)
    {
        var (key, time) = Call.Body is FailBody failure ? (failure.Key, failure.Now) : (((ReceiptBody)Call.Body).Key, ((ReceiptBody)Call.Body).Now);
        if (!QueueKeys.IsIn(Keys.Running, key))
        {
            throw Invalid("The key is not a receipt of this queue. Send the key that its claim has returned.");
        }

        // If an earlier attempt of the request has moved the job, its state is no longer known.
        var (answer, isFirst) = (new AttemptAnswer(Call.Action == QueueAction.Complete ? "completed" : "ended"), true);
        var isChanged = await ChangeOnceAsync(steps, key, async () =>
        {
            if (Call.Action == QueueAction.Complete)
            {
                (var completion, isFirst) = (isFirst ? Transaction.Of(Operation.Delete(key), Guard.Exists(key)) : null, false);
                return completion;
            }

            if (await steps.ReadAsync(key) is not { } record || new StoredJob(record) is not { Job: not null } job)
            {
                return null;
            }

            (var change, answer) = Plan(steps, job, time ?? Router.Wall);
            return change;
        });
        return isChanged ? answer : throw Lost("It has ended, or its job was cancelled or given to another worker.");
    }

    private static StoreException Lost(string reason) => new(ErrorCode.LockLost, $"The attempt is over. {reason} Nothing changed.");

    private (Transaction Change, AttemptAnswer Answer) Plan(QueueSteps steps, StoredJob from, WallTime now)
    {
        var (job, terms) = (from.Job!, from.TermsOr(Keys, ClaimTerms.Default));
        if (Call.Action == QueueAction.Renew)
        {
            terms = terms.EndsAt <= now ? throw Lost("It has reached its time limit.") : terms.RenewedAt(now);
            var put = (job with { Claim = terms }).PutAt(from.Key);
            return (new([JobChanges.Unchanged(from.Key, from.Record)], [put], StoreLimits.MaxValueBytes), new("running", terms.Deadline));
        }

        var move = Call.Body is FailBody failure
            ? steps.Fail(from, job.WithError(failure.Error), failure.Permanent ? terms with { MaxAttempts = 0 } : terms, now)
            : steps.MoveTo(from, Keys.Waiting, now, job with { Attempts = Math.Max(0, from.Attempts - 1), Claim = null });
        var next = move.Put!.Key;
        return (JobMove.Join([move]), QueueKeys.IsIn(Keys.Dead, next) ? new("dead") : new("waiting", QueueKeys.TimeOf(Keys.Waiting, next)));
    }
}
