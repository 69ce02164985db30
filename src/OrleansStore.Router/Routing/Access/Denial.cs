using OrleansStore.Service.Access;

namespace OrleansStore.Service.Routing.Access;

/// <summary>The reason why a caller may not make a request.</summary>
/// <param name="Caller">The caller, as it was when the request was checked.</param>
/// <param name="Code">The error for the caller.</param>
/// <param name="Message">The explanation for the caller.</param>
internal sealed record Denial(Caller Caller, ErrorCode Code, string Message)
{
    /// <summary>Whether the request is refused. If not, it is only reported.</summary>
    public bool IsEnforced { get; init; }

    /// <summary>Whether a newer table might allow the request.</summary>
    public bool DependsOnTable { get; init; }

    /// <summary>The right that is missing, as the audit log names it.</summary>
    public string? Right { get; init; }

    public string? Keyspace { get; init; }

    /// <summary>The key, lock name or prefix for which the right is missing. The denial owns these bytes.</summary>
    public byte[]? Key { get; init; }

    public StoreException ToException() => new(Code, Message, isTransient: Code == ErrorCode.AccessStale);
}
