using System.Collections.Immutable;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Keeping.Registry;

/// <summary>Reads and writes the disk records, and combines them with the reports of the disks into a view. Safe for concurrent use.</summary>
/// <param name="records">The records of the default keyspace.</param>
/// <param name="disks">The source of the reports.</param>
/// <param name="options">The times.</param>
internal sealed class DiskRegistry(FileRecords records, IDiskControl disks, KeepingOptions options)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<DiskId, MonotonicTime> _lastPresent = [];
    private ImmutableArray<DiskRecord> _records = [];
    private MonotonicTime? _firstView;
    private volatile DiskView? _view;
    private volatile bool _hasSeenBlocks;

    // These order the reads, so that a slow one cannot replace the result of a later one.
    private long _readsBegun;
    private long _latestRead;

    /// <summary>The view as of the latest <see cref="UpdateView"/>.</summary>
    public DiskView View => _view ?? UpdateView();

    /// <summary>The records as of the latest read.</summary>
    public ImmutableArray<DiskRecord> Records
    {
        get
        {
            lock (_gate)
            {
                return _records;
            }
        }
    }

    /// <summary>Whether the store is known to have stored a block. Until then, no background work reads or writes a record.</summary>
    public bool IsInUse => _hasSeenBlocks || !Records.IsEmpty || disks.LocalReports.Any(static report => report is { IsSwept: true, IsEmpty: false });

    /// <summary>Notes that a bucket has blocks.</summary>
    public void NoteBlocks() => _hasSeenBlocks = true;

    /// <summary>Builds the view from the latest reports. It returns the same instance for as long as no decision could differ.</summary>
    /// <remarks>The first call opens the connections for blocks, which a store without files should not have.</remarks>
    public DiskView UpdateView()
    {
        lock (_gate)
        {
            var now = records.Router.Now;
            _firstView ??= now;
            var known = _records.ToDictionary(
                static record => record.Id,
                record => new KnownDisk(record.Id, record.Datacenter, record.Silo)
                {
                    Owner = record.Owner,
                    Status = record.Status,
                    Presence = AbsenceOf(record.Id, now),
                    IsSwept = false,
                });
            foreach (var report in disks.Reports)
            {
                known[report.Id] = Describe(report, known.GetValueOrDefault(report.Id)?.Status ?? DiskStatus.Active, now);
            }

            var view = new DiskView(records.Router.Map.Topology, known.Values, AbsenceOf(default, now));
            return _view = _view?.IsEquivalentTo(view) == true ? _view : view;
        }
    }

    /// <summary>Reads the records linearizably. The next view includes them.</summary>
    public async Task ReadAsync(CancellationToken cancellationToken)
    {
        var (read, found) = (Interlocked.Increment(ref _readsBegun), ImmutableArray.CreateBuilder<DiskRecord>());
        await foreach (var record in records.ScanAsync(DiskRecord.Prefix, cancellationToken))
        {
            found.Add(DiskRecord.Decode(record.Key.Bytes.Span, record.Value.Span));
        }

        lock (_gate)
        {
            (_records, _latestRead) = read > _latestRead ? (found.ToImmutable(), read) : (_records, _latestRead);
        }
    }

    /// <summary>Writes the records of the reachable disks that have none.</summary>
    public async Task RegisterAsync(CancellationToken cancellationToken)
    {
        foreach (var disk in View.Disks.Where(static disk => disk.IsPresent).ExceptBy(Records.Select(static record => record.Id), static disk => disk.Id))
        {
            await RegisterAsync(disk, cancellationToken);
        }
    }

    /// <summary>Writes the record of a disk, unless it has one.</summary>
    public async Task RegisterAsync(KnownDisk disk, CancellationToken cancellationToken) =>
        await records.TryWriteAsync(Transaction.Of(Put(disk, DiskStatus.Active), Guard.NotExists(DiskRecord.KeyOf(disk.Id))), cancellationToken);

    /// <summary>Stores the status of a disk, and returns the view with it.</summary>
    public async Task<DiskView> SetStatusAsync(KnownDisk disk, DiskStatus status, CancellationToken cancellationToken)
    {
        await records.WriteAsync(Transaction.Of(Put(disk, status)), cancellationToken);
        await ReadAsync(cancellationToken);
        return UpdateView();
    }

    /// <summary>Drains a disk unless its record says that it is draining or lost. Returns whether it changed the record.</summary>
    public async Task<bool> TryDrainAsync(KnownDisk disk, CancellationToken cancellationToken)
    {
        var key = DiskRecord.KeyOf(disk.Id);
        var record = await records.GetAsync(key, cancellationToken);
        var guard = record is null ? Guard.NotExists(key) : Guard.RevisionIn(key, record.ModifyRevision);
        return (record is null || DiskRecord.Decode(key.Bytes.Span, record.Value.Span).Status == DiskStatus.Active)
            && await records.TryWriteAsync(Transaction.Of(Put(disk, DiskStatus.Draining), guard), cancellationToken);
    }

    private Operation Put(KnownDisk disk, DiskStatus status)
    {
        var capacity = disks.Reports.FirstOrDefault(report => report.Id == disk.Id)?.CapacityBytes
            ?? Records.FirstOrDefault(record => record.Id == disk.Id)?.CapacityBytes ?? 0;
        return Operation.Put(DiskRecord.KeyOf(disk.Id), new DiskRecord(disk.Id, disk.Datacenter, disk.Silo, capacity, status) { Owner = disk.Owner }.Encode());
    }

    private KnownDisk Describe(DiskReport report, DiskStatus status, MonotonicTime now)
    {
        if (report.IsReachable)
        {
            _lastPresent[report.Id] = now;
        }

        return new KnownDisk(report.Id, report.Datacenter, report.Silo)
        {
            Owner = report.Owner,
            Status = status,
            Presence = report.IsReachable ? Presence.Present : AbsenceOf(report.Id, now),
            HasSpace = report.AcceptsCopies,
            IsSwept = report.IsSwept,
            FillPercent = report.CapacityBytes > 0 ? (int)Math.Round(100 * (1 - ((double)report.FreeBytes / report.CapacityBytes))) : 0,
            CapacityBytes = report.AllottedBytes ?? report.CapacityBytes,
            Weight = report.Weight,
        };
    }

    // A process cannot know how long a disk was away before its own start, so it counts from there.
    private Presence AbsenceOf(DiskId disk, MonotonicTime now)
    {
        var absence = now - _lastPresent.GetValueOrDefault(disk, _firstView!.Value);
        return absence >= options.AbsenceTime ? Presence.LongAway : absence >= options.ShortAbsenceTime ? Presence.Away : Presence.JustLeft;
    }
}
