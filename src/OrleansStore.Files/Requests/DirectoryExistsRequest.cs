using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Finds out whether a directory has a marker or a file. It needs the right read on only one path in the directory.</summary>
/// <param name="directory">The path of the directory, with the delimiter at its end.</param>
/// <param name="entry">The rest of a path in it, which need not exist; empty for the marker.</param>
internal sealed class DirectoryExistsRequest(string directory, string entry) : PublishableRequest<bool>
{
    private StoreKey _entry;

    public override string OperationName => "directory-exists";

    /// <summary>Whether the answer may miss a deletion of the last second, unless that used <see cref="DeleteFileRequest.AwaitsRecentMarkers"/>.</summary>
    public bool AcceptsRecentMarker { get; init; }

    protected override void RequireRead(AccessCheck access) => access.File(StoreAction.Read, _entry);

    protected override ValueTask ValidateAsync(FileScope scope, CancellationToken cancellationToken)
    {
        _entry = FileLimits.KeyOf(directory + entry);
        return default;
    }

    protected override async ValueTask<bool> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        // The marker is one read, and a list asks every bucket.
        var marker = FileLimits.KeyOf(directory);
        if ((AcceptsRecentMarker && await RecentMarkers.TryFindAsync(scope, marker, cancellationToken))
            || await scope.Records.GetAsync(marker, cancellationToken) is not null)
        {
            return true;
        }

        var lister = new FileLister(marker.Bytes.ToArray(), delimiter: []);
        var page = await lister.ReadAsync(scope.Records, string.Empty, limit: 1, ReadConsistency.Linearizable, moment: default, cancellationToken);
        return !page.Items.IsEmpty;
    }
}
