using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Space;

/// <summary>A file that holds the space which buckets need to leave a disk, so that other programs cannot take it. Safe for concurrent use.</summary>
/// <remarks>
/// Its base is not reported as free, so only the writes from <see cref="SpaceUse.Relief"/> on count on it. The surplus that it holds for a split is
/// reported as free, because a split would otherwise need that space twice.
/// <para>The file grows during a doubling, because a crash discards the prepared halves, and their space could be gone at the replay.</para>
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

    // Null until the silo knows its splits. A surplus from before the start is kept until then.
    private long? _wantedSurplus;

    // A copy of a folder may have a sparse file, so each process allocates it once more.
    private bool _wasAllocated;

    private DiskSpace _volume;

    // The blocks that the volume reserves for root, as far as they were seen free. Other users get nothing until these are whole again.
    private long _rootBytes;

    private volatile bool _wasReleased;

    /// <summary>The part of the base that is sure to become usable when it is released, as of the last measurement.</summary>
    public long AssuredBytes { get; private set; }

    /// <summary>The reason why the ballast may not work on its volume; null if none is known.</summary>
    public string? Warning => _volume.UnassuredFormat is { } format ? $"{format} does not guarantee the space of an allocated file. Use ext4 or XFS"
        : _rootBytes > _baseBytes
            ? $"the volume reserves {ByteText.Of(_rootBytes)} for root, and freed space refills that first. Use a volume of its own, or `tune2fs -m 0`"
        : null;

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
            (_volume, _rootBytes) = (space, Math.Max(space.AvailableBytes > 0 ? 0 : _rootBytes, space.RootBytes));
            var usable = Math.Max(0, _bytes - (_rootBytes - space.RootBytes));
            var held = Math.Min(usable, _baseBytes);
            AssuredBytes = space.UnassuredFormat is null ? held : 0;
            return space with { AvailableBytes = space.AvailableBytes + usable - held, BallastBytes = held };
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

    /// <summary>Brings the file to its wanted size, and returns whether that has changed it. It grows only from the space above the reserve.</summary>
    public bool Adjust(SpaceReport space)
    {
        lock (_gate)
        {
            var (found, free) = (files.MeasureAllocation(path), space.AvailableBytes - Surplus);

            // The base does not count as free, so it keeps its distance from the levels at which buckets move away and puts are refused.
            var affordableBase = found + Math.Max(0, free - SpaceLevels.Spare(space.ReserveBytes));
            var surplus = _volume.UnassuredFormat is null ? _wantedSurplus ?? Surplus : 0;
            var wanted = affordableBase < _baseBytes
                ? affordableBase
                : Math.Min(_baseBytes + surplus, found + Math.Max(0, free - space.MinReserveBytes));
            _bytes = wanted == found && _wasAllocated ? found : files.Allocate(path, wanted);
            _wasAllocated = true;
            return _bytes != found;
        }
    }

    /// <summary>Gives up surplus for a write, if it exceeds the space that the write leaves above the reserve.</summary>
    public void MakeWay(long bytes, long spareBytes)
    {
        lock (_gate)
        {
            if (_wasAllocated && Surplus > Math.Max(0, spareBytes))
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
