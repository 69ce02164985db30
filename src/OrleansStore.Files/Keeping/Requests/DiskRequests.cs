using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Hosting;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Placement;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Files.Keeping.Requests;

/// <summary>What an operator can do with a disk.</summary>
internal enum DiskAction
{
    Drain = 1,
    Resume = 2,
    Lost = 3,
    Scrub = 4,
}

/// <summary>Lists the disks of the store, and counts the blocks that lack copies.</summary>
internal sealed class ListDisksRequest : StoreRequest<DiskListing>
{
    public override string OperationName => "list-disks";

    public override void RequireAccess(AccessCheck access) => access.Monitor();

    public override ValueTask<DiskListing> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        DiskListing.ReadAsync(router, context.Timeout * 0.75, cancellationToken);
}

/// <summary>Changes the status of a disk, or starts its scrub, and returns the disk afterwards. Repeating it is harmless.</summary>
internal sealed class ChangeDiskRequest(DiskId id, DiskAction action) : StoreRequest<ListedDisk>
{
    public override string OperationName => "change-disk";

    public override string ChangeDescription => action switch
    {
        DiskAction.Drain => $"disk {id}: drain",
        DiskAction.Resume => $"disk {id}: resume",
        DiskAction.Lost => $"disk {id}: declare it lost",
        _ => $"disk {id}: scrub now",
    };

    public override void RequireAccess(AccessCheck access) => access.Operate();

    public override async ValueTask<ListedDisk> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        var (keeping, disks) = (KeepingService.Of(router), FileRuntime.Of(router).Disks);
        await disks.ConnectAsync(cancellationToken);
        await keeping.Registry.ReadAsync(cancellationToken);
        var view = keeping.Registry.UpdateView();
        var disk = view.Find(id) ?? await FindNamedAsync(keeping, cancellationToken)
            ?? throw new StoreException(ErrorCode.NotFound, $"The store has no disk {id}. `ostore disk list` shows its disks.");
        if (FindObstacle(disk, view) is { } obstacle)
        {
            throw new StoreException(ErrorCode.Unsafe, $"{obstacle} Nothing was changed.");
        }

        if (action == DiskAction.Scrub)
        {
            await disks.ScrubAsync(id, cancellationToken);
        }
        else
        {
            var status = action switch { DiskAction.Drain => DiskStatus.Draining, DiskAction.Lost => DiskStatus.Lost, _ => DiskStatus.Active };
            await keeping.Registry.SetStatusAsync(disk, status, cancellationToken);
        }

        return (await DiskListing.ReadAsync(router, context.Timeout / 2, cancellationToken)).Disks.First(listed => listed.Disk.Id == id);
    }

    // A disk that was lost in the seconds after its first block has no record.
    private async Task<KnownDisk?> FindNamedAsync(KeepingService keeping, CancellationToken cancellationToken) =>
        await keeping.Health.MeasureAsync(cancellationToken) is { } health
            ? health.Places.Where(place => place.Disk == id).Select(health.View.DiskOf).FirstOrDefault()
            : null;

    private string? FindObstacle(KnownDisk disk, DiskView view) => (action, view.Topology.Find(disk.Datacenter)) switch
    {
        (DiskAction.Lost, _) when disk is { IsPresent: true, Status: DiskStatus.Active } =>
            $"Disk {id} is active and answers, so it is not lost. Drain it instead, or check its id.",
        (DiskAction.Resume or DiskAction.Drain, null) => $"The datacenter of disk {id} has been removed.",
        (DiskAction.Resume, { IsDraining: true } datacenter) =>
            $"Disk {id} drains with its datacenter. Run `ostore datacenter resume {datacenter.Name}` first.",
        (DiskAction.Resume or DiskAction.Drain, _) when disk.Owner != SiloId.None && view.Topology.FindSilo(disk.Owner) is null or { State: SiloState.Lost } =>
            $"The silo of disk {id} is lost or has been removed.",
        (DiskAction.Resume, _) when view.Topology.FindSilo(disk.Owner) is { State: SiloState.Draining } silo =>
            $"Disk {id} drains with its silo. Run `ostore silo resume {silo.Name}` first.",
        _ => null,
    };
}
