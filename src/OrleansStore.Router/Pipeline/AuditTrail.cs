using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Audit;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Pipeline;

/// <summary>Turns the refusals and the administrative changes in one keyspace into entries of the audit log.</summary>
internal sealed class AuditTrail(KeyspaceRouter router)
{
    /// <summary>The user of changes that the hosting application makes directly. No user can have this name.</summary>
    public const string HostName = "(host)";

    private IAuditLog? Log => router.Access.Options.AuditLog;

    public void Report(GuardedRequest request, RequestContext context, Denial denial)
    {
        // An outdated table is an outage, and says nothing about the caller.
        if (denial is { Code: ErrorCode.AccessStale, DependsOnTable: true })
        {
            return;
        }

        Log?.Write(EntryOf(denial.IsEnforced ? AuditEventKind.Refused : AuditEventKind.WouldRefuse, request, context, denial.Caller) with
        {
            Right = denial.Right,
            Keyspace = denial.Keyspace,
            Key = denial.Key is { } key ? key : default(ReadOnlyMemory<byte>?),
            Detail = denial.Caller.Rejection,
            Error = denial.Code,
        });
    }

    /// <summary>Reports an authorized request that is not an administrative change, if it uses the root token.</summary>
    public void ReportUse(GuardedRequest request, RequestContext context)
    {
        if (context.Principal is Caller root && (root.Impersonator ?? root).Kind == CallerKind.Root)
        {
            Log?.Write(EntryOf(AuditEventKind.RootUse, request, context, root) with { Keyspace = router.CheckedKeyspace.Name });
        }
    }

    /// <summary>Reports an administrative change that has ended.</summary>
    public void ReportChange(GuardedRequest request, RequestContext context, string description, ErrorCode? error)
    {
        var entry = EntryOf(AuditEventKind.Change, request, context, context.Principal as Caller ?? router.Access.Authenticator.Anonymous);
        Log?.Write(entry with
        {
            User = context.Principal is InternalPrincipal ? HostName : entry.User,
            Keyspace = router.IsDefault ? null : router.CheckedKeyspace.Name,
            Detail = description,
            Error = error,
        });
    }

    private AuditEvent EntryOf(AuditEventKind kind, GuardedRequest request, RequestContext context, Caller caller) =>
        new(kind, router.Datacenter, request.AuditName, caller.Name)
        {
            CredentialId = caller.Credential?.Id,
            Subject = caller.Credential?.Subject,
            Impersonator = caller.Impersonator?.Name,
            Address = context.Address?.ToString(),
        };
}
