using System.Numerics;
using OrleansStore.Buckets.Files;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Placement;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Routing.Sessions;
using OrleansStore.Service.Routing.Transactions;

namespace OrleansStore.Service.Routing.Deletions;

/// <summary>Deletes or counts the records of one keyspace by key prefix. Safe for concurrent use.</summary>
internal sealed class PrefixDeleter(
    RouterEnvironment environment, KeyspaceRoutes routes, IKeyspaceLookup keyspaces, LockLocator locks, TransactionCoordinator transactions)
{
    private bool IsDistant => routes.Map.Topology.Silos.Any(silo => environment.Client.IsDistant(silo.Id));

    // Without a distance, a wider group would only delay other callers.
    private int GroupSize => IsDistant ? DeletionPosition.WideGroup : DeletionPosition.NarrowGroup;

    /// <summary>Works for at most half of the timeout. The result has a cursor if records are left.</summary>
    public async ValueTask<PrefixDeletionResult> DeleteAsync(PrefixDeletion request, RequestContext context, CancellationToken cancellationToken)
    {
        using var clock = environment.StartClock(context, cancellationToken);
        var deletion = new PendingDeletion(request, context, clock);
        return request.IsDryRun ? await CountAsync(deletion) : await RunAsync(deletion, clock.Started + (context.Timeout / 2), cancellationToken);
    }

    private async ValueTask<PrefixDeletionResult> RunAsync(PendingDeletion deletion, MonotonicTime end, CancellationToken cancellationToken)
    {
        var (request, buckets) = (deletion.Request, deletion.IsInOneBucket ? 1 : routes.Map.FoundingCount.Value);
        DeletionPosition position;
        var expectedByCommand = default(long?);
        if (request.From is { } token)
        {
            position = DeletionPosition.Decode(token, request, buckets, out var madeAt, out var doublings);
            if (doublings > DoublingsOf(deletion))
            {
                await keyspaces.CatchUpWithTopologyAsync(cancellationToken);
            }

            if (doublings > DoublingsOf(deletion))
            {
                throw new StoreException(ErrorCode.BadRequest, "The cursor belongs to a deletion in another keyspace.");
            }

            if (IsForgotten(madeAt))
            {
                return new PrefixDeletionResult(WriteStatus.RequestExpired, 0);
            }
        }
        else if (TimeBasedKey.MadeAt(request.Id) is { } made && IsForgotten(made))
        {
            return new PrefixDeletionResult(WriteStatus.RequestExpired, 0);
        }
        else
        {
            position = DeletionPosition.Begin(request.Id ?? environment.CreateRequestKey().Key!, buckets, GroupSize);
            if (request.Expected is { } expected && (deletion.IsInOneBucket || routes.Map.HasOneOrder) && expected <= StoreLimits.MaxRangeRecords)
            {
                // One command can delete all records, so it checks the expected count itself.
                expectedByCommand = expected;
            }
            else if (request.Expected is not null && await CompareCountAsync(deletion, position.Run) is { Status: not WriteStatus.Applied } refusal)
            {
                return refusal;
            }
        }

        var run = new DeletionRun(
            request, () => buckets << DoublingsOf(deletion), () => environment.Now < end,
            (index, command, id) => FollowAsync(deletion, index, (map, bucket) => RemoveAsync(deletion, map, bucket, command, id, cancellationToken)));
        var (result, next) = await run.RunAsync(position, expectedByCommand, GroupSize);
        return result.Status == WriteStatus.PreconditionFailed ? CountDiffers(await CountAsync(deletion))
            : next is null ? result
            : result with { Next = next.Encode(request, environment.Wall, DoublingsOf(deletion)) };
    }

    private int DoublingsOf(PendingDeletion deletion) =>
        !deletion.IsInOneBucket && routes.Map.Topology.SplitPlanOf(routes.Map.Keyspace) is var plan ? plan.Done + (plan.IsOpen ? 1 : 0) : 0;

    /// <summary>Performs a command in one bucket of the prefix, and repeats it after a split. It skips a child that does not exist yet.</summary>
    private async ValueTask<WriteResult> FollowAsync(PendingDeletion deletion, int index, Func<PlacementMap, BucketId, ValueTask<WriteResult>> performAsync)
    {
        var map = routes.Map;
        var bucket = deletion.IsInOneBucket ? deletion.OnlyBucketIn(map) : new BucketId((uint)index) { Keyspace = map.Keyspace };
        var parent = bucket with { Number = bucket.Number % (uint)map.BucketCount.Value };
        try
        {
            if (map.RangeOf(parent).Splits == map.RangeOf(bucket).Splits)
            {
                return await performAsync(map, bucket);
            }

            // The parent is done. If it answers under this map, it has also deleted the records of its future child.
            var probe = new ReadTracker(BucketSurvey.Key, ReadConsistency.Linearizable, environment.Options);
            var read = await environment.Caller.CallAsync(routes.ToLeader(map, parent), probe, deletion.Context, deletion.Clock);
            return new WriteResult(read.Status == ReadStatus.Found ? WriteStatus.Applied : WriteStatus.Unavailable, Revision.None);
        }
        catch (BucketSplitException)
        {
            // A refusal says nothing about the attempts before the split.
            var result = await FollowAsync(deletion, index, performAsync);
            return result.Status is WriteStatus.Unavailable or WriteStatus.Throttled ? result with { Status = WriteStatus.OutcomeUnknown } : result;
        }
    }

    /// <summary>Performs a command in a bucket that may have inherited its result. The ancestor that has performed it counts the records.</summary>
    /// <remarks>A child uses the same ids, so that it deletes nothing if its parent had finished. A guard that always holds tells the commands apart.</remarks>
    private async ValueTask<WriteResult> RemoveOrInheritAsync(PendingDeletion deletion, PlacementMap map, BucketId bucket, Transaction command, RequestId id)
    {
        for (var author = bucket.Number; ; author = ParentOf(author))
        {
            var isChild = !deletion.IsInOneBucket && author >= map.FoundingCount.Value;
            var mark = Guard.Compare(command.Operations[0].Key, CompareField.Version, CompareOperator.Less, ulong.MaxValue - author);
            var result = await WriteAsync(deletion, map, bucket, isChild ? new Transaction(command.Guards.Add(mark), command.Operations) : command, id);
            if (!isChild || result.Status != WriteStatus.IdempotencyMismatch)
            {
                return author != bucket.Number && result.Steps is [var step] ? result with { Steps = [new StepResult { HasMore = step.HasMore }] } : result;
            }
        }
    }

    /// <summary>Removes records of one bucket. If a lock that protects the deletion is in another bucket, it uses a transaction over both.</summary>
    private async ValueTask<WriteResult> RemoveAsync(
        PendingDeletion deletion, PlacementMap map, BucketId bucket, Transaction command, RequestId id, CancellationToken cancellationToken)
    {
        var (context, clock) = (deletion.Context, deletion.Clock);
        command = await locks.LocateLocksAsync(command, cancellationToken);
        if (!command.NamesKeyspaces && deletion.Request.Locks.All(held => map.BucketOf(held.Name.Namespace, held.Name.Bytes.Span) == bucket))
        {
            return await RemoveOrInheritAsync(deletion, map, bucket, command, id);
        }

        if (map.RangeOf(bucket).Splits > 0 && await FindInheritedAsync(deletion, map, bucket, command, id) is { } inherited)
        {
            return inherited;
        }

        id = FencedDeletion.IdOf(id, deletion.IsInOneBucket ? bucket.Number % (uint)map.FoundingCount.Value : bucket.Number);
        var fenced = new FencedDeletion(
            page => environment.Caller.CallAsync(routes.ToLeader(map, bucket), new PageTracker(page, environment.Options), context, clock),
            async batch => batch.IsReadOnly
                ? await WriteAsync(deletion, map, bucket, batch, id)
                : (await transactions.TransactAsync(SplitTransaction.Create(MapOf, batch), new RequestIdentity(id), context, clock, cancellationToken)).Result,
            () => SettleAsync(deletion, map, bucket, id))
        {
            Stays = deletion.Request.Namespace == NamespaceId.Files ? record => MarkerRule.Stays(record, routes.Rules.Versions) : null,
            LimitsDocuments = environment.Client.FeatureFloor >= FeatureLevels.BoundedWork,
        };
        return await fenced.RunAsync(command);

        // A batch must stay in one bucket, whose remembered result says whether more records follow.
        PlacementMap MapOf(string? keyspace) => keyspace is null
            ? routes.Map is var present && present.RangeOf(bucket) == map.RangeOf(bucket) ? present : throw new BucketSplitException(bucket)
            : keyspaces.FindRoutes(keyspace)?.Map ?? throw new StoreException(ErrorCode.LockLost, $"The lock was deleted with its keyspace '{keyspace}'.");
    }

    /// <summary>Returns the result of a command under a lock that was performed before a split under another id; null if there is none.</summary>
    private async ValueTask<WriteResult?> FindInheritedAsync(PendingDeletion deletion, PlacementMap map, BucketId bucket, Transaction command, RequestId id)
    {
        List<RequestId> ids = [id];
        for (var ancestor = bucket.Number; !deletion.IsInOneBucket && ancestor >= map.FoundingCount.Value;)
        {
            ids.Add(FencedDeletion.IdOf(id, ancestor = ParentOf(ancestor)));
        }

        // The first id was used if the lock shared the bucket at that time.
        var outcomes = await Task.WhenAll(ids.Select(each => SettleAsync(deletion, map, bucket, each).AsTask()));
        return outcomes[0].Result is null ? FencedDeletion.Inherit(outcomes) : await RemoveOrInheritAsync(deletion, map, bucket, command, id);
    }

    private static uint ParentOf(uint child) => child - (1u << BitOperations.Log2(child));

    private ValueTask<OutcomeResult> SettleAsync(PendingDeletion deletion, PlacementMap map, BucketId bucket, RequestId id) => environment.Caller.CallAsync(
        routes.ToLeader(map, bucket), new OutcomeTracker(deletion.Scope.Apply(id), environment.Wall, environment.Options), deletion.Context, deletion.Clock);

    // After this time, buckets may have forgotten the ids of the run's commands, and would treat retries as new commands.
    private bool IsForgotten(WallTime made) => environment.Wall - made > environment.Options.Limits.KeyRetention - environment.Options.MaxTimeout;

    /// <summary>Counts the records of several buckets and decides whether they are as many as expected.</summary>
    /// <remarks>
    /// Attempts of a request may count different numbers, because one may already have deleted records. The decision is therefore written under an id that all
    /// attempts share, as one of two no-op commands. The bucket refuses the second command, so an attempt that decided differently learns the first decision.
    /// </remarks>
    private async ValueTask<PrefixDeletionResult> CompareCountAsync(PendingDeletion deletion, UInt128 run)
    {
        var counted = await CountAsync(deletion);
        if (counted.Status != WriteStatus.Applied)
        {
            return counted;
        }

        var (id, isExpected) = (RequestId.ForKey($"decide-{run:x32}"), counted.Count == deletion.Request.Expected);
        var decided = await FollowAsync(deletion, index: 0, (map, bucket) => WriteAsync(deletion, map, bucket, DecisionOf(isExpected), id));
        if (decided.Status == WriteStatus.IdempotencyMismatch)
        {
            isExpected = !isExpected;
            decided = await FollowAsync(deletion, index: 0, (map, bucket) => WriteAsync(deletion, map, bucket, DecisionOf(isExpected), id));
        }

        return decided.Status != WriteStatus.Applied ? new PrefixDeletionResult(decided.Status, 0) { RetryAfter = decided.RetryAfter }
            : isExpected ? counted
            : CountDiffers(counted);

        // This transaction changes nothing: no record reaches such a version, so its guard always holds. Its content differs for each count and decision,
        // so the bucket refuses the opposite decision under the same request id.
        Transaction DecisionOf(bool isExpected) => new(
            [
                Guard.Compare(
                    new StoreKey(deletion.Request.Namespace, deletion.Request.Prefix),
                    CompareField.Version,
                    CompareOperator.Less,
                    ulong.MaxValue - (2 * (ulong)deletion.Request.Expected!.Value) - (isExpected ? 1u : 0))
            ],
            []);
    }

    private static PrefixDeletionResult CountDiffers(PrefixDeletionResult counted) =>
        counted.Status == WriteStatus.Applied ? counted with { Status = WriteStatus.PreconditionFailed } : counted;

    private async ValueTask<PrefixDeletionResult> CountAsync(PendingDeletion deletion)
    {
        var map = routes.Map;
        var count = new PrefixCount(
            routes, map, deletion.IsInOneBucket ? [deletion.OnlyBucketIn(map)] : [.. map.Buckets],
            IsDistant ? Math.Max(DeletionPosition.WideGroup, environment.ScanParallelism) : environment.ScanParallelism,
            (view, bucket, page) => environment.Caller.CallAsync(
                routes.PlanFor(view, bucket, page.Consistency), new PageTracker(page, environment.Options), deletion.Context, deletion.Clock));
        var (number, fault) = await count.RunAsync(deletion.Request.Namespace, deletion.Request.Prefix);
        return fault is null ? new PrefixDeletionResult(WriteStatus.Applied, number)
            : new PrefixDeletionResult(fault.Status == ReadStatus.Throttled ? WriteStatus.Throttled : WriteStatus.Unavailable, 0)
            {
                RetryAfter = fault.RetryAfter
            };
    }

    private ValueTask<WriteResult> WriteAsync(PendingDeletion deletion, PlacementMap map, BucketId bucket, Transaction command, RequestId id) =>
        environment.Caller.CallAsync(
            routes.ToLeader(map, bucket), new WriteTracker(command, new RequestIdentity(deletion.Scope.Apply(id)), environment.Options),
            deletion.Context, deletion.Clock);

    private sealed record PendingDeletion(PrefixDeletion Request, RequestContext Context, RequestClock Clock)
    {
        /// <summary>Whether the prefix has a partition key.</summary>
        public bool IsInOneBucket => KeyHash.IsFixedBy(Request.Namespace, Request.Prefix.Span);

        // The caller can forge the run in its cursor, so the scope applies to the id of each command.
        public RequestScope Scope => RequestScope.Of(Context.Principal);

        public BucketId OnlyBucketIn(PlacementMap map) => map.BucketOf(Request.Namespace, Request.Prefix.Span);
    }
}
