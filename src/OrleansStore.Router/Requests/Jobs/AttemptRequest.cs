using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Routing.Jobs;

namespace OrleansStore.Service.Requests.Jobs;

/// <summary>Renews, completes, fails or releases the attempt that a receipt names. Only one end of an attempt can commit, as each deletes its key.</summary>
internal sealed class AttemptRequest(QueueCall call, RequestIdentity identity) : QueueRequest(call, identity)
{
    private static readonly AttemptAnswer Completed = new("completed");

    protected override async Task<object> RunAsync(QueueSteps steps, CancellationToken cancellationToken)
    {
        var key = Call.Body is FailBody failure ? failure.Key : ((ReceiptBody)Call.Body).Key;
        if (!QueueKeys.IsIn(Keys.Running, key))
        {
            throw Invalid("The key is not a receipt of this queue. Send the key that its claim has returned.");
        }

        return await DecideAsync(steps, key, PlanAsync, () => (key, Call.Action == QueueAction.Complete ? Completed : new AttemptAnswer("ended")))
            ?? throw Lost("It has ended, or its job was cancelled or given to another worker.");

        async Task<Decision<AttemptAnswer>> PlanAsync(int round)
        {
            // A completion usually finds its job, so it tries without a read first.
            var isCompletion = Call.Action == QueueAction.Complete;
            var record = isCompletion && round == 0 ? null : await steps.ReadAsync(key);
            if (isCompletion && (round == 0 || record is not null))
            {
                return new(Completed, Transaction.Of(Operation.Delete(key), Guard.Exists(key)));
            }

            if (record is null || new StoredJob(record) is not { Job: not null } job)
            {
                return new(Answer: null, record is null ? null : new Transaction([Guard.Exists(key)], []), WriteStatus.LockLost);
            }

            return Plan(steps, job, await steps.ReadClockAsync());
        }
    }

    private static StoreException Lost(string reason) => new(ErrorCode.LockLost, $"The attempt is over. {reason} Nothing changed.");

    private Decision<AttemptAnswer> Plan(QueueSteps steps, StoredJob from, WallTime now)
    {
        var (job, terms) = (from.Job!, from.TermsOr(Keys, ClaimTerms.Default));
        if (Call.Action == QueueAction.Renew)
        {
            terms = terms.EndsAt <= now ? throw Lost("It has reached its time limit.") : terms.RenewedAt(now);
            var put = (job with { Claim = terms }).PutAt(from.Key);
            return new(new("running", terms.Deadline), new([JobChanges.Unchanged(from.Key, from.Record)], [put], StoreLimits.MaxValueBytes));
        }

        var move = Call.Body is FailBody failure
            ? steps.Fail(from, job.WithError(failure.Error), failure.Permanent ? terms with { MaxAttempts = 0 } : terms, now)
            : steps.MoveTo(from, Keys.Waiting, now, job with { Attempts = Math.Max(0, from.Attempts - 1), Claim = null });
        var next = move.Put!.Key;
        return new(QueueKeys.IsIn(Keys.Dead, next) ? new("dead") : new("waiting", QueueKeys.TimeOf(Keys.Waiting, next)), JobMove.Join([move]));
    }
}
