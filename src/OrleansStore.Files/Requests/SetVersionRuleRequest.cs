using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Changes how a top-level directory keeps versions. It needs the right write on the directory, and returns the rule that is then in force.</summary>
/// <param name="directory">The directory, with its slash.</param>
/// <param name="rule">The rule. Null removes it, which is only for a directory without versions. A rule without a lock never replaces one with a lock.</param>
internal sealed class SetVersionRuleRequest(string directory, VersionRule? rule) : FileRequest<VersionRule?>
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);

    private StoreKey _directory;
    private bool _endsLock;

    /// <summary>Whether it only checks the caller's rights.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Whether it also creates the marker, which keeps a directory in lists while that has only old versions.</summary>
    public bool CreatesMarker { get; init; }

    public override string OperationName => "set-versioning";

    public override string? ChangeDescription => IsDryRun ? null : $"directory '{directory}': " + rule switch
    {
        null => "end versioning",
        { IsSuspended: true } => "suspend versioning",
        { IsLocked: true } => $"object lock, default retention {rule.DefaultMode} for {rule.Period} {(rule.CountsYears ? "years" : "days")}",
        _ => "enable versioning",
    };

    public override void RequireAccess(AccessCheck access)
    {
        access.Files(StoreAction.DeleteRange, _directory.Bytes);
        if (_endsLock || rule is { IsSuspended: true } or { IsLocked: true })
        {
            access.Operate();
        }
    }

    protected override ValueTask ValidateAsync(FileScope scope, CancellationToken cancellationToken)
    {
        _directory = FileLimits.KeyOf(directory);
        _endsLock = rule is null && scope.Records.Rules.Versions.OfDirectory(directory) is { IsLocked: true };
        return !BucketMarker.IsPath(directory) ? throw new StoreException(ErrorCode.BadRequest, "Versioning is a setting of a top-level directory.")
            : rule?.IsValid() == false ? throw new StoreException(ErrorCode.BadRequest, "The rule for versions is not valid.")
            : default;
    }

    protected override async ValueTask<VersionRule?> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        if (IsDryRun)
        {
            return scope.Records.Rules.Versions.OfDirectory(directory);
        }

        var lacksMarker = CreatesMarker && await scope.Records.GetAsync(_directory, cancellationToken) is null;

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

        if (_endsLock)
        {
            await new LockRemoval(scope, directory).RunAsync(cancellationToken);
            return null;
        }

        // A repeated request finds the rule in force, and cannot tell that the time is missing. So it is stored before the change too.
        var begins = CreatesMarker && scope.Records.Rules.Versions.OfDirectory(directory) is null;
        await (lacksMarker ? CreateMarkerAsync(scope, cancellationToken) : Task.CompletedTask);
        await (begins ? NoteBeginningAsync(scope, cancellationToken) : Task.CompletedTask);
        var keyspace = await router.Status.PutKeyspaceAsync(new(router.Routes.Name) { MustExist = true, ChangeVersions = Apply }, cancellationToken);
        var result = keyspace.Versions.OfDirectory(directory);
        if (result is { IsLocked: true } && rule is null or { IsSuspended: true })
        {
            throw new StoreException(ErrorCode.PreconditionFailed, "The directory has object lock, so its versioning must stay enabled. Nothing changed.");
        }

        try
        {
            await (begins ? NoteBeginningAsync(scope, cancellationToken) : Task.CompletedTask);
        }
        catch (StoreException failure)
        {
            const string Message = "The versioning has changed, but the directory could not be written. Repeat the request.";
            throw new StoreException(ErrorCode.OutcomeUnknown, $"{Message} {failure.Message}", innerException: failure);
        }

        return result;
    }

    // A lock that is newer than the check of the rights stays.
    private VersionRules Apply(VersionRules rules) =>
        rules.OfDirectory(directory) is { IsLocked: true } && rule is not { IsLocked: true } && !_endsLock ? rules
        : rule is null ? rules.Without(directory)
        : rules.With(directory, rule);

    private async Task CreateMarkerAsync(FileScope scope, CancellationToken cancellationToken)
    {
        try
        {
            var put = new FilePut(scope, FileDescription.None.ApplyTo(directory), new FileTerms { MustNotExist = true });
            await put.RunAsync(new FileBody(Stream.Null) { Length = 0 }, request: null, cancellationToken);
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.PreconditionFailed)
        {
            // Another caller has created it meanwhile.
        }
    }

    private async Task NoteBeginningAsync(FileScope scope, CancellationToken cancellationToken)
    {
        var (commit, now) = (new NameCommit(scope, _directory, FileTerms.None), scope.Router.Wall);
        await commit.RunAsync("update", PlanAsync, cancellationToken);

        async ValueTask<NameChange> PlanAsync(FilePlan plan)
        {
            var stored = await commit.ReadAsync(plan, cancellationToken) ?? throw NameCommit.NotFound();
            var marker = FileRecordLayout.Decode(stored);
            marker = marker with { Attributes = BucketMarker.WithVersionedSince(marker.Attributes, now) };
            return NameChange.Continue(stored, marker, FileRecordLayout.TailOf(stored.Value).Span, FileTerms.None).KeepingContent();
        }
    }
}
