namespace OrleansStore.Service.Access.Audit;

/// <summary>Similar requests that mode <see cref="AccessMode.On"/> would refuse. Its texts have passed <see cref="AuditText"/>.</summary>
/// <param name="User">The name of the callers' user; null if their credential was not accepted.</param>
/// <param name="Right">The right that they lack.</param>
/// <param name="Keyspace">The keyspace in which they lack it.</param>
/// <param name="Prefix">The longest common prefix of their keys; null if the requests name no key.</param>
/// <param name="Count">The number of requests.</param>
/// <param name="Operation">The operation of the last request.</param>
/// <param name="Reason">The explanation for the last request, if there is one.</param>
/// <param name="LastSeen">The time of the last request.</param>
internal sealed record RefusalGroup(
    string? User, string? Right, string? Keyspace, string? Prefix, long Count, string Operation, string? Reason, WallTime LastSeen);
