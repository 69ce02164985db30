using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Deletes one version of a file or a delete marker, and returns it. It fails with <see cref="ErrorCode.NotFound"/> if there is none.</summary>
/// <param name="path">The path of the file.</param>
/// <param name="id">The version.</param>
/// <param name="check">Receives the version, and throws to refuse the request.</param>
internal sealed class DeleteVersionRequest(string path, VersionId id, Action<StoreFileInfo>? check = null) : NameRequest(FileTerms.None)
{
    private bool _mayBeOld;

    /// <summary>Whether it ignores a retention in the governance mode. That needs the right operate.</summary>
    public bool Overrides { get; init; }

    public override string OperationName => "file-delete-version";

    public override string? ChangeDescription => Overrides ? $"file '{path}', version {id}: delete, bypassing governance" : null;

    /// <summary>Names the version by its revision. An expiry and the next put can share one, so the caller also says whether it means a marker.</summary>
    public static DeleteVersionRequest Of(string path, Revision version, bool isMarker, bool overrides) => version == Revision.None
        ? throw new StoreException(ErrorCode.BadRequest, "A version must be at least 1.")
        : new(path, isMarker ? VersionId.OfMarker(version) : VersionId.OfFile(version)) { Overrides = overrides };

    public override void RequireAccess(AccessCheck access)
    {
        base.RequireAccess(access);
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
        _mayBeOld = scope.RuleOf(FileLimits.KeyOf(path)) is not null;
        return new(path);
    }

    protected override async ValueTask<FileWriteResult> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        StoreFileInfo? file = null;
        var result = await FilePlan.RunAsync(scope, PlanAsync, cancellationToken);

        // The guard has held, so the version exists. The bucket has refused it by its own clock.
        return result.Operations[0] == OperationOutcome.Missing ? throw KeptVersions.Protected(file!.Version) : new(file!, false, result.DurableCopies);

        async ValueTask PlanAsync(FilePlan plan)
        {
            var stored = await new KeptVersions(scope, Name).RequireAsync(plan, id, cancellationToken);
            file = FileRecordLayout.Decode(stored);
            check?.Invoke(file);
            plan.Add(file.Version.IsProtected(scope.Router.Wall, Overrides)
                ? throw KeptVersions.Protected(file.Version)
                : Operation.Delete(file.Stamp is { } stamp ? VersionKeys.Of(Name.Bytes, stamp.Number) : stored.Key));
        }
    }
}
