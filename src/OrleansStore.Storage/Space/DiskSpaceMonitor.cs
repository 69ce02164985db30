using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Space;

/// <summary>
/// Decides which writes the measured free space allows (invariant "a failed fsync is final"). The class is pure: the driver takes the measurements.
/// </summary>
/// <remarks>
/// <para>A state is entered below its threshold and left only one eighth above it, so that deleting one file does not make the state flap.</para>
/// <para>Puts are refused below the reserve. Deletes continue down to a quarter of it, so that a full store can be emptied.</para>
/// <para>A snapshot replaces the previous one only once it is durable, so the threshold for puts is at least 1.5 times the largest snapshot.</para>
/// <para>Not safe for concurrent use.</para>
/// </remarks>
public sealed class DiskSpaceMonitor
{
    private const int HysteresisDivisor = 8;

    private readonly int _reservePercent;
    private readonly long _minReserveBytes;
    private readonly long _maxReserveBytes;
    private readonly int _maxReservePercent;

    // Space that is reported as free but cannot be used, because a quota is smaller than the volume.
    private long _hiddenBytes;

    // Space that is reported as free while no file can be created, for example because the volume has no inodes left.
    private long _hiddenFromFiles;

    /// <param name="reservePercent">The part of the volume kept free, in percent.</param>
    /// <param name="minReserveBytes">The minimum number of bytes kept free.</param>
    public DiskSpaceMonitor(int reservePercent, long minReserveBytes)
        : this(reservePercent, minReserveBytes, long.MaxValue, 100)
    {
    }

    /// <param name="options">The options that define the reserve.</param>
    public DiskSpaceMonitor(StorageOptions options)
        : this(options.ReservePercent, options.MinReserveBytes, options.MaxReserveBytes, options.MaxReservePercent)
    {
    }

    private DiskSpaceMonitor(int reservePercent, long minReserveBytes, long maxReserveBytes, int maxReservePercent) =>
        (_reservePercent, _minReserveBytes, _maxReserveBytes, _maxReservePercent) = (reservePercent, minReserveBytes, maxReserveBytes, maxReservePercent);

    /// <summary>The state as of the last update; <see cref="DiskSpaceState.Ample"/> before the first.</summary>
    public DiskSpaceState State => Report.State;

    /// <summary>The result of the last update.</summary>
    public SpaceReport Report { get; private set; } = new(DiskSpaceState.Ample, long.MaxValue, 0, 0);

    /// <summary>The reserve on a volume of this size, in bytes.</summary>
    public long ReserveBytes(long totalBytes)
    {
        var wanted = Math.Min(Math.Max(_minReserveBytes, PartOf(totalBytes, _reservePercent)), _maxReserveBytes);
        return _maxReservePercent < 100 ? Math.Min(wanted, PartOf(totalBytes, _maxReservePercent)) : wanted;
    }

    /// <summary>Updates the state from a measurement.</summary>
    /// <returns>The new state.</returns>
    public DiskSpaceState Update(DiskSpace space) => Update(space, largestSnapshotBytes: 0);

    /// <summary>Updates the state from a measurement.</summary>
    /// <param name="space">The measurement.</param>
    /// <param name="largestSnapshotBytes">The size of the largest snapshot. Its replacement needs the same amount of additional space.</param>
    /// <returns>The new state.</returns>
    public DiskSpaceState Update(DiskSpace space, long largestSnapshotBytes)
    {
        var available = Math.Max(0, space.AvailableBytes - Math.Max(_hiddenBytes, _hiddenFromFiles));
        var reserve = ReserveBytes(space.TotalBytes);
        var threshold = Math.Max(reserve, SpaceLevels.ToRewrite(largestSnapshotBytes));
        var state = IsBelow(SpaceLevels.Critical(reserve), State == DiskSpaceState.Critical) ? DiskSpaceState.Critical
            : IsBelow(threshold, State != DiskSpaceState.Ample) || space.Inodes.Available < space.Inodes.LogReserve ? DiskSpaceState.Low
            : DiskSpaceState.Ample;
        Report = new SpaceReport(state, available, threshold, space.TotalBytes)
        {
            Inodes = space.Inodes,
            RewriteBytes = threshold - reserve,
            BallastBytes = space.BallastBytes,
        };
        return state;

        bool IsBelow(long limit, bool inside) => available < (inside ? limit + (limit / HysteresisDivisor) : limit);
    }

    /// <summary>
    /// Records that a write failed although space appeared to be free, for example because a quota is exhausted. Space freed from now on counts as available. A
    /// raised quota is noticed only after a restart.
    /// </summary>
    /// <param name="space">The measurement taken right after the failure.</param>
    public void NoteRefusal(DiskSpace space) => _hiddenBytes = Math.Max(_hiddenBytes, space.AvailableBytes);

    /// <summary>
    /// Records that no file could be created although space appeared to be free, for example because the volume has no inodes left. The space counts as
    /// unavailable until <see cref="NoteFileCreated"/> is called.
    /// </summary>
    /// <param name="space">The measurement taken right after the failure.</param>
    public void NoteFileRefusal(DiskSpace space) => _hiddenFromFiles = Math.Max(_hiddenFromFiles, space.AvailableBytes);

    /// <summary>Records that a file was created successfully.</summary>
    public void NoteFileCreated() => _hiddenFromFiles = 0;

    /// <summary>Returns the maximum size of a new snapshot.</summary>
    /// <param name="promisedBytes">The bytes that snapshots in progress have yet to write.</param>
    public long RoomForSnapshot(long promisedBytes) => Report.SpaceFor(SpaceUse.Snapshot) - promisedBytes;

    private static long PartOf(long bytes, int percent) => (long)((Int128)bytes * percent / 100);
}
