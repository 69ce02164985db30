using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>Reaches the records of access control through the router of the default keyspace, without passing the pipeline.</summary>
internal sealed class RoutedAccessRecords(KeyspaceRouter router) : IAccessRecordStore
{
    public async ValueTask<ReadResult> ReadAsync(StoreKey key, TimeSpan timeout) =>
        (await router.Reader.ReadAsync(key, ReadConsistency.Linearizable, ContextOf(timeout), CancellationToken.None)).Result;

    public ValueTask<ScanReply> ScanAsync(ScanRequest request, TimeSpan timeout) =>
        router.Scanner.ScanAsync(request, ContextOf(timeout), CancellationToken.None);

    public async ValueTask<WriteResult> WriteAsync(Transaction transaction, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var plan = await WritePlanner.PlanAsync(router, transaction, cancellationToken);
        return (await router.Writer.WriteAsync(plan, default, ContextOf(timeout), cancellationToken)).Result;
    }

    private RequestContext ContextOf(TimeSpan timeout) =>
        new(timeout > TimeSpan.Zero && timeout < router.Options.MaxTimeout ? timeout : router.Options.MaxTimeout, InternalPrincipal.Administration);
}
