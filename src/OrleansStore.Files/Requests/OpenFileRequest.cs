using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Opens a file for reading. The result is null if there is no file; otherwise the caller disposes of it.</summary>
/// <param name="path">The path.</param>
/// <param name="consistency">The read level of the name.</param>
/// <param name="version">An exact version, which is read linearizably or fails with <see cref="ErrorCode.Compacted"/>; null for the present one.</param>
internal sealed class OpenFileRequest(string path, ReadConsistency consistency = ReadConsistency.Linearizable, Revision? version = null)
    : PublishableRequest<OpenedFile?>
{
    private StoreKey _name;
    private bool _seesOnlyCurrent;

    /// <summary>The bucket of the name. It is set by the validation.</summary>
    public BucketId Bucket { get; private set; }

    /// <summary>The kept version to open, which may be a delete marker.</summary>
    public VersionId? Kept { get; init; }

    public override string OperationName => "file-read";

    protected override void RequireRead(AccessCheck access)
    {
        access.At(consistency).File(StoreAction.Read, _name);
        _seesOnlyCurrent = access.SeesOnlyCurrentFiles;
    }

    public override string StatusOf(OpenedFile? result) => result is null ? nameof(ReadStatus.NotFound) : nameof(ReadStatus.Found);

    protected override ValueTask ValidateAsync(FileScope scope, CancellationToken cancellationToken)
    {
        _name = FileLimits.KeyOf(path);
        Bucket = scope.Router.BucketOf(_name);
        return version == Revision.None ? throw FileVersions.Gone() : default;
    }

    protected override async ValueTask<OpenedFile?> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        var versions = new FileVersions(scope, _name);
        return _seesOnlyCurrent && (Kept is not null || version is not null) ? await OpenIfCurrentAsync(versions, cancellationToken)
            : Kept is { } id ? await new KeptVersions(scope, _name).OpenAsync(id, cancellationToken)
            : version is { } exact ? await versions.OpenAsync(exact, cancellationToken)
            : await versions.OpenAsync(consistency, cancellationToken);
    }

    // A reader of ranges names the version of its first answer. Any other version gets the answer of one that does not exist.
    private async ValueTask<OpenedFile?> OpenIfCurrentAsync(FileVersions versions, CancellationToken cancellationToken)
    {
        var current = await versions.OpenAsync(ReadConsistency.Linearizable, cancellationToken);
        if (current?.Info is { } file && (Kept == file.Version.Id || version == file.Revision || version == file.Version.Number.Revision))
        {
            return current;
        }

        current?.Dispose();
        return version is null ? null : throw FileVersions.Gone();
    }
}
