namespace OrleansStore.Client;

/// <summary>Similar requests that the store would refuse in the mode <see cref="AccessMode.On"/>.</summary>
/// <param name="Operation">The operation of the last one.</param>
/// <param name="Count">How many there were.</param>
/// <param name="LastSeen">When the last one arrived.</param>
public sealed record AuditedRefusal(string Operation, long Count, DateTimeOffset LastSeen)
{
    /// <summary>The user, or null if the credential was not accepted.</summary>
    public string? User { get; init; }

    /// <summary>The name of the missing right, or null if the reason is another.</summary>
    public string? Right { get; init; }

    /// <summary>The keyspace, or null for a right of the whole store.</summary>
    public string? Keyspace { get; init; }

    /// <summary>The common prefix of the keys, as text for display, or null if the requests had no key.</summary>
    public string? Prefix { get; init; }

    /// <summary>The explanation for the last request, or null.</summary>
    public string? Reason { get; init; }
}
