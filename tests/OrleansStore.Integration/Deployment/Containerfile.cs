namespace OrleansStore.Integration.Deployment;

/// <summary>The instructions of <c>infra/container/Containerfile</c>.</summary>
internal static class Containerfile
{
    /// <summary>The environment that every container starts with.</summary>
    public static Dictionary<string, string> Variables => Arguments("ENV").Select(pair => pair.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]);

    /// <summary>Returns the rest of each line that begins with the given words.</summary>
    public static IEnumerable<string> Arguments(string words, string file = "Containerfile") => File.ReadLines(Repository.PathOf($"infra/container/{file}"))
        .Where(line => line.StartsWith($"{words} ", StringComparison.Ordinal))
        .Select(line => line[(words.Length + 1)..]);
}
