namespace OrleansStore.Http;

/// <summary>A path of the API. It is metadata of all endpoints that have this path.</summary>
/// <remarks>
/// In a pattern, <c>{name}</c> is one segment, <c>{name?}</c> is a segment that may be empty, and <c>{**name}</c> is any text, including slashes.
/// Unlike in ASP.NET Core, more text may follow <c>{**name}</c>.
/// </remarks>
internal sealed class Route
{
    public const string KeyPrefix = "/v1/kv/";
    public const string FilePrefix = "/v1/files/";
    public const string UploadPrefix = "/v1/uploads/";
    public const string LockPrefix = "/v1/locks/";
    public const string LeasePrefix = "/v1/leases/";
    public const string DatacenterPrefix = "/v1/datacenters/";
    public const string KeyspacePrefix = "/v1/keyspaces/";
    public const string ConsolePrefix = "/console/";

    /// <summary>The path suffix for keep-alives. A lock name with this ending must have its slash escaped.</summary>
    public const string KeepAliveSuffix = "/keep-alive";

    /// <summary>The query parameter for a key prefix.</summary>
    public const string PrefixParameter = "prefix";

    /// <summary>The route of all paths that the API does not have.</summary>
    public static readonly Route Unknown = new("unknown");

    private readonly string _prefix;
    private readonly string _suffix;
    private readonly int? _slashes;

    public Route(string pattern)
    {
        var (first, catchAll) = (pattern.IndexOf('{'), pattern.IndexOf("{**", StringComparison.Ordinal));
        _prefix = first < 0 ? pattern : pattern[..first];
        _suffix = first < 0 ? "" : pattern[(pattern.LastIndexOf('}') + 1)..];
        _slashes = catchAll < 0 ? pattern.AsSpan().Count('/') : null;
        Template = pattern.Replace("*", "").Replace("?", "");
        FrameworkPattern = catchAll < 0 ? pattern : pattern[..(pattern.IndexOf('}', catchAll) + 1)];
    }

    /// <summary>The path as the documentation and the metrics name it, such as <c>/v1/kv/{key}</c>.</summary>
    public string Template { get; }

    /// <summary>The part of the pattern that ASP.NET Core can match. <see cref="Matches"/> checks the rest.</summary>
    public string FrameworkPattern { get; }

    /// <summary>The order of its endpoints. A route that ends in fixed text wins over one that would take this text as part of a parameter.</summary>
    public int Order => _suffix.Length > 0 ? -1 : 0;

    /// <summary>The methods of the path, in the order in which <c>Allow</c> lists them.</summary>
    public List<string> Methods { get; } = [];

    /// <summary>Whether requests count against the limit of concurrent requests, have a deadline, and are refused if they are cross-site writes.</summary>
    public bool IsGuarded { get; init; }

    /// <summary>The credential or right that a caller needs before its request is parsed.</summary>
    public RouteEntry Entry { get; init; } = RouteEntry.Store;

    /// <summary>Whether it is for monitoring or administration, so that it is also served when applications have taken all connections.</summary>
    public bool IsForOperators { get; init; }

    /// <summary>Whether the path also exists for every keyspace, under <c>/v1/keyspaces/{name}</c>.</summary>
    public bool IsPerKeyspace { get; init; }

    /// <inheritdoc cref="Exchange.IsCoordination"/>
    public bool IsCoordination { get; init; }

    /// <summary>Checks what ASP.NET Core ignores in a path that it has matched: upper and lower case, a trailing slash, and text after a catch-all.</summary>
    public bool Matches(ReadOnlySpan<char> path) =>
        path.StartsWith(_prefix, StringComparison.Ordinal)
        && (_suffix.Length == 0 || (path.EndsWith(_suffix, StringComparison.Ordinal) && path.Length > _prefix.Length + _suffix.Length))
        && (_slashes is null || path.Count('/') == _slashes);
}
