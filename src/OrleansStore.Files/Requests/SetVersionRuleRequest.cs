using OrleansStore.Files.Contents;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Changes how a top-level directory keeps versions. It needs the right write on the directory, and returns the rule that is then in force.</summary>
/// <param name="directory">The directory, with its slash.</param>
/// <param name="rule">The rule. Null removes it, which is only for a directory without versions. A rule without a lock never replaces one with a lock.</param>
internal sealed class SetVersionRuleRequest(string directory, VersionRule? rule) : FileRequest<VersionRule?>
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);

    private StoreKey _directory;

    public override string OperationName => "set-versioning";

    public override string ChangeDescription => $"directory '{directory}': " + rule switch
    {
        null => "end versioning",
        { IsSuspended: true } => "suspend versioning",
        { IsLocked: true } => $"object lock, default retention {rule.DefaultMode} for {rule.Period} {(rule.CountsYears ? "years" : "days")}",
        _ => "enable versioning",
    };

    public override void RequireAccess(AccessCheck access)
    {
        access.Files(StoreAction.DeleteRange, _directory.Bytes);
        if (rule is { IsSuspended: true } or { IsLocked: true })
        {
            access.Operate();
        }
    }

    protected override ValueTask ValidateAsync(FileScope scope, CancellationToken cancellationToken)
    {
        _directory = FileLimits.KeyOf(directory);
        return BucketMarker.IsPath(directory) && rule?.IsValid() != false
            ? default
            : throw new StoreException(ErrorCode.BadRequest, "Versioning needs a top-level directory and a valid rule.");
    }

    protected override async ValueTask<VersionRule?> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        // Each change is a new topology for the whole store. A caller that makes one after the other is slowed down, not refused.
        var (router, limit) = (scope.Router, scope.Runtime.RuleChanges);
        if (!limit.TryTake(router.Now))
        {
            await Task.Delay(RetryDelay, router.Time, cancellationToken);
            if (!limit.TryTake(router.Now))
            {
                throw new StoreException(ErrorCode.Throttled, $"Versioning can be changed {limit.Rate} times a second. Try again.", isTransient: true);
            }
        }

        var keyspace = await router.Status.PutKeyspaceAsync(new(router.Routes.Name) { MustExist = true, ChangeVersions = Apply }, cancellationToken);
        return keyspace.Versions.OfDirectory(directory);
    }

    private VersionRules Apply(VersionRules rules) =>
        rule is null ? rules.Without(directory)
        : rules.OfDirectory(directory) is { IsLocked: true } && !rule.IsLocked ? rules
        : rules.With(directory, rule);
}
