using OrleansStore.Files.Copies;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Space;

namespace OrleansStore.Files.Disks;

/// <summary>The space, load and state of a disk, and the decision whether it accepts a copy. It performs no IO. Safe for concurrent use.</summary>
/// <param name="location">The folder or database, for messages.</param>
internal sealed class DiskState(string location)
{
    // A copy takes one inode, and the folder of its shard may take another.
    private const int InodesPerCopy = 2;

    private readonly Lock _gate = new();
    private InodeSpace _inodes;
    private int _writers;
    private long _capacityBytes;
    private long _freeBytes;
    private long _reserveBytes;
    private long _writingBytes;
    private long _readingBytes;
    private bool _isDraining;
    private bool _isEmpty;
    private string? _failure;
    private string? _outage;

    // Counts the copies that were begun or ended, so that a listing can tell whether a writer overlapped it.
    private long _writerEvents;

    /// <summary>Raised when <see cref="IsDraining"/> has changed.</summary>
    public event Action? DrainingChanged;

    public string Location => location;

    /// <summary>The size of the volume at the latest measurement.</summary>
    public long CapacityBytes => Volatile.Read(ref _capacityBytes);

    /// <summary>Whether this process created the disk, so that no copy can have gone missing while it was closed.</summary>
    public bool IsNew { get; set; }

    /// <summary>Counts the copies in plaintext; null if the datacenter has no master key. It is set before the disk is served.</summary>
    public PlaintextTally? Plaintext { get; set; }

    /// <summary>The error of the latest measurement; null if it succeeded.</summary>
    public string? Outage => Volatile.Read(ref _outage);

    /// <summary>Whether the last listing found no copy, and none has been begun since. False until the first listing.</summary>
    public bool IsEmpty => Volatile.Read(ref _isEmpty);

    /// <summary>Whether the disk refuses new copies so that it can be emptied. Ending a drain also clears <see cref="Failure"/>.</summary>
    public bool IsDraining
    {
        get => Volatile.Read(ref _isDraining);
        set
        {
            lock (_gate)
            {
                if (_isDraining == value)
                {
                    return;
                }

                (_isDraining, _failure) = (value, value ? _failure : null);
            }

            DrainingChanged?.Invoke();
        }
    }

    /// <summary>The error of the first write or sync that failed; null if none has. A disk that has failed still serves reads.</summary>
    public string? Failure => Volatile.Read(ref _failure);

    /// <summary>Whether the free space is so near the reserve that copies should not lie aside.</summary>
    public bool IsShortOfSpace
    {
        get
        {
            lock (_gate)
            {
                return SpareBytes < (_reserveBytes / 2) + FileLimits.MaxBlockBytes || _inodes.IsLow;
            }
        }
    }

    /// <summary>The inodes of the volume, less those that copies may have taken since the measurement.</summary>
    public InodeSpace Inodes
    {
        get
        {
            lock (_gate)
            {
                return _inodes;
            }
        }
    }

    private bool LacksInodes => _inodes.IsLimited && _inodes.Available - ((_writers + 1) * InodesPerCopy) < _inodes.Reserve;

    private long SpareBytes => _freeBytes - _writingBytes - _reserveBytes;

    /// <summary>Fills in what the disk knows about itself. The free bytes are those that copies may still use.</summary>
    public DiskReport Describe(DiskReport report)
    {
        lock (_gate)
        {
            return report with
            {
                IsReachable = report.IsReachable && _outage is null,
                CapacityBytes = _capacityBytes,
                FreeBytes = Math.Max(0, SpareBytes),
                BusyBytes = _writingBytes + Volatile.Read(ref _readingBytes),
                AcceptsCopies = !_isDraining && _failure is null && _outage is null && SpareBytes > 0 && !LacksInodes,
                LacksInodes = LacksInodes,
                HasFailed = _failure is not null,
                IsEmpty = _isEmpty,
                Encrypts = Plaintext is not null,
                Plaintext = Plaintext?.Count,
            };
        }
    }

    /// <summary>Records a measurement.</summary>
    /// <param name="capacityBytes">The size of the volume.</param>
    /// <param name="freeBytes">Its free space.</param>
    /// <param name="reserveBytes">The free space that copies must leave.</param>
    /// <param name="inodes">The inodes of the volume.</param>
    public void NoteSpace(long capacityBytes, long freeBytes, long reserveBytes, InodeSpace inodes = default)
    {
        lock (_gate)
        {
            (_capacityBytes, _freeBytes, _reserveBytes, _inodes, _outage) = (capacityBytes, freeBytes, reserveBytes, inodes, null);
        }
    }

    /// <summary>Records that a measurement failed. The disk refuses copies until the next <see cref="NoteSpace"/>.</summary>
    /// <returns>Whether the previous measurement had succeeded.</returns>
    public bool NoteOutage(string reason) => Interlocked.Exchange(ref _outage, reason) is null;

    /// <summary>Records that a write or a sync failed.</summary>
    /// <returns>Whether it is the first failure.</returns>
    public bool NoteFailure(string reason) => Interlocked.CompareExchange(ref _failure, reason, null) is null;

    /// <summary>Admits a copy and sets space aside for it, until <see cref="EndWrite"/>.</summary>
    /// <exception cref="StoreException">The disk refuses the copy.</exception>
    public void BeginWrite(long bytes)
    {
        lock (_gate)
        {
            if ((_failure ?? _outage ?? (_isDraining ? "It is being drained." : null)) is { } reason)
            {
                throw new StoreException(ErrorCode.Unavailable, $"The disk {location} accepts no new blocks. {reason}", isTransient: true);
            }

            if (bytes > SpareBytes)
            {
                throw new StoreException(
                    ErrorCode.DiskFull,
                    $"The disk {location} has {ByteText.Of(Math.Max(0, _freeBytes - _writingBytes))} free and keeps {ByteText.Of(_reserveBytes)} in reserve, "
                    + $"so it cannot store {ByteText.Of(bytes)}. Delete files or add a disk.",
                    isTransient: true);
            }

            if (LacksInodes)
            {
                throw new StoreException(
                    ErrorCode.DiskFull,
                    $"The disk {location} has {_inodes.Available} free inodes and keeps {_inodes.Reserve} in reserve. Delete files or add a disk.",
                    isTransient: true);
            }

            _writers++;
            _writingBytes += bytes;
            _writerEvents++;
            _isEmpty = false;
        }
    }

    /// <param name="bytes">The argument of <see cref="BeginWrite"/>.</param>
    /// <param name="storedBytes">The space that the copy took, which counts as used until the next measurement.</param>
    public void EndWrite(long bytes, long storedBytes)
    {
        lock (_gate)
        {
            _writingBytes -= bytes;
            _freeBytes -= storedBytes;
            _inodes = _inodes.IsLimited && storedBytes > 0 ? _inodes with { Available = _inodes.Available - InodesPerCopy } : _inodes;
            _writers--;
            _writerEvents++;
        }
    }

    /// <summary>Adds the bytes of a read that begins, or subtracts those of one that has ended.</summary>
    public void CountReading(long bytes) => Interlocked.Add(ref _readingBytes, bytes);

    /// <summary>Returns the ticket for <see cref="NoteListing"/>. Call it before the listing begins.</summary>
    public long BeginListing() => Volatile.Read(ref _writerEvents);

    /// <summary>Records the result of listing the whole disk. The disk counts as empty only if no writer overlapped the listing.</summary>
    public void NoteListing(long ticket, bool hasCopies)
    {
        lock (_gate)
        {
            _isEmpty = !hasCopies && ticket == _writerEvents && _writingBytes == 0;
        }
    }
}
