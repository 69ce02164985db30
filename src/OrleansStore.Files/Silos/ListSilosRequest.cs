using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Files.Silos;

/// <summary>Collects the reports of all silos that respond. It needs no majority, and wakes no bucket.</summary>
/// <remarks>It is in this project because the channels of blocks are the only connections that reach every silo of every datacenter.</remarks>
internal sealed class ListSilosRequest : StoreRequest<SiloReport[]>
{
    public override string OperationName => "list-silos";

    public override void RequireAccess(AccessCheck access) => access.Monitor();

    public override async ValueTask<SiloReport[]> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        var reports = await FileRuntime.Of(router).Disks.CollectSiloReportsAsync(cancellationToken);

        // A report can arrive twice while the links pass from one silo to another.
        return
        [
            .. reports.Select(SiloReport.TryDecode).OfType<SiloReport>().DistinctBy(static report => (report.Datacenter, report.Silo))
                .OrderBy(static report => report.Datacenter, StringComparer.Ordinal).ThenBy(static report => report.Silo, StringComparer.Ordinal),
        ];
    }
}
