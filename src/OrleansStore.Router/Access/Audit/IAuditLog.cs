namespace OrleansStore.Service.Access.Audit;

/// <summary>Receives refusals, administrative changes and uses of the root token.</summary>
/// <remarks>It is called on the path of requests, so it must neither wait nor throw. Safe for concurrent use.</remarks>
internal interface IAuditLog
{
    void Write(AuditEvent entry);
}
