namespace OrleansStore.Http.Targets;

/// <summary>Path and query of a request line as they were sent: nothing is decoded, collapsed or normalised.</summary>
/// <remarks>The server's <c>Path</c> has escapes decoded and dot segments removed, which would map different keys to the same path.</remarks>
internal readonly struct RequestTarget
{
    private readonly string _raw;
    private readonly int _pathStart;
    private readonly int _pathEnd;

    private RequestTarget(string raw, int pathStart, int pathEnd)
    {
        _raw = raw;
        _pathStart = pathStart;
        _pathEnd = pathEnd;
    }

    /// <summary>
    /// The keyspace that the target names, or null. If it names one, the path is rewritten to that of the same resource in the default keyspace.
    /// </summary>
    public string? Keyspace { get; private init; }

    /// <summary>The text from the first slash to the question mark or the end; empty if the target has no path.</summary>
    public ReadOnlySpan<char> Path => _raw.AsSpan(_pathStart, _pathEnd - _pathStart);

    /// <summary>The text after the first question mark; empty if there is none.</summary>
    public ReadOnlySpan<char> Query => _pathEnd < _raw.Length ? _raw.AsSpan(_pathEnd + 1) : default;

    /// <summary>Finds path and query in origin form (<c>/path?query</c>) and absolute form (<c>http://host/path?query</c>); other forms have no path.</summary>
    public static RequestTarget Parse(string raw)
    {
        var start = raw.StartsWith('/') ? 0 : EndOfAuthority(raw);
        var length = raw.AsSpan(start).IndexOf('?');
        var target = new RequestTarget(raw, start, length < 0 ? raw.Length : start + length);
        return target.Path.StartsWith(Route.KeyspacePrefix, StringComparison.Ordinal) ? target.EnterKeyspace() : target;
    }

    private RequestTarget EnterKeyspace()
    {
        var inside = Path[Route.KeyspacePrefix.Length..];
        var slash = inside.IndexOf('/');
        if (slash < 0)
        {
            return this;
        }

        var raw = string.Concat("/v1", inside[slash..], _raw.AsSpan(_pathEnd));
        return new RequestTarget(raw, 0, raw.Length - (_raw.Length - _pathEnd)) { Keyspace = inside[..slash].ToString() };
    }

    private static int EndOfAuthority(string raw)
    {
        const string separator = "://";
        var scheme = raw.IndexOf(separator, StringComparison.Ordinal);
        if (scheme < 0)
        {
            return raw.Length;
        }

        var authority = scheme + separator.Length;
        var length = raw.AsSpan(authority).IndexOfAny('/', '?');
        return length < 0 ? raw.Length : authority + length;
    }
}
