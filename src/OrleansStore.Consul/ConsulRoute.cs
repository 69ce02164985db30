using OrleansStore.Consul.Calls;

namespace OrleansStore.Consul;

/// <summary>One call of Consul's HTTP API.</summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Path">The path after <c>/v1/</c>. If it ends with a slash, the rest of a request's path is the argument.</param>
/// <param name="Handler">Answers the request.</param>
internal sealed record ConsulRoute(string Method, string Path, Func<ConsulCall, Task> Handler)
{
    /// <summary>The name in metrics, traces and the audit log.</summary>
    public string Name { get; } = $"{Method} {Path.TrimEnd('/')}";

    /// <summary>Whether everyone may call it. A credential is then not read.</summary>
    public bool IsPublic { get; init; }

    /// <summary>Whether the handler applies the parameter <c>filter</c>. Other routes refuse it.</summary>
    public bool HasFilter { get; init; }

    /// <summary>Those of the parameters that guard a write which the handler obeys. Other routes refuse them.</summary>
    public string[] Guards { get; init; } = [];

    public bool Matches(ReadOnlySpan<char> path) => Path[^1] == '/' ? path.StartsWith(Path, StringComparison.Ordinal) : path.SequenceEqual(Path);
}
