namespace OrleansStore.Client.Files;

/// <summary>The files below the root of a file provider, by their relative paths. Not safe for concurrent use.</summary>
/// <remarks>It leaves out the files that a path of the provider cannot name (<see cref="ProviderPath.IsVisible"/>).</remarks>
internal sealed class FileIndex
{
    private readonly Dictionary<string, StoreFileInfo> _files = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _paths = new(StringComparer.Ordinal);

    public int Count => _files.Count;

    public StoreFileInfo? Find(string path) => _files.GetValueOrDefault(path);

    /// <summary>Applies a change, and returns whether the provider shows it.</summary>
    public bool Apply(FileChange change)
    {
        if (change.File is null || !ProviderPath.IsVisible(change.Path))
        {
            return _paths.Remove(change.Path) && _files.Remove(change.Path);
        }

        _files[change.Path] = change.File;
        _paths.Add(change.Path);
        return true;
    }

    /// <summary>Returns the direct children of a directory, or null if it does not exist. A subdirectory has no file.</summary>
    /// <param name="directory">The path with a slash at its end; empty for the root, which always exists.</param>
    public List<(string Name, StoreFileInfo? File)>? List(string directory)
    {
        List<(string Name, StoreFileInfo? File)> children = [];
        var exists = directory.Length == 0;
        for (var path = FirstFrom(directory); path is not null && path.StartsWith(directory, StringComparison.Ordinal); exists = true)
        {
            var slash = path.IndexOf('/', directory.Length);
            if (path.Length > directory.Length)
            {
                children.Add(slash < 0 ? (path[directory.Length..], _files[path]) : (path[directory.Length..slash], null));
            }

            // '0' follows '/', so this skips everything below a subdirectory.
            path = FirstFrom(slash < 0 ? $"{path}\0" : $"{path[..slash]}0");
        }

        return exists ? children : null;
    }

    /// <summary>Returns the paths that only one of the indexes has, or that have different versions.</summary>
    public List<string> FindDifferences(FileIndex other) =>
        [.. _files.Keys.Union(other._files.Keys, StringComparer.Ordinal).Where(path => VersionOf(Find(path)) != VersionOf(other.Find(path)))];

    // A keyspace that is restored or created again can reuse a revision.
    private static (Revision, uint)? VersionOf(StoreFileInfo? file) => file is null ? null : (file.Revision, file.Crc32C);

    private string? FirstFrom(string start) =>
        _paths.Max is { } last && string.CompareOrdinal(start, last) <= 0 ? _paths.GetViewBetween(start, last).Min : null;
}
