using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Placement;

namespace OrleansStore.Files.Tests.Keeping;

/// <summary>Builds views and copies from short texts. Disk 21 is the first disk of datacenter 2, and each disk has a silo of its own.</summary>
/// <remarks>
/// A suffix of a disk gives its state: <c>j</c> just left, <c>a</c> away, <c>A</c> long away, <c>d</c> draining, <c>l</c> lost, <c>f</c> full, <c>u</c> not
/// swept, and <c>%</c> with a number for the fill. A copy with <c>!</c> is damaged.
/// </remarks>
internal static class PlannerScene
{
    public static DatacenterId Dc(int number) => new((ushort)number);

    public static Topology TopologyOf(int datacenters, Func<Datacenter, Datacenter>? change = null) => Topology.Create(new TopologyDraft
    {
        Datacenters = [.. Enumerable.Range(1, datacenters).Select(static number => new Datacenter(Dc(number), $"dc{number}"))
            .Select(change ?? (static each => each))],
    });

    public static DiskView ViewOf(string disks, Topology? topology = null)
    {
        var known = disks.Split(' ').Select(DiskOf).ToList();
        return new DiskView(topology ?? TopologyOf(known.Max(static disk => disk.Datacenter.Value)), known, Presence.Away);
    }

    public static CopySet CopiesOf(string copies) =>
        new(copies.Split(' ').Select(static copy => PlaceOf(DiskOf(copy[..2])) with { IsDamaged = copy.EndsWith('!') }));

    public static CopyPlace PlaceOf(KnownDisk disk) => new(disk.Datacenter, disk.Id);

    /// <summary>Describes a move: <c>+31</c> adds a copy, <c>+31-32</c> replaces one, and <c>-32</c> removes one.</summary>
    public static string Describe(CopyMove? move) => move is null ? "nothing"
        : move.Surplus is { } surplus ? $"{move.Reason} -{surplus.Disk.Value}"
        : $"{move.Reason} {string.Join(' ', move.Targets.Select(TextOf))}";

    private static string TextOf(CopyTarget target) => $"+{target.Disk.Id.Value}{(target.Replaced is { } old ? $"-{old.Disk.Value}" : "")}";

    private static KnownDisk DiskOf(string text) => new(new DiskId(ulong.Parse(text[..2], provider: null)), Dc(text[0] - '0'), text[..2])
    {
        Presence = text.Contains('j') ? Presence.JustLeft : text.Contains('a') ? Presence.Away : text.Contains('A') ? Presence.LongAway : Presence.Present,
        Status = text.Contains('d') ? DiskStatus.Draining : text.Contains('l') ? DiskStatus.Lost : DiskStatus.Active,
        HasSpace = !text.Contains('f'),
        IsSwept = !text.Contains('u'),
        FillPercent = text.Split('%') is [_, var fill] ? int.Parse(fill, provider: null) : 0,
    };
}
