namespace OrleansStore.Client.Files;

/// <summary>The path rules of a file provider. The store does not normalize paths, but the callers of a provider expect it to.</summary>
internal static class ProviderPath
{
    /// <summary>Resolves empty, <c>.</c> and <c>..</c> segments. The result has no slash at either end, and is null if the path leaves the root.</summary>
    public static string? Normalize(string? path)
    {
        List<string> segments = [];
        foreach (var segment in (path ?? "").Split('/', StringSplitOptions.RemoveEmptyEntries).Where(static segment => segment != "."))
        {
            if (segment != "..")
            {
                segments.Add(segment);
            }
            else if (segments.Count > 0)
            {
                segments.RemoveAt(segments.Count - 1);
            }
            else
            {
                return null;
            }
        }

        return string.Join('/', segments);
    }

    /// <summary>
    /// Whether the provider shows a file or directory marker. Its path must be normalized. As in <c>PhysicalFileProvider</c>, a file whose name begins with a
    /// dot is hidden.
    /// </summary>
    public static bool IsVisible(string path) => path is [.. var directory, '/']
        ? directory.Length > 0 && Normalize(directory) == directory
        : Normalize(path) == path && path[path.LastIndexOf('/') + 1] != '.';
}
