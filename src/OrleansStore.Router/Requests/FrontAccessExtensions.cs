using System.Security.Claims;
using OrleansStore.Placement;
using OrleansStore.Service.Pipeline;

namespace OrleansStore.Service.Requests;

/// <summary>The checks that a front makes before it has a request.</summary>
/// <remarks>
/// Each takes the name of the operation for the audit log. A refusal is reported there, and thrown as a <see cref="StoreException"/>. They do not replace the
/// check of the request itself.
/// </remarks>
internal static class FrontAccessExtensions
{
    private static readonly FrontCheck Monitoring = new("health", static access => access.Monitor());

    /// <summary>
    /// Refuses, in mode on, a caller that may not learn whether its request is valid or its keyspace exists. A null keyspace is the default one.
    /// </summary>
    public static ValueTask RequireEntryAsync(
        this IStoreService store, string operation, string? keyspace, RequestContext context, CancellationToken cancellationToken) =>
        store.Gate is not { } gate || gate.MayEnter(keyspace ??= Keyspace.DefaultName, context.Principal)
            ? default
            : EnterAsync(gate, new EntryCheck(operation, keyspace), context, cancellationToken);

    /// <summary>Whether the caller may see monitoring data. Nothing is reported.</summary>
    public static bool MayMonitor(this IStoreService store, ClaimsPrincipal principal) =>
        store.Gate?.FindDenial(Monitoring, new RequestContext(TimeSpan.Zero, principal)) is not { IsEnforced: true };

    /// <summary>Requires the right <c>monitor</c> for data that the front serves itself.</summary>
    public static async ValueTask RequireMonitorAsync(this IStoreService store, string operation, RequestContext context, CancellationToken cancellationToken)
    {
        var check = new FrontCheck(operation, static access => access.Monitor());
        await RequireAsync(store, check, context, cancellationToken);
        store.Gate?.Audit.ReportUse(check, context);
    }

    /// <summary>Requires a credential with the right <c>admin</c>, in every mode.</summary>
    public static ValueTask RequireAdministratorAsync(
        this IStoreService store, string operation, RequestContext context, CancellationToken cancellationToken) =>
        RequireAsync(store, new FrontCheck(operation, static access => access.Administer()), context, cancellationToken);

    /// <summary>Requires a valid credential, in every mode.</summary>
    public static ValueTask RequireAuthenticatedAsync(
        this IStoreService store, string operation, RequestContext context, CancellationToken cancellationToken) =>
        RequireAsync(store, new FrontCheck(operation, static access => access.Authenticate()), context, cancellationToken);

    /// <summary>Returns the parts of a range of keys that the caller may read in an opened keyspace, in order.</summary>
    public static async ValueTask<KeyRange[]> ListReadablePartsAsync(
        this IStoreService store, string operation, KeyRange range, ReadConsistency consistency, RequestContext context, CancellationToken cancellationToken)
    {
        KeyRange[] parts = [range];
        var check = new FrontCheck(operation, access =>
        {
            if (access.Limits is { } rights)
            {
                access.At(consistency).InKeyspace();
                parts = [.. rights.ReadablePartsOf(range)];
            }
        });
        await RequireAsync(store, check, context, cancellationToken);
        return parts;
    }

    private static async ValueTask EnterAsync(AccessGate gate, EntryCheck check, RequestContext context, CancellationToken cancellationToken) =>
        await gate.EnterAsync(check, context, cancellationToken);

    private static async ValueTask RequireAsync(IStoreService store, FrontCheck check, RequestContext context, CancellationToken cancellationToken)
    {
        if (store.Gate is { } gate)
        {
            await gate.AuthorizeAsync(check, context, cancellationToken);
        }
    }
}
