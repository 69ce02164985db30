using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests.Access;

/// <summary>Reads or changes the current table of users, roles and credentials. Only administrators may do that, in every mode.</summary>
internal abstract class TableRequest<TResult> : StoreRequest<TResult>
{
    public sealed override void RequireAccess(AccessCheck access) => access.Administer();

    public sealed override ValueTask<TResult> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        TableWriter.CommitAsync(
            router.Access,
            table =>
            {
                // The table is now current, and a change commits only on this table. A revoked administrator therefore cannot grant itself new rights.
                var (caller, now) = (router.Access.RequireAdministrator(context.Principal), router.Access.Wall());
                var change = Plan(table, now);
                if (!change.Writes.IsEmpty && router.Access.Mode == AccessMode.On && caller.Kind != CallerKind.Root
                    && table.HasAdministrator(now) && !AccessRecords.Preview(table, change.Writes).HasAdministrator(now))
                {
                    throw new StoreException(
                        ErrorCode.Unsafe,
                        "No administrator with a valid credential would remain, so nothing changed. Create another one first, or use a root token.");
                }

                return change;
            },
            context.Timeout,
            cancellationToken);

    /// <summary>Computes the result, and the writes if the request changes the table.</summary>
    protected abstract TableChange<TResult> Plan(AccessTable table, WallTime now);
}
