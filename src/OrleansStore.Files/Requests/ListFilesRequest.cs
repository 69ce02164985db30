using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Reads one page of files in the byte order of their paths. It needs the right read on the whole prefix.</summary>
/// <param name="prefix">Only paths that begin with this text.</param>
internal sealed class ListFilesRequest(string prefix) : PublishableRequest<FilePage>
{
    private byte[] _prefix = [];

    /// <summary>Ends the name of a subdirectory; empty to list all files below the prefix.</summary>
    public string Delimiter { get; init; } = string.Empty;

    /// <summary>Any text after which the page begins, such as <see cref="FilePage.Next"/>. If it lies in a subdirectory, all of that is skipped.</summary>
    public string After { get; init; } = string.Empty;

    public int Limit { get; init; } = FileLimits.MaxPageItems;

    public ReadConsistency Consistency { get; init; } = ReadConsistency.Linearizable;

    /// <summary>Whether to list the files that were deleted or moved away, as far as the history reaches, instead of the present ones.</summary>
    public bool IsDeleted { get; init; }

    /// <summary>Whether to list all versions and delete markers. A position is then a path, or the result of <see cref="FileLister.PositionOf"/>.</summary>
    public bool HasVersions { get; init; }

    public override string OperationName => "file-list";

    protected override void RequireRead(AccessCheck access)
    {
        access.At(Consistency).Files(StoreAction.Scan, _prefix);
        if (IsDeleted || HasVersions)
        {
            access.At(Consistency).OldFiles();
        }
    }

    protected override ValueTask ValidateAsync(FileScope scope, CancellationToken cancellationToken)
    {
        _prefix = FileLimits.Encode(prefix, "prefix");
        if (HasVersions && IsDeleted)
        {
            throw new StoreException(ErrorCode.BadRequest, "A list can show either the versions or the deleted files, but not both.");
        }

        return Limit is >= 1 and <= FileLimits.MaxPageItems
            ? default
            : throw new StoreException(ErrorCode.BadRequest, $"The limit must be from 1 to {FileLimits.MaxPageItems}, not {Limit}.");
    }

    protected override ValueTask<FilePage> RunAsync(FileScope scope, CancellationToken cancellationToken) =>
        new FileLister(_prefix, FileLimits.Encode(Delimiter, "delimiter")) { HasVersions = HasVersions }
            .ReadAsync(scope.Records, After, Limit, Consistency, IsDeleted ? ReadMoment.KnownDeletedSince(WallTime.Zero) : default, cancellationToken);
}
