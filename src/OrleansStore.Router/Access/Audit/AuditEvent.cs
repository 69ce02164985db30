namespace OrleansStore.Service.Access.Audit;

/// <summary>An entry of the audit log. It never contains a value or a secret, but its texts may come from callers.</summary>
/// <param name="Kind">The reason for the entry.</param>
/// <param name="Datacenter">The datacenter that received the request.</param>
/// <param name="Operation">The name of the request, such as <c>write</c> or <c>delete-user</c>.</param>
/// <param name="User">The name of the caller's user; null if its credential was not accepted.</param>
internal sealed record AuditEvent(AuditEventKind Kind, string Datacenter, string Operation, string? User)
{
    /// <summary>The id of the caller's credential, if it has one.</summary>
    public string? CredentialId { get; init; }

    /// <summary>The certificate name or the OpenID subject of that credential, if it has one.</summary>
    public string? Subject { get; init; }

    /// <summary>The user that made the request on behalf of <see cref="User"/>, if any.</summary>
    public string? Impersonator { get; init; }

    /// <summary>The network address of the caller, if the front knows it.</summary>
    public string? Address { get; init; }

    /// <summary>The right that the caller lacks, such as <c>read</c> or <c>operate</c>.</summary>
    public string? Right { get; init; }

    /// <summary>The keyspace in which the caller lacks the right.</summary>
    public string? Keyspace { get; init; }

    /// <summary>The key, lock name or common prefix of the range for which the caller lacks the right.</summary>
    public ReadOnlyMemory<byte>? Key { get; init; }

    /// <summary>The object and content of a change, or the reason why a credential was not accepted.</summary>
    public string? Detail { get; init; }

    /// <summary>The error with which the request ended; null if it succeeded.</summary>
    public ErrorCode? Error { get; init; }
}
