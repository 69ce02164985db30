using OrleansStore.Contract;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping;
using OrleansStore.Files.Keeping.Requests;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.Disks;

/// <summary>Lists and administers disks. Repeating a request is harmless, so it needs no id.</summary>
internal static class DiskHandler
{
    public static async Task ListAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        var (disks, health, problem) = await exchange.AdministerAsync(new ListDisksRequest());
        var blocks = health is null ? null : new BlockCounts(health.Blocks, health.Bytes, health.Degraded, health.Damaged, health.Pending);
        await Reply.JsonAsync(exchange, new DisksAnswer([.. disks.Where(static disk => !disk.IsHistory).Select(EntryOf)], blocks, problem));
    }

    public static async Task ChangeAsync(Exchange exchange, DiskAction action)
    {
        exchange.ReadQuery();
        if (!DiskId.TryParse(exchange.Target.Path.ToString().Split('/')[3], out var id))
        {
            throw ProblemException.BadRequest("The id of a disk has 16 hexadecimal digits. GET /v1/disks lists the ids.");
        }

        await Reply.JsonAsync(exchange, EntryOf(await exchange.AdministerAsync(new ChangeDiskRequest(id, action))));
    }

    private static DiskEntry EntryOf(ListedDisk listed)
    {
        var (disk, current) = (listed.Disk, listed.Disk.IsPresent ? listed.Report : null);
        var state = disk.Status switch
        {
            DiskStatus.Active => DiskEntry.Active,
            DiskStatus.Lost => DiskEntry.Lost,
            _ => listed.IsDrained ? DiskEntry.Drained : DiskEntry.Draining,
        };
        return new DiskEntry(
            $"{disk.Id}", listed.Datacenter, disk.Silo, state, disk.IsPresent, listed.CapacityBytes, current?.FreeBytes, current?.BusyBytes,
            listed.Named?.Blocks, listed.Named?.Bytes, listed.Report?.HasFailed ?? false, current?.ScrubPercent, listed.Report?.ScrubbedAt);
    }
}
