using System.Collections.Immutable;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Health;
using OrleansStore.Files.Keeping.Hosting;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Files.Keeping.Requests;

/// <summary>A disk as operators see it.</summary>
/// <param name="Disk">Its place and status.</param>
/// <param name="Datacenter">The name of its datacenter.</param>
/// <param name="Report">Its latest report; null if it has sent none since this process started.</param>
/// <param name="CapacityBytes">The size of its volume.</param>
/// <param name="Named">The number of blocks that name it, and their bytes; null if the blocks could not be counted.</param>
internal sealed record ListedDisk(KnownDisk Disk, string Datacenter, DiskReport? Report, long CapacityBytes, (long Blocks, long Bytes)? Named)
{
    /// <summary>Whether the disk can be taken out. A copy that no record names yet may still be named, so the disk itself must be empty.</summary>
    public bool IsDrained =>
        Disk is { Status: DiskStatus.Draining, IsPresent: true } && Report is { IsEmpty: true, AcceptsCopies: false } && Named?.Blocks == 0;

    /// <summary>Whether the disk is of no more interest, because it is lost and gone, and its blocks are restored.</summary>
    public bool IsHistory => Disk is { Status: DiskStatus.Lost, IsPresent: false } && Named?.Blocks == 0;
}

/// <summary>The disks of the store, and the state of its blocks.</summary>
/// <param name="Disks">The disks by datacenter and id.</param>
/// <param name="Health">The blocks; null if they could not be counted.</param>
/// <param name="Problem">Why the blocks could not be counted.</param>
internal sealed record DiskListing(ImmutableArray<ListedDisk> Disks, BlockHealth? Health, string? Problem)
{
    /// <summary>Lists the disks. Operators need that most in an outage, so it succeeds even if buckets do not answer.</summary>
    public static async ValueTask<DiskListing> ReadAsync(KeyspaceRouter router, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var (keeping, disks) = (KeepingService.Of(router), FileRuntime.Of(router).Disks);
        using var expired = new CancellationTokenSource(timeout, router.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(expired.Token, cancellationToken);
        BlockHealth? health = null;
        string? problem = null;
        try
        {
            await disks.ConnectAsync(either.Token);
            health = await keeping.Health.MeasureAsync(either.Token) ?? new BlockHealth([], keeping.Registry.UpdateView());
        }
        catch (Exception failure) when (failure is StoreException || (failure is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            problem = $"The blocks could not be counted. {(failure is StoreException ? failure.Message : "Some buckets did not answer in time.")}";
        }

        var view = health?.View ?? keeping.Registry.UpdateView();
        var listed = view.Disks.Concat(health?.Places.Select(view.DiskOf) ?? []).DistinctBy(static disk => disk.Id).Select(disk =>
        {
            var report = disks.Reports.FirstOrDefault(report => report.Id == disk.Id);
            var capacity = report?.CapacityBytes ?? keeping.Registry.Records.FirstOrDefault(record => record.Id == disk.Id)?.CapacityBytes ?? 0;
            return new ListedDisk(disk, view.NameOf(disk.Datacenter), report, capacity, health?.CountOn(disk.Id));
        });
        return new DiskListing([.. listed], health, problem);
    }
}
