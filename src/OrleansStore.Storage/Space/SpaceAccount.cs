using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Space;

/// <summary>The free space of a data folder: the last measurement, less the later writes and the open reservations. Safe for concurrent use.</summary>
/// <remarks>
/// A reservation holds against its own <see cref="SpaceUse"/> and the less urgent ones. A more urgent use or another program may take its space, so each of
/// its writes is admitted again. An admitted write holds against all uses.
/// </remarks>
internal sealed class SpaceAccount(IFileSystem files, string directory, StorageOptions options, TimeProvider time, Ballast? ballast)
{
    // Also check free space after this many bytes, because a fast disk could fill the whole reserve within one check interval.
    private const long CheckAfterBytes = 16L << 20;

    // Guards the fields below. No other lock is taken while it is held.
    private readonly Lock _gate = new();
    private readonly DiskSpaceMonitor _monitor = new(options);
    private readonly long[] _reservedBytes = new long[(int)SpaceUse.Release + 1];
    private long _admittedBytes;
    private long _writtenBytes;
    private (long At, long AvailableBytes, long WrittenBytes) _measured;
    private (long Snapshot, long Tables) _largestBytes;

    private volatile DiskSpaceState _state = DiskSpaceState.Ample;

    // Used by the log's loop only.
    private bool _areNewFilesRefused;

    /// <summary>Raised after each measurement that finds less than the reserve.</summary>
    public event Action? FoundShort;

    public DiskSpaceState State => _state;

    /// <summary>Null if the file system cannot allocate space.</summary>
    public Ballast? Ballast => ballast;

    /// <inheritdoc cref="SpaceReport.ReplacementBytes"/>
    public Func<long> ReplacementBytes { private get; init; } = static () => 0;

    /// <summary>The result of the last measurement.</summary>
    public SpaceReport Report
    {
        get
        {
            using var scope = _gate.EnterScope();
            return _monitor.Report with { ReplacementBytes = ReplacementBytes() };
        }
    }

    /// <summary>The bytes that are reserved or admitted, and not yet written. A silo at rest has none.</summary>
    public long OpenBytes
    {
        get
        {
            using var scope = _gate.EnterScope();
            return _admittedBytes + _reservedBytes.Sum();
        }
    }

    public bool IsCheckDue
    {
        get
        {
            using var scope = _gate.EnterScope();
            return UnmeasuredBytes >= Math.Min(CheckAfterBytes, _monitor.Report.AvailableBytes / 8) || ballast?.WasReleased == true
                || time.GetElapsedTime(_measured.At) >= options.SpaceCheckInterval;
        }
    }

    private long UnmeasuredBytes => _writtenBytes - _measured.WrittenBytes;

    /// <summary>Records the size of the largest snapshot or set of tables. From the next check on, the reserve suffices to rewrite it.</summary>
    public void SetLargest(long? snapshotBytes = null, long? tablesBytes = null)
    {
        using var scope = _gate.EnterScope();
        _largestBytes = (snapshotBytes ?? _largestBytes.Snapshot, tablesBytes ?? _largestBytes.Tables);
    }

    /// <summary>Returns the bytes that a use may still take. It errs on the low side, because deletions count only once measured.</summary>
    public long SpaceFor(SpaceUse use)
    {
        using var scope = _gate.EnterScope();
        var free = Report.SpaceFor(use) - UnmeasuredBytes - _admittedBytes;
        if (use == SpaceUse.Entries && _state != DiskSpaceState.Low)
        {
            // A silo that reports no shortage keeps its leaders, so an estimate must not stall its log.
            return _state == DiskSpaceState.Ample ? free : 0;
        }

        foreach (var reserved in _reservedBytes.AsSpan((int)use))
        {
            free -= reserved;
        }

        // Only a single split may use the space that is kept for rewriting the largest bucket, because it halves that need.
        return use == SpaceUse.Split && _reservedBytes[(int)use] > 0 ? free - _monitor.Report.RewriteBytes : free;
    }

    /// <summary>Measures the free space, and reserves some of it. An empty reservation is always granted.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.DiskFull"/>: the bytes do not fit.</exception>
    public async ValueTask<Reservation> ReserveAsync(SpaceUse use, long bytes)
    {
        await (bytes > 0 ? CheckAsync() : default);
        using var scope = _gate.EnterScope();
        _reservedBytes[(int)use] += bytes == 0 || bytes <= SpaceFor(use) ? bytes : throw Refuse(use, bytes);
        return new Reservation(this, use, bytes);
    }

    /// <summary>Admits a write if it fits. The caller must pass the same number to <see cref="Settle"/> once the write has ended.</summary>
    public bool TryAdmit(SpaceUse use, long bytes, long reservedBytes = 0)
    {
        using var scope = _gate.EnterScope();
        var fits = bytes <= SpaceFor(use) + reservedBytes;
        _admittedBytes += fits ? bytes : 0;
        return fits;
    }

    public void Settle(long admittedBytes)
    {
        using var scope = _gate.EnterScope();
        _admittedBytes -= admittedBytes;
    }

    /// <summary>Writes to a file and counts the bytes. The ballast's surplus makes way first, so that the store itself never fills the volume.</summary>
    public async ValueTask WriteAsync(IFile file, long offset, ReadOnlyMemory<byte> bytes)
    {
        long spareBytes;
        lock (_gate)
        {
            spareBytes = Report.SpaceFor(SpaceUse.Split) - UnmeasuredBytes - Math.Max(_admittedBytes, bytes.Length);
        }

        ballast?.MakeWay(bytes.Length, spareBytes);
        await file.WriteAsync(offset, bytes);
        using var scope = _gate.EnterScope();
        _writtenBytes += bytes.Length;
    }

    public ValueTask<DiskSpaceState> CheckAsync() => MeasureAsync(correct: null);

    /// <summary>Measures the free space, and brings the ballast to the size that it allows.</summary>
    public async ValueTask<DiskSpaceState> AdjustBallastAsync()
    {
        await CheckAsync();
        return ballast?.Adjust(Report) == true ? await CheckAsync() : _state;
    }

    /// <summary>Measures the free space and counts it as unusable, because writes or new files keep failing in spite of it.</summary>
    public ValueTask<DiskSpaceState> CheckAfterRefusalAsync(bool isNewFile)
    {
        _areNewFilesRefused |= isNewFile;
        return MeasureAsync(isNewFile ? _monitor.NoteFileRefusal : _monitor.NoteRefusal);
    }

    /// <summary>Counts the free space as usable again, if only the creation of files had failed.</summary>
    public async ValueTask OnFileCreatedAsync()
    {
        if (_areNewFilesRefused)
        {
            _areNewFilesRefused = false;
            await MeasureAsync(_ => _monitor.NoteFileCreated());
        }
    }

    private StoreException Refuse(SpaceUse use, long bytes) => new(
        ErrorCode.DiskFull, $"The disk has no space for {ByteText.Of(bytes)}: only {ByteText.Of(Math.Max(0, SpaceFor(use)))} may be used.", isTransient: true);

    private async ValueTask<DiskSpaceState> MeasureAsync(Action<DiskSpace>? correct)
    {
        // The measurement may miss the writes that end while it is taken.
        var written = Interlocked.Read(ref _writtenBytes);
        var space = await files.GetSpaceAsync(directory);
        lock (_gate)
        {
            // Space that was freed since the refusal is usable. Hiding it would keep the disk full until a restart.
            correct?.Invoke(space with { AvailableBytes = Math.Min(space.AvailableBytes, _measured.AvailableBytes) });
            _measured = (time.GetTimestamp(), space.AvailableBytes, written);
            _state = _monitor.Update(space, Math.Max(_largestBytes.Snapshot, _largestBytes.Tables));
        }

        if (_state != DiskSpaceState.Ample)
        {
            FoundShort?.Invoke();
        }

        return _state;
    }

    /// <summary>The space that one writer expects to need. It may write more, as far as its use allows. Disposing of it returns the rest.</summary>
    internal sealed class Reservation(SpaceAccount account, SpaceUse use, long remainingBytes) : IDisposable
    {
        /// <summary>Admits and runs a write that adds up to this many bytes to the volume.</summary>
        /// <exception cref="StoreException"><see cref="ErrorCode.DiskFull"/>: the space was taken, or the estimate was too low.</exception>
        public async ValueTask SpendAsync(long bytes, Func<SpaceAccount, ValueTask> write)
        {
            await (account.IsCheckDue || account.SpaceFor(use) + remainingBytes < bytes ? account.CheckAsync() : default);
            lock (account._gate)
            {
                Reduce(account.TryAdmit(use, bytes, remainingBytes) ? bytes : throw account.Refuse(use, bytes));
            }

            try
            {
                await write(account);
            }
            finally
            {
                account.Settle(bytes);
            }
        }

        public void Dispose() => Reduce(long.MaxValue);

        private void Reduce(long bytes)
        {
            using var scope = account._gate.EnterScope();
            bytes = Math.Min(bytes, remainingBytes);
            remainingBytes -= bytes;
            account._reservedBytes[(int)use] -= bytes;
        }
    }
}
