using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Transactions;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <content>Transactions over several keyspaces, and detaching a keyspace from them before it is deleted.</content>
internal sealed partial class KeyspaceRouter
{
    private static readonly TimeSpan DetachTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan DetachInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Detaches this keyspace from cross-keyspace transactions. Its buckets refuse new ones and finish those that they have voted on, so that their votes are
    /// no longer needed.
    /// </summary>
    /// <returns>False if a bucket did not detach in time.</returns>
    internal async Task<bool> TryDetachAsync(CancellationToken cancellationToken) =>
        !(await QueryAllBucketsAsync(bucket => TryDetachAsync(bucket, cancellationToken), isFailure: static isDetached => !isDetached)).Contains(false);

    private async Task<bool> TryDetachAsync(BucketId bucket, CancellationToken cancellationToken)
    {
        // The bucket's statistics show whether it is sealed, even if this attempt was refused.
        var seal = await DeliverAsync(bucket, BucketSurvey.Seal(bucket.Keyspace), cancellationToken);
        var since = _client.Now;
        while (seal.Status != WriteStatus.Unavailable && await ReadStatisticsAsync(bucket, ReadConsistency.Linearizable, cancellationToken) is { } survey)
        {
            if (survey.IsDetached || seal.Status != WriteStatus.Applied || _client.Now - since > DetachTimeout)
            {
                return survey.IsDetached;
            }

            await Task.Delay(DetachInterval, _time, cancellationToken);
        }

        return false;
    }

    /// <summary>Plans a transaction whose steps, or whose locks, may be in other keyspaces.</summary>
    private async ValueTask<WritePlan> PlanWithKeyspacesAsync(Transaction transaction, CancellationToken cancellationToken)
    {
        transaction = await LocateLocksAsync(transaction, cancellationToken);
        if (!transaction.NamesKeyspaces)
        {
            return PlanInKeyspace(transaction);
        }

        List<(string? Name, KeyspaceRouter Router)> routers = [];
        foreach (var name in transaction.Guards.Select(static guard => guard.Keyspace)
            .Concat(transaction.AllOperations.Select(static operation => operation.Keyspace)).Distinct())
        {
            routers.Add((name, name is null ? this : await _default.OpenKeyspaceAsync(name, cancellationToken)));
        }

        var parts = routers.Select(static each => each.Router).Distinct()
            .Select(router => (Router: router, Steps: Select(transaction, name => RouterOf(name) == router))).ToArray();
        if (parts is [var only])
        {
            return await only.Router.PlanWriteAsync(only.Steps, cancellationToken);
        }

        foreach (var (router, steps) in parts)
        {
            // This throws if a range spans several buckets.
            _ = ShareBucket(router._map, steps, out _);
        }

        var split = SplitTransaction.Create(name => RouterOf(name)._map, transaction);
        return new WritePlan(this, split.Whole, split.Shares[0].Bucket, split, parts);

        KeyspaceRouter RouterOf(string? name) => routers.Find(each => each.Name == name).Router;
    }

    private static Task RefreshByteQuotasAsync((KeyspaceRouter Router, Transaction Steps)[] keyspaces, RequestContext context) =>
        Task.WhenAll(keyspaces.Select(part => part.Router.RefreshByteQuotaAsync(part.Steps, context)));

    /// <summary>The steps that are in one keyspace, without its name.</summary>
    /// <exception cref="StoreException">
    /// Two steps change one key, which one of them names with its keyspace; or a transaction with two branches has steps elsewhere.
    /// </exception>
    private static Transaction Select(Transaction transaction, Func<string?, bool> isHere)
    {
        if (transaction.HasOtherwise
            && !(transaction.Guards.All(guard => isHere(guard.Keyspace)) && transaction.AllOperations.All(operation => isHere(operation.Keyspace))))
        {
            throw new StoreException(ErrorCode.CrossBucket, "A transaction over several keyspaces cannot have an else branch.");
        }

        try
        {
            return new Transaction(
                [.. transaction.Guards.Where(guard => isHere(guard.Keyspace)).Select(static guard => guard.In(null))],
                [.. transaction.Operations.Where(operation => isHere(operation.Keyspace)).Select(static operation => operation.In(null))],
                transaction.HasOtherwise ? [.. transaction.Otherwise.Select(static operation => operation.In(null))] : default,
                StoreLimits.MaxValueBytes);
        }
        catch (ArgumentException reason)
        {
            throw new StoreException(ErrorCode.BadRequest, "Two operations change the same key.", innerException: reason);
        }
    }

    /// <summary>The router of a bucket; null if its keyspace is deleted or not known here yet.</summary>
    private KeyspaceRouter? RouterOf(BucketId bucket) =>
        bucket.Keyspace == _map.Keyspace ? this : bucket.Keyspace == KeyspaceId.Default ? _default : _default.FindKeyspace(bucket.Keyspace);

    /// <summary>Queries a bucket's vote on an attempt, or sends it the decision.</summary>
    /// <remarks>
    /// A keyspace is closed only after every transaction that it voted yes on has finished everywhere. Any vote that is still awaited is therefore a no.
    /// </remarks>
    private ValueTask<Vote> ResolveAsync(BucketId bucket, ResolveCommand command, RequestContext context, RequestClock clock) =>
        bucket.Keyspace != _map.Keyspace && _default._map is var map && bucket.Keyspace.Value <= map.Topology.LastKeyspace.Value && !map.Contains(bucket)
            ? new(new Vote(VoteStatus.No, new WriteResult(WriteStatus.RequestExpired, Revision.None)))
            : AskAsync(bucket, command, waits: false, context, clock);
}
