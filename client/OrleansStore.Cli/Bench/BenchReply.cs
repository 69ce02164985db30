namespace OrleansStore.Cli.Bench;

/// <summary>The result of one request.</summary>
/// <param name="Error">The error code, or null if the request succeeded.</param>
/// <param name="Revision">The revision that was read or written, or 0 if the response has none.</param>
internal readonly record struct BenchReply(string? Error, ulong Revision)
{
    /// <summary>There is no such record.</summary>
    public const string NotFound = "not-found";

    /// <summary>A condition did not hold.</summary>
    public const string PreconditionFailed = "precondition-failed";

    /// <summary>The connection could not be established.</summary>
    public const string NotConnected = "not-connected";

    /// <summary>The connection broke before the answer.</summary>
    public const string ConnectionLost = "connection-lost";

    /// <summary>No response arrived in time, not even a timeout error.</summary>
    public const string NoAnswer = "no-answer";

    /// <summary>The response is not valid HTTP/1.1.</summary>
    public const string BadAnswer = "bad-answer";

    public static BenchReply Served(ulong revision) => new(null, revision);

    public static BenchReply Failed(string error) => new(error, 0);
}
