using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;

namespace OrleansStore.S3;

/// <summary>An operation of the S3 API.</summary>
/// <param name="Name">Its name in the S3 reference, which is also its label in metrics.</param>
/// <param name="Handler">Answers a request.</param>
/// <param name="Parameters">The query parameters that it takes.</param>
internal sealed record S3Operation(string Name, Func<S3Exchange, Task> Handler, params string[] Parameters)
{
    public static readonly S3Operation Unknown = new(
        nameof(Unknown), static exchange => throw S3Error.NotImplemented.With($"This server does not implement {exchange.Http.Request.Method} at this URL."));

    /// <summary>Its name in the audit log.</summary>
    public string AuditName { get; } = "s3:" + Name;

    /// <summary>The action with which a policy allows it to everyone; null if it is never public.</summary>
    public string? PublicAction { get; init; }

    /// <summary>Those of the headers for an ACL, tags, object lock and conditions that it obeys.</summary>
    public string[] Headers { get; init; } = [];
}
