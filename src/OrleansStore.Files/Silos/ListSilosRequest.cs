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
        var reports = await SiloSurvey.CollectAsync(FileRuntime.Of(router).Disks, cancellationToken);

        // This comparison is newer than the one that each silo has made itself.
        var differences = SiloDifferences.Find(reports);
        return Array.ConvertAll(
            reports, report => report with { Reasons = [.. report.Reasons.Where(static reason => !SiloDifferences.IsDifference(reason)), .. differences] });
    }
}
