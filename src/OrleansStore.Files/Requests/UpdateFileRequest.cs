using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Changes the description of a file and keeps its bytes. It needs the right read too.</summary>
/// <param name="path">The path.</param>
/// <param name="describe">Returns the new description for the present file, or throws. It is called again if the file changes before the commit.</param>
/// <param name="terms">The conditions.</param>
internal sealed class UpdateFileRequest(string path, Func<StoreFileInfo, FileDescription> describe, FileTerms terms) : NameRequest(terms)
{
    private bool _mayBeOld;

    /// <summary>Whether the file keeps its time of modification.</summary>
    public bool KeepsTime { get; init; }

    /// <summary>The kept version to change; null for the current file.</summary>
    public VersionId? Kept { get; init; }

    /// <summary>Whether it may lift a legal hold or weaken a retention in the governance mode. That needs the right operate.</summary>
    public bool Overrides { get; init; }

    /// <summary>Runs after the check of the rights, and throws to refuse the request.</summary>
    public Action<FileScope>? Precondition { get; init; }

    public override string OperationName => "file-update";

    public override string? ChangeDescription => Overrides ? $"file '{path}', version {Kept?.ToString() ?? "current"}: weaken the object lock" : null;

    public override void RequireAccess(AccessCheck access)
    {
        base.RequireAccess(access);
        access.File(StoreAction.Read, Name);
        if (_mayBeOld)
        {
            access.OldFiles();
        }

        if (Overrides)
        {
            access.Operate();
        }
    }

    protected override ValueTask<string> ResolveAsync(FileScope scope, CancellationToken cancellationToken)
    {
        _mayBeOld = Kept is not null && scope.RuleOf(FileLimits.KeyOf(path)) is not null;
        return new(path);
    }

    protected override async ValueTask<FileWriteResult> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        Precondition?.Invoke(scope);
        var commit = new NameCommit(scope, Name, Terms);
        var result = await commit.RunAsync("update", PlanAsync, cancellationToken);

        // The revision at which an old version was changed does not read it.
        return result.File.Versioning is { IsLatest: false } old ? result with { File = result.File with { Revision = old.Revision } } : result;

        async ValueTask<NameChange> PlanAsync(FilePlan plan)
        {
            var stored = Kept is { } id
                ? await new KeptVersions(scope, Name).RequireAsync(plan, id, cancellationToken)
                : await commit.ReadAsync(plan, cancellationToken) ?? throw NameCommit.NotFound();
            var file = Change(FileRecordLayout.Decode(stored), scope);
            file = scope.RuleOf(Name) is null ? file : file.WithState(isLatest: stored.Key == Name);
            var bytes = FileRecordLayout.TailOf(stored.Value).Span;
            var change = stored.Key == Name
                ? NameChange.Continue(stored, file, bytes, Terms)
                : new NameChange(Operation.Put(stored.Key, FileRecordLayout.Encode(file, bytes), file.ContentType, Expiry.Permanent), file);
            return change.KeepingContent();
        }
    }

    private StoreFileInfo Change(StoreFileInfo former, FileScope scope)
    {
        var file = describe(former).ApplyTo(former) with { Modified = KeepsTime ? former.Modified : scope.Now };

        var (before, after) = (former.Version, file.Version with { IsLatest = false });
        if (before.IsWeakenedBy(after, scope.Router.Wall, Overrides) || (before.HasLegalHold && !after.HasLegalHold && !Overrides))
        {
            throw KeptVersions.Protected(before);
        }

        // A read of versions shows a stamp even for a file that has none. Storing it would begin to keep the versions of that file.
        var isPlain = file.Stamp is null || (before.IsLatest && after is { IsNull: true, Mode: RetentionMode.None, HasLegalHold: false });
        return file with { Stamp = isPlain && scope.RuleOf(Name) is null ? null : after };
    }
}
