using System.Runtime.CompilerServices;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Files;

/// <summary>The versions of one path that a recovery needs.</summary>
/// <param name="Latest">Its latest version, which may be a delete marker.</param>
/// <param name="Wanted">Its newest version that the recovery has asked for; null if it has none.</param>
/// <param name="Successor">The version that followed the wanted one; null if that is the latest.</param>
internal sealed record PathHistory(StoreFileInfo Latest, StoreFileInfo? Wanted = null, StoreFileInfo? Successor = null)
{
    public string Path => Latest.Path;

    /// <summary>Whether a version after the wanted one was written without versioning, and so may have replaced another one.</summary>
    public bool HasGap { get; private init; }

    public bool IsDeleted => Latest.Versioning!.IsDeleteMarker;

    /// <summary>Lists the paths of a directory in constant memory. The caller may change a path that it has received, because the list has passed it.</summary>
    public static async IAsyncEnumerable<PathHistory> ListAsync(
        CliSession session, string directory, Func<FileVersionState, bool> isWanted, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        PathHistory? history = null;
        await foreach (var entry in session.Store.Files.ListAsync(directory, new() { ListsVersions = true, Timeout = session.PageTimeout }, cancellationToken))
        {
            var version = entry.File!;
            if (history is not null && history.Path != version.Path)
            {
                yield return history;
                history = null;
            }

            history ??= new PathHistory(version);
            if (history.Wanted is null)
            {
                history = isWanted(version.Versioning!)
                    ? history with { Wanted = version }
                    : history with { Successor = version, HasGap = history.HasGap || version.Versioning!.IsUnversioned };
            }
        }

        if (history is not null)
        {
            yield return history;
        }
    }
}
