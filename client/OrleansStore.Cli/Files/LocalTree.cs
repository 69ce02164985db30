namespace OrleansStore.Cli.Files;

/// <summary>Maps the relative paths of a directory of the store to local paths that stay inside one root. Not safe for concurrent use.</summary>
/// <param name="root">The full path of the root, which exists.</param>
internal sealed class LocalTree(string root)
{
    // The earlier files whose paths are prefixes of the latest one. They may not be on disk yet.
    private readonly List<string> _files = [];

    /// <summary>Whether a segment of a path in the store can be the name of a local file.</summary>
    public static bool IsName(string segment) => segment is not ("" or "." or "..") && segment.IndexOfAny(Path.GetInvalidFileNameChars()) < 0
        && !(OperatingSystem.IsWindows() && segment[^1] is '.' or ' ');

    /// <summary>Creates the directories above a file, and returns its local path. For a directory marker, it creates that directory and returns null.</summary>
    /// <param name="relative">The path below the directory of the store. Calls must come in the order of a list.</param>
    /// <exception cref="IOException">The path has no safe local equivalent.</exception>
    public string? Prepare(string relative)
    {
        var segments = relative.Split('/');
        if (!segments[..^1].All(IsName) || !(segments[^1].Length == 0 || IsName(segments[^1])))
        {
            throw new IOException("Its path has a segment that cannot be a local name, such as .. or an empty one.");
        }

        _files.RemoveAll(file => !relative.StartsWith(file, StringComparison.Ordinal));
        if (_files.Find(file => relative.Length > file.Length && relative[file.Length] == '/') is { } parent)
        {
            throw new IOException($"'{parent}' is a file, so it cannot also be a local directory.");
        }

        var directory = segments[..^1].Aggregate(root, static (above, name) => Directory.CreateDirectory(Enter(above, name)).FullName);
        if (segments[^1].Length == 0)
        {
            return null;
        }

        _files.Add(relative);
        return Enter(directory, segments[^1]);
    }

    private static string Enter(string directory, string name) => Path.Join(directory, name) is var path && new FileInfo(path).LinkTarget is null
        ? path
        : throw new IOException($"'{path}' is a symbolic link, which may lead out of the directory.");
}
