namespace OrleansStore.Service.Access.Audit;

/// <summary>The reason for an entry in the audit log.</summary>
internal enum AuditEventKind
{
    /// <summary>A request was refused for a missing credential or right.</summary>
    Refused = 1,

    /// <summary>A request was served in mode <see cref="AccessMode.Audit"/>, but would be refused in mode <see cref="AccessMode.On"/>.</summary>
    WouldRefuse = 2,

    /// <summary>An administrative change was requested and authorized. The entry has its outcome.</summary>
    Change = 3,

    /// <summary>The root token was used for a request that is not an administrative change.</summary>
    RootUse = 4,
}
