namespace OrleansStore.Contract.Collections;

/// <summary>The paths of collections. They also exist under the prefix of a keyspace.</summary>
/// <remarks>
/// A name is one segment of the path, so its slashes are written as <c>%2F</c>. <see cref="CollectionJson"/> and <see cref="QueryJson"/> convert the bodies.
/// <code>
/// GET    /v1/collections?prefix=&amp;cursor=&amp;limit=                                 → CollectionPage
/// GET    /v1/collections/{name}?nearby=true                                     → CollectionStatus
/// PUT    /v1/collections/{name}?nearby=true                   CollectionChange  → CollectionStatus
/// POST   /v1/collections/{name}/query                         IndexQuery        → IndexPage; also on a multiplexed connection
/// GET    /v1/collections/{name}/documents?cursor=&amp;limit=                        → DocumentsAnswer
/// POST   /v1/collections/{name}/documents                     PutDocumentsBody  → PutDocumentsAnswer
/// PUT    /v1/collections/{name}/indexes/{index}               IndexDefinition   → IndexAnswer
/// GET    /v1/collections/{name}/indexes/{index}                                 → IndexAnswer
/// DELETE /v1/collections/{name}/indexes/{index}                                 → IndexAnswer
/// POST   /v1/collections/{name}/indexes/{index}/rebuild                         → IndexAnswer
/// GET    /v1/collections/{name}/indexes/{index}/verify?cursor=                  → IndexDifferences
/// </code>
/// Every success has the status 200.
/// </remarks>
internal static class CollectionPaths
{
    public const string Root = "/v1/collections";
    public const string QuerySuffix = "/query";
    public const string DocumentsSuffix = "/documents";

    /// <summary>The longest body of a request.</summary>
    public const int MaxBodyBytes = 256 * 1024;

    public static string List(string prefix, string? start, int limit) =>
        FormattableString.Invariant($"{Root}?prefix={Escape(prefix)}&limit={limit}{(start is null ? "" : $"&cursor={Escape(start)}")}");

    public static string Collection(string name, bool prefersNearby = false) => $"{Root}/{Escape(name)}{(prefersNearby ? "?nearby=true" : "")}";

    public static string Query(string name) => Collection(name) + QuerySuffix;

    public static string Verify(string name, string index, string? cursor) =>
        $"{Collection(name)}/indexes/{Escape(index)}/verify{(cursor is null ? "" : $"?cursor={Escape(cursor)}")}";

    private static string Escape(string text) => PercentEncoding.EncodeSegment(text);
}
