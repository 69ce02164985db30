namespace OrleansStore.Http;

/// <summary>The headers of the interface that no RFC defines.</summary>
internal static class HeaderNames
{
    public const string RequestId = "OrleansStore-Request-Id";
    public const string Bucket = "OrleansStore-Bucket";
    public const string AppliedIndex = "OrleansStore-Applied-Index";

    /// <summary>The position token: how much of the store the caller has seen with this answer.</summary>
    public const string Position = "OrleansStore-Position";
    public const string Expires = "OrleansStore-Expires";

    /// <summary>The lease that a record belongs to. Absent if it has none.</summary>
    public const string Lease = "OrleansStore-Lease";

    /// <summary>The flags of a record, in decimal. Absent if they are 0.</summary>
    public const string Flags = "OrleansStore-Flags";
    public const string Timeout = "OrleansStore-Timeout";
    public const string IdempotencyKey = "Idempotency-Key";
    public const string Session = "OrleansStore-Session";

    /// <summary>The longest time in milliseconds for which a watch may send nothing. The answer repeats the header if the server honours it.</summary>
    public const string Heartbeat = "OrleansStore-Heartbeat";

    /// <summary>Shows that a script of the store's own origin made a request that uses the login cookie.</summary>
    public const string Console = "OrleansStore-Console";

    /// <summary>Asks for the steps of the request in <see cref="ServerTiming"/>.</summary>
    public const string Explain = "OrleansStore-Explain";
    public const string ServerTiming = "Server-Timing";
    public const string LastEventId = "Last-Event-ID";
    public const string FetchSite = "Sec-Fetch-Site";
}
