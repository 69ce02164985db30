using OrleansStore.Service.Access.Audit;
using OrleansStore.Service.Access.Modes;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Service.Access;

/// <summary>The access control settings of a process.</summary>
internal sealed record AccessOptions
{
    public static readonly TimeSpan DefaultGrace = TimeSpan.FromHours(1);

    /// <summary>The least strict mode that the process obeys, whatever mode the store has.</summary>
    public AccessMode Mode { get; init; } = AccessMode.Off;

    /// <summary>Whether the operator has chosen a store that serves everyone, also beyond loopback.</summary>
    public bool IsOffByChoice { get; init; }

    /// <summary>Whether the operator has stated that clients reach the HTTP API over TLS, which may end at a proxy.</summary>
    public bool IsHttpEncrypted { get; init; }

    /// <summary>How long a process with an outdated table still serves requests that need no other datacenter. Zero fails closed.</summary>
    public TimeSpan Grace { get; init; } = DefaultGrace;

    /// <summary>The stored mode; null if the engine has none.</summary>
    public IAccessModeStore? Modes { get; init; }

    /// <summary>The summary of mode <see cref="AccessMode.Audit"/>, which the <see cref="AuditLog"/> fills; null if the engine has none.</summary>
    public RefusalSummary? Refusals { get; init; }

    /// <summary>The root token; null if the process can have none.</summary>
    public IRootTokenSource? RootToken { get; init; }

    /// <summary>The audit log; null for none.</summary>
    public IAuditLog? AuditLog { get; init; }

    /// <summary>The scheduler and logger of the datacenter, which sets them itself.</summary>
    public FollowerEnvironment? Environment { get; init; }
}
