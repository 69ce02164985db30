using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Space;

/// <summary>A file that holds the space which buckets need to leave a disk, so that other programs cannot take it. Safe for concurrent use.</summary>
/// <remarks>
/// Its base is not reported as free, so only the writes from <see cref="SpaceUse.Relief"/> on count on it. The surplus that it holds for a split is
/// reported as free, because a split would otherwise need that space twice.
/// </remarks>
internal sealed class Ballast(IAllocatingFileSystem files, string path)
{
    public const string FileName = "BALLAST";

    private const long MaxBaseBytes = 64 << 20;
    private const int VolumeDivisor = 16;

    // Guards the file and the fields below.
    private readonly Lock _gate = new();
    private long _bytes = files.MeasureAllocation(path);
    private long _baseBytes;

    // The free space above the reserve, less the writes since it was measured.
    private long _spareBytes;

    // Null until the silo knows its splits. A surplus from before the start is kept until then.
    private long? _wantedSurplus;

    // A copy of a folder may have a sparse file, so each process allocates it once more.
    private bool _wasAllocated;

    private volatile bool _wasReleased;

    /// <summary>Whether a write has found the disk full since the last measurement.</summary>
    public bool WasReleased => _wasReleased;

    private long Surplus => Math.Max(0, _bytes - _baseBytes);

    public static long BaseBytesOn(long volumeBytes) => Math.Min(MaxBaseBytes, volumeBytes / VolumeDivisor);

    /// <summary>Adds the ballast to a measurement of its volume.</summary>
    public DiskSpace AddTo(DiskSpace space)
    {
        lock (_gate)
        {
            (_baseBytes, _wasReleased) = (Math.Max(_baseBytes, BaseBytesOn(space.TotalBytes)), false);
            return space with { AvailableBytes = space.AvailableBytes + Surplus, BallastBytes = _bytes - Surplus };
        }
    }

    /// <summary>Sets the surplus for the next <see cref="Adjust"/>.</summary>
    public void WantSurplus(long bytes)
    {
        lock (_gate)
        {
            _wantedSurplus = bytes;
        }
    }

    /// <summary>Brings the file to its wanted size. It grows only from the space above the reserve.</summary>
    public void Adjust(SpaceReport space)
    {
        lock (_gate)
        {
            var (found, free) = (files.MeasureAllocation(path), space.AvailableBytes - Surplus);

            // The base does not count as free, so it keeps its distance from the levels at which buckets move away and puts are refused.
            var affordableBase = found + Math.Max(0, free - (space.ReserveBytes * 3 / 2));
            var wanted = affordableBase < _baseBytes
                ? affordableBase
                : Math.Min(_baseBytes + (_wantedSurplus ?? Surplus), found + Math.Max(0, free - space.MinReserveBytes));
            _bytes = wanted == found && _wasAllocated ? found : files.Allocate(path, wanted);
            (_spareBytes, _wasAllocated) = (free + found - _bytes - space.MinReserveBytes, true);
        }
    }

    /// <summary>Gives up surplus for a write that would otherwise take from the reserve, so that the store itself never fills the volume.</summary>
    public void CountWrite(long bytes)
    {
        lock (_gate)
        {
            _spareBytes -= bytes;
            if (_spareBytes < 0 && _wasAllocated && Surplus > 0)
            {
                _bytes = files.Allocate(path, _bytes - Math.Min(bytes, Surplus));
            }
        }
    }

    /// <summary>Frees space for a write that has found the disk full. Returns false if none is left.</summary>
    public bool TryRelease(long bytes)
    {
        lock (_gate)
        {
            var before = files.MeasureAllocation(path);
            _bytes = before == 0 ? 0 : files.Allocate(path, Math.Max(0, before - bytes));
            _wasReleased |= _bytes < before;
            return _bytes < before;
        }
    }
}
