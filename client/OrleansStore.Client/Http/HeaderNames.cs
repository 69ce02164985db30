namespace OrleansStore.Client.Http;

/// <summary>The headers that the client sends or reads.</summary>
internal static class HeaderNames
{
    public const string Authorization = "Authorization";
    public const string Timeout = "OrleansStore-Timeout";
    public const string IdempotencyKey = "Idempotency-Key";
    public const string Session = "OrleansStore-Session";
    public const string IfMatch = "If-Match";
    public const string IfNoneMatch = "If-None-Match";
    public const string ContentType = "Content-Type";
    public const string EntityTag = "ETag";
    public const string Position = "OrleansStore-Position";
    public const string Expires = "OrleansStore-Expires";

    /// <summary>The lease of a record. The header is absent if the record has none.</summary>
    public const string Lease = "OrleansStore-Lease";
    public const string Flags = "OrleansStore-Flags";
    public const string RetryAfter = "Retry-After";
    public const string TraceParent = "traceparent";
    public const string TraceState = "tracestate";
}
