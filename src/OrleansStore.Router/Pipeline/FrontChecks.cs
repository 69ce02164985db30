using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Service.Pipeline;

/// <summary>The check that a front makes before it parses a request or opens its keyspace.</summary>
internal sealed class EntryCheck(string operation, string keyspace) : GuardedRequest
{
    public override string AuditName => operation;

    public override void RequireEntry(AccessCheck access) => access.Enter(keyspace);

    public override void RequireAccess(AccessCheck access) => RequireEntry(access);
}

/// <summary>Another check that a front asks for, for example before it serves the metrics itself.</summary>
internal sealed class FrontCheck(string operation, Action<AccessCheck> require) : GuardedRequest
{
    public override string AuditName => operation;

    public override void RequireAccess(AccessCheck access) => require(access);
}
