using OrleansStore.Files.Channels;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;

namespace OrleansStore.Files.Transfer;

/// <summary>The way to a reachable disk. Exactly one of <paramref name="Local"/> and <paramref name="Channel"/> is set.</summary>
/// <param name="Report">The latest report of the disk.</param>
/// <param name="Local">The disk, if this process serves it.</param>
/// <param name="Channel">The channel to the neighbor that serves the disk or passes requests on to it.</param>
internal sealed record DiskRoute(DiskReport Report, IDisk? Local, BlockChannel? Channel);
