using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Transfer;

/// <summary>Remembers which disks have been slow for this process, so that one slow disk does not delay every block. Safe for concurrent use.</summary>
internal sealed class DiskPace(TimeProvider time)
{
    private const int MissesOfSlowDisk = 2;

    // How long reads prefer other copies after a disk was silent.
    private static readonly TimeSpan SilenceMemory = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CongestionMemory = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<DiskId, Pace> _disks = [];
    private long? _congestedAt;

    /// <summary>Whether a recent write stalled or was refused for lack of memory, so that sending more at once would only do harm.</summary>
    public bool IsCongested
    {
        get
        {
            lock (_gate)
            {
                return _congestedAt is { } since && time.GetElapsedTime(since) < CongestionMemory;
            }
        }
    }

    /// <summary>Returns whether the latest copies of a disk came too late. Writes put such a disk last and do not wait for it.</summary>
    public bool IsSlow(DiskId disk) => Of(disk).Misses >= MissesOfSlowDisk;

    /// <summary>Returns the bytes of the copies that a disk has not finished, although their writes were answered.</summary>
    public long BacklogOf(DiskId disk) => Of(disk).BacklogBytes;

    public bool WasSilent(DiskId disk) => Of(disk).SilentAt is { } since && time.GetElapsedTime(since) < SilenceMemory;

    public void NoteTimely(DiskId disk) => Change(disk, static pace => pace with { Misses = 0 });

    public void NoteLate(DiskId disk) => Change(disk, static pace => pace with { Misses = Math.Min(pace.Misses + 1, MissesOfSlowDisk) });

    public void NoteSilent(DiskId disk) => Change(disk, pace => pace with { SilentAt = time.GetTimestamp() });

    public void NoteCongestion()
    {
        lock (_gate)
        {
            _congestedAt = time.GetTimestamp();
        }
    }

    public void AddBacklog(DiskId disk, long bytes) => Change(disk, pace => pace with { BacklogBytes = pace.BacklogBytes + bytes });

    private Pace Of(DiskId disk)
    {
        lock (_gate)
        {
            return _disks.GetValueOrDefault(disk);
        }
    }

    private void Change(DiskId disk, Func<Pace, Pace> change)
    {
        lock (_gate)
        {
            _disks[disk] = change(_disks.GetValueOrDefault(disk));
        }
    }

    private readonly record struct Pace(int Misses, long BacklogBytes, long? SilentAt);
}
