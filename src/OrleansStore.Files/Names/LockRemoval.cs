using OrleansStore.Buckets.StateMachine;
using OrleansStore.Files.Contents;
using OrleansStore.Placement;
using OrleansStore.Service.Status;

namespace OrleansStore.Files.Names;

/// <summary>Removes the rule of a directory with object lock, but only when no version exists or can still commit.</summary>
/// <remarks>
/// It marks the rule as closing, waits until every bucket refuses new versions, and lists the versions. The rule goes only if the keyspace has not changed
/// since the mark. A writer takes the mark away, so a removal that is interrupted blocks nothing.
/// </remarks>
internal sealed class LockRemoval(FileScope scope, string directory)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);

    /// <summary>Cancels the removal of the lock above a name that is about to be written.</summary>
    public static async ValueTask CancelAsync(FileScope scope, StoreKey name, CancellationToken cancellationToken)
    {
        if (scope.RuleOf(name) is { IsClosing: true })
        {
            await new LockRemoval(scope, BucketMarker.Above(name.GetText())!).MarkAsync(isClosing: false, cancellationToken);
        }
    }

    /// <exception cref="StoreException"><see cref="ErrorCode.PreconditionFailed"/>: the directory has a version.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        for (var deadline = scope.Router.Now + scope.Records.Context.Timeout; scope.Router.Now < deadline;)
        {
            var keyspace = await MarkAsync(isClosing: true, cancellationToken);
            if (keyspace.Versions.OfDirectory(directory) is null || (await ReachBucketsAsync(keyspace.Changed, cancellationToken)
                && await TryRemoveAsync(keyspace.Changed, cancellationToken)))
            {
                return;
            }

            await Task.Delay(RetryDelay, scope.Router.Time, cancellationToken);
        }

        throw new StoreException(ErrorCode.Unavailable, "Not all buckets confirmed that the directory is empty. Its lock stays. Try again.", isTransient: true);
    }

    private async Task<KeyspaceStatus> MarkAsync(bool isClosing, CancellationToken cancellationToken)
    {
        try
        {
            return await ChangeAsync(
                rules => rules.OfDirectory(directory) is { IsLocked: true } rule ? rules.With(directory, rule with { IsClosing = isClosing }) : rules,
                expected: null, cancellationToken);
        }
        catch (StoreException unknown) when (unknown.Code == ErrorCode.OutcomeUnknown)
        {
            // No caller can see the mark.
            throw new StoreException(ErrorCode.Unavailable, "Too few datacenters answered. Nothing changed. Try again.", isTransient: true, unknown);
        }
    }

    private async Task<bool> ReachBucketsAsync(Epoch policy, CancellationToken cancellationToken)
    {
        return !(await scope.Router.Statistics.QueryAllBucketsAsync(ReachAsync, isFailure: static isReached => !isReached)).Contains(false);

        async Task<bool> ReachAsync(PlacementMap map, BucketId bucket) =>
            (await scope.Router.BucketWriter.DeliverAsync(map, bucket, BucketSurvey.Advance, cancellationToken)).Status == WriteStatus.Applied
            && (await scope.Router.Statistics.ReadAsync(map, bucket, ReadConsistency.Linearizable, cancellationToken))?.Policy >= policy;
    }

    private async Task<bool> TryRemoveAsync(Epoch marked, CancellationToken cancellationToken)
    {
        // The list waits for the transactions that were prepared before the mark.
        var scan = new ScanRequest(NamespaceId.Versions, FileLimits.KeyOf(directory).Bytes, limit: 1, includeValues: false);
        if (await scope.Records.ScanAsync(scan, cancellationToken).AnyAsync(cancellationToken))
        {
            await MarkAsync(isClosing: false, cancellationToken);
            throw new StoreException(ErrorCode.PreconditionFailed, "The directory has files or versions, so its lock stays.");
        }

        try
        {
            await ChangeAsync(rules => rules.Without(directory), marked, cancellationToken);
            return true;
        }
        catch (StoreException changed) when (changed.Code == ErrorCode.PreconditionFailed)
        {
            return false;
        }
    }

    private ValueTask<KeyspaceStatus> ChangeAsync(Func<VersionRules, VersionRules> change, Epoch? expected, CancellationToken cancellationToken) =>
        scope.Router.Status.PutKeyspaceAsync(
            new(scope.Router.Routes.Name) { MustExist = true, Expected = expected, ChangeVersions = change }, cancellationToken);
}
