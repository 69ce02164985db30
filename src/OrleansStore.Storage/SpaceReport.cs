using OrleansStore.Storage.Files;
using OrleansStore.Storage.Space;

namespace OrleansStore.Storage;

/// <summary>The free space of a volume at the last measurement, and its reserve.</summary>
/// <param name="State">The operations that the free space allows.</param>
/// <param name="AvailableBytes">The number of bytes that can still be written.</param>
/// <param name="ReserveBytes">The free space below which client writes are refused.</param>
/// <param name="VolumeBytes">The size of the volume.</param>
public readonly record struct SpaceReport(DiskSpaceState State, long AvailableBytes, long ReserveBytes, long VolumeBytes)
{
    /// <summary>The configured reserve. <see cref="ReserveBytes"/> is larger if rewriting the largest bucket needs more.</summary>
    internal long MinReserveBytes => ReserveBytes - RewriteBytes;

    internal long RewriteBytes { get; init; }

    internal InodeSpace Inodes { get; init; }

    /// <inheritdoc cref="DiskSpace.BallastBytes"/>
    internal long BallastBytes { get; init; }

    /// <summary>The space for replacing the files that hold the topology. Those writes are never refused, so every use must leave it free.</summary>
    internal long ReplacementBytes { get; init; }

    /// <inheritdoc cref="SpaceLevels.NearlyExhausted"/>
    internal bool IsNearlyExhausted => AvailableBytes < SpaceLevels.NearlyExhausted(MinReserveBytes);

    internal long SpaceFor(SpaceUse use) =>
        AvailableBytes + (use >= SpaceUse.Relief ? BallastBytes : 0) - SpaceLevels.Of(use, MinReserveBytes) - ReplacementBytes;
}
