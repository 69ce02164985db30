using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Parts;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Claims;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Routing.Sessions;

namespace OrleansStore.Service.Routing.Transactions;

/// <summary>Starts the transactions over several buckets that enter through one keyspace. Safe for concurrent use.</summary>
/// <remarks>If this process abandons a transaction, the leaders of its buckets commit or abort it themselves.</remarks>
internal sealed class TransactionCoordinator(
    RouterEnvironment environment, ParticipantCaller participants, DecisionSender decisions, FormerResults formerResults)
{
    /// <summary>Performs a transaction. The token prevents further attempts, but does not end the current one.</summary>
    /// <returns>The id by which the caller can query the outcome, and the result.</returns>
    public async ValueTask<(RequestId Id, WriteResult Result)> TransactAsync(
        SplitTransaction split, RequestIdentity callersId, RequestContext context, RequestClock clock, CancellationToken cancellationToken)
    {
        // A caller may later query the outcome of its own id, so such a transaction must go through the logs. Only votes can choose a branch, and
        // only locks can keep the records of indexes unchanged, because those have no history.
        if (split.Whole is { IsReadOnly: true, HasOtherwise: false, ComparesIndexes: false, Intent: null } && callersId.Id.Form != RequestIdForm.Opaque
            && await ReadAsync(split, context, clock) is { } read)
        {
            return (callersId.Id, read);
        }

        while (true)
        {
            // Use an idempotency key, because a session belongs to a single bucket.
            var identity = callersId.Id == RequestId.None
                ? RouterEnvironment.LimitToSlots(new(environment.CreateRequestKey()), split.Grows)
                : callersId;
            var result = await RunAsync(split, RequestScope.Of(context.Principal).Apply(identity), context, clock, cancellationToken);
            if (callersId.Id != RequestId.None || !split.Whole.IsReadOnly || !result.Steps.Any(static step => step.IsCompacted))
            {
                return (identity.Id, result);
            }

            // A response was lost, and the bucket has since compacted the records that were read. A read-only transaction can safely run again.
        }
    }

    /// <summary>Runs the attempts under one id, and plans again whenever a participant has split.</summary>
    private async ValueTask<WriteResult> RunAsync(
        SplitTransaction split, RequestIdentity identity, RequestContext context, RequestClock clock, CancellationToken cancellationToken)
    {
        await Task.WhenAll(split.Whole.UsesLeases ? split.Shares.Select(share => participants.AnticipateLeasesAsync(share, context, clock)) : []);
        for (WriteResult? unknown = null; ; split = split.PlanAgain())
        {
            using var held = new HeldResults(environment.TransactionMemory);
            var port = new Port(environment, participants, decisions, held, context, clock);
            var result = await new TransactionRun(split, identity, port) { OmitsRevision = context.OmitsRevision }.RunAsync(cancellationToken);
            if (result.Status == WriteStatus.IdempotencyMismatch && split.Shares.Any(static share => share.Map.RangeOf(share.Bucket).Splits > 0))
            {
                return await formerResults.FindAsync(split, identity, context, clock) ?? unknown ?? result;
            }

            if (!port.HasSplit || result.Status is not (WriteStatus.Unavailable or WriteStatus.Throttled or WriteStatus.OutcomeUnknown))
            {
                // Only a result that the buckets remember also holds for an attempt of an earlier plan.
                var bindsAll = result.Status is WriteStatus.Applied or WriteStatus.NotFound or WriteStatus.PreconditionFailed or WriteStatus.LockLost
                    or WriteStatus.OutOfRange or WriteStatus.NotANumber or WriteStatus.DuplicateValue or WriteStatus.InvalidDocument;
                return bindsAll ? result : unknown ?? result;
            }

            unknown = result.Status == WriteStatus.OutcomeUnknown ? result : unknown;
        }
    }

    private async ValueTask<WriteResult?> ReadAsync(SplitTransaction split, RequestContext context, RequestClock clock)
    {
        using var held = new HeldResults(environment.TransactionMemory);
        try
        {
            return await new InstantRead(split, QueryAsync).RunAsync(await Task.WhenAll(split.Shares.Select(ReadNearbyAsync)));
        }
        catch (BucketSplitException)
        {
            return await ReadAsync(split.PlanAgain(), context, clock);
        }

        async Task<WriteResult?> ReadNearbyAsync(TransactionShare share) =>
            await participants.ReadNearbyAsync(share, context, clock) is { } answer && held.TryHold(share.Bucket, answer) ? answer : null;

        async ValueTask<WriteResult> QueryAsync(TransactionShare share, Revision? since) =>
            await participants.QueryAsync(share, since, context, clock) is var answer && held.TryHold(share.Bucket, answer) ? answer
            : environment.ThrottledWrite();
    }

    private sealed class Port(
        RouterEnvironment environment, ParticipantCaller participants, DecisionSender decisions, HeldResults held, RequestContext context, RequestClock clock)
        : ITransactionPort
    {
        private readonly ulong _age = environment.Ages.Create(environment.Wall, environment.Random);

        /// <summary>Whether a participant has refused its share as outdated.</summary>
        public bool HasSplit { get; private set; }

        public WriteResult Throttled => environment.ThrottledWrite();

        public UInt128 CreateAttempt() => new(_age, environment.Random.NextUInt64());

        public WallTime TimeOf(BucketId bucket) => participants.TimeOf(bucket);

        public void LearnTime(BucketId bucket, WallTime time) => participants.LearnTime(bucket, time);

        public bool IsInReach(BucketId bucket) => participants.IsInReach(bucket);

        public async ValueTask<Vote> AskAsync(TransactionShare share, BucketCommand command, bool waits)
        {
            var tracker = participants.Track(command, waits);
            try
            {
                var vote = await participants.AskAsync(share, tracker, context, clock);
                if (vote is { Status: VoteStatus.Yes } or { Result.Status: WriteStatus.RequestExpired } && vote.Time > WallTime.Zero)
                {
                    environment.Ages.Observe(vote.Time - environment.Wall);
                }

                // A vote is final, so a lack of memory truncates the results instead of refusing the transaction.
                return held.TryHold(share.Bucket, vote.Result) ? vote : vote.WithoutRecords();
            }
            catch (BucketSplitException)
            {
                HasSplit = true;
                return tracker.GiveUp();
            }
        }

        // Not awaited: the task has its own timeout, and a participant that misses the decision asks for it.
        public void SendDecision(SplitTransaction split, PartId[] ids, PartVerdict verdict) =>
            _ = decisions.SendAsync([.. split.Shares.Select((share, i) => (share.Bucket, ids[i]))], verdict);

        public ValueTask<WriteResult?> OpenLeasesAsync(TransactionShare share) => participants.OpenLeasesAsync(share, context, clock);

        public Task<WriteResult?> AcquireClaimsAsync(ClaimRun claims, BucketId bucket, NeededClaims needed, Predicate<StoreKey> isWritten) =>
            participants.StepsFor(bucket, context, clock) is { } steps
                ? claims.TryAcquireAsync(steps, needed, isWritten)
                : Task.FromResult<WriteResult?>(new WriteResult(WriteStatus.Unavailable, Revision.None));

        public async ValueTask<bool> PauseAsync(int attempt)
        {
            // A random backoff lets conflicting transactions finish before this one retries. Every attempt writes to the logs of all its buckets, so
            // the backoff grows further if the conflicts go on.
            var longest = environment.Options.FirstRetryDelay * Math.Min(1 << Math.Min(attempt, 5), 20) * Math.Clamp(attempt - 6, 1, 10);
            var pause = longest * ((1 + environment.Random.Next(1024)) / 1024.0);
            if (HasSplit || pause >= clock.LastAttempt - environment.Now)
            {
                return false;
            }

            try
            {
                await Task.Delay(pause, environment.Time, clock.Token);
                return true;
            }
            catch (OperationCanceledException) when (clock.Token.IsCancellationRequested)
            {
                return false;
            }
        }
    }
}
