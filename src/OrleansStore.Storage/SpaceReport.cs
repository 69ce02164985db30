using OrleansStore.Storage.Files;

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

    /// <summary>Whether half of the reserve is used. The other half must last until the buckets have moved away.</summary>
    internal bool IsNearlyExhausted => AvailableBytes < MinReserveBytes / 2;

    internal long SpaceFor(SpaceUse use) => AvailableBytes + (use >= SpaceUse.Relief ? BallastBytes : 0) - use switch
    {
        SpaceUse.Entries => MinReserveBytes / 6,
        SpaceUse.Snapshot => MinReserveBytes / 8,

        // Buckets must also be able to leave if another program has taken most of the reserve.
        SpaceUse.Relief => Math.Min(MinReserveBytes / 16, 1 << 20),
        SpaceUse.Membership => Math.Min(MinReserveBytes / 32, 128 << 10),
        _ => Math.Min(MinReserveBytes / 128, 32 << 10),
    };
}
