namespace OrleansStore.Storage.Files;

/// <summary>Path operations for the file system abstraction. Components are joined by <c>/</c>, which every supported operating system accepts.</summary>
public static class FilePath
{
    /// <summary>The path of <paramref name="name"/> in <paramref name="directory"/>.</summary>
    public static string Join(string directory, string name) => $"{directory}/{name}";

    /// <summary>
    /// Returns the directory that holds <paramref name="path"/>: <c>/</c> for an entry in the root, or an empty string (the working directory) for a path with
    /// one component.
    /// </summary>
    public static string Parent(string path)
    {
        var slash = path.LastIndexOf('/');
        return slash > 0 ? path[..slash] : slash == 0 ? "/" : string.Empty;
    }
}
