using System.Globalization;
using OrleansStore.Cli.Rendering;
using OrleansStore.Contract;
using OrleansStore.Storage.Space;

namespace OrleansStore.Cli.Disks;

/// <summary>Describes disks and blocks for people.</summary>
internal static class DiskText
{
    public static string Summary(DisksAnswer answer) => answer.Blocks switch
    {
        null => TerminalText.Plain(answer.Problem ?? "The blocks could not be counted."),
        { Degraded: 0, Damaged: 0, Pending: 0 } blocks => $"{blocks.Total} blocks with {ByteText.Of(blocks.Bytes)}; none is degraded or damaged",
        var blocks => $"{blocks.Total} blocks with {ByteText.Of(blocks.Bytes)}; {blocks.Degraded} degraded, {blocks.Damaged} damaged, "
            + $"{blocks.Pending} waiting to be repaired or moved",
    };

    public static IEnumerable<string> Table(IEnumerable<DiskEntry> disks)
    {
        var table = new TextTable("disk", "datacenter", "silo", "state", "#blocks", "#file bytes", "#free", "#size", "scrub");
        foreach (var disk in disks)
        {
            table.Add(
                disk.Id, disk.Datacenter, disk.Silo, $"{disk.State}{(disk.Failed ? ", failed" : "")}{(disk.Reachable ? "" : ", unreachable")}",
                disk.Blocks is { } blocks ? $"{blocks}" : "?", SizeOf(disk.BlockBytes), SizeOf(disk.FreeBytes), SizeOf(disk.CapacityBytes), ScrubOf(disk));
        }

        return table.Lines();
    }

    private static string SizeOf(long? bytes) => bytes is { } known ? ByteText.Of(known) : "?";

    private static string ScrubOf(DiskEntry disk) =>
        disk.ScrubPercent is { } percent ? $"running, {percent} %"
        : disk.ScrubbedAt is { } at ? DateTimeOffset.FromUnixTimeMilliseconds(at.UnixMilliseconds).ToString("yyyy-MM-dd HH:mm'Z'", CultureInfo.InvariantCulture)
        : "none yet";
}
