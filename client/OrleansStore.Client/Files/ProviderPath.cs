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

    /// <summary>Whether the provider shows a file or directory marker. No segment of its path may be empty or begin with a dot.</summary>
    public static bool IsVisible(string path) =>
        Array.TrueForAll((path is [.. var directory, '/'] ? directory : path).Split('/'), static segment => segment is [not '.', ..]);
}
