using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Tables;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.StateMachine.Changes;

/// <summary>Gives each change its time and revision, collects the events of the current command, and appends them to the history.</summary>
internal sealed class ChangeJournal(BucketSettings settings, WallTime time = default, Revision revision = default)
{
    // Thousands of buckets can end a lease or expire records at once, so each loads less while the silo waits for flushes.
    private const int OverrunDivisor = 16;
    private const int MaxIdleEvents = 256;

    private ChangeEvent[] _events = new ChangeEvent[4];
    private int _eventCount;

    // Whether the next change shares the current revision.
    private bool _isRevisionOpen;
    private bool _dropsHistory;

    // The run of a sweep, if no other event of the history has followed it.
    private (RecordSweep Sweep, ChangeRun Run)? _open;

    /// <summary>The applied time, which is the latest stamp of any command.</summary>
    public WallTime Time { get; private set; } = time;

    /// <summary>The revision of the last change.</summary>
    public Revision Revision { get; private set; } = revision;

    /// <summary>The revision that <see cref="BeginChange"/> would return.</summary>
    public Revision RevisionOfNextChange => _isRevisionOpen ? Revision : Revision.Next;

    public HistoryLog History { get; private init; } = new();

    /// <summary>The records of the same state, which know its splits.</summary>
    public RecordTable? Records { private get; set; }

    /// <summary>Whether a command has begun and not ended. It stays true if the command throws.</summary>
    public bool IsApplying { get; private set; }

    /// <summary>The events of the current command, or between commands those of the last one.</summary>
    public ReadOnlyMemory<ChangeEvent> Events => _events.AsMemory(0, _eventCount);

    /// <summary>The number of those events, counting each one in a run.</summary>
    public int EventCount { get; private set; }

    /// <summary>Whether the changes of all buckets exceed their budget. It affects no result.</summary>
    public bool IsOverrun { get; set; }

    /// <summary>The size of the previous records that the command has read from tables.</summary>
    public long LoadedBytes { get; private set; }

    /// <summary>The events that are not in the history yet.</summary>
    public ReadOnlyMemory<ChangeEvent> UnloggedEvents => IsApplying ? Events : default;

    /// <summary>Returns a journal with the same time and revision, and an empty history.</summary>
    public ChangeJournal Fork(BucketSettings forkedSettings)
    {
        var fork = new ChangeJournal(forkedSettings, Time, Revision);
        fork.History.RestoreCompacted(Revision);
        return fork;
    }

    /// <summary>Returns a copy with the history, to which no command may be applied.</summary>
    public ChangeJournal Freeze(BucketSettings forkedSettings) => new(forkedSettings, Time, Revision) { History = History.Freeze() };

    /// <summary>Discards the events of the last command, which would keep its values alive.</summary>
    public void ClearEvents()
    {
        _events.AsSpan(0, _eventCount).Clear();
        _events = _events.Length > MaxIdleEvents ? new ChangeEvent[MaxIdleEvents] : _events;
        (_eventCount, EventCount, LoadedBytes, _open) = (0, 0, 0, null);
        CloseRevision();
    }

    /// <summary>Begins a command, and advances the time to its stamp if that is later.</summary>
    public void BeginCommand(WallTime stamp)
    {
        IsApplying = true;
        Time = stamp > Time ? stamp : Time;
    }

    /// <summary>Ends a command, and updates the history.</summary>
    public void EndCommand()
    {
        if (_dropsHistory)
        {
            _dropsHistory = false;
            History.DropAll(Revision);
        }
        else
        {
            AppendToHistory();
        }

        IsApplying = false;
    }

    /// <summary>Returns the revision of a change. The first change raises it, and later ones share it until <see cref="CloseRevision"/>.</summary>
    public Revision BeginChange()
    {
        if (!_isRevisionOpen)
        {
            Revision = Revision.Next;
            _isRevisionOpen = true;
        }

        return Revision;
    }

    /// <summary>Makes the next change take a new revision.</summary>
    public void CloseRevision() => _isRevisionOpen = false;

    /// <summary>Sets the revision, which may skip numbers.</summary>
    public void SkipTo(Revision target) => Revision = target;

    /// <summary>Drops the history when the command ends. Call this after changing records without events, or the history would have a gap.</summary>
    public void DropHistory() => _dropsHistory = true;

    /// <summary>Returns how much of the tables a command may keep in memory now.</summary>
    public int LoadBytesOf(ITableSet tables) => tables.LoadBytes / (IsOverrun ? OverrunDivisor : 1);

    /// <summary>Adds an event. If the command has loaded much, the event only refers to a previous record that has a source in tables.</summary>
    public void Add(ChangeKind kind, PackedRecord record, PackedRecord previous, StoredItems<ByKey>? source, bool isSilent = false)
    {
        var change = new ChangeEvent(kind, record, Time)
        {
            Previous = settings.FeatureLevel >= FeatureLevels.Coordination ? previous : default,
            IsSilent = isSilent,
        };

        // The keepers of files read their events after the turn.
        var refers = source is not null && !RecordHead.IsHead(previous) && (LoadedBytes += previous.Bytes.Length) > LoadBytesOf(source.Tables)
            && previous.ValueBytes > Math.Min(PackedRecord.SmallValueBytes, source.Tables.LoadBytes) && previous.Namespace != NamespaceId.Contents;
        AddSlot(refers ? ReferTo(source!, change with { Previous = default }, change.SizeBytes) : change);
        EventCount++;
        _open = isSilent ? _open : null;
    }

    /// <summary>Adds the event of a version that has the inline bytes of a stored name. Returns it, or its stub if the command has loaded much.</summary>
    public PackedRecord AddVersion(PackedRecord version, ITableSet tables)
    {
        var change = new ChangeEvent(ChangeKind.Put, version, Time);
        if ((LoadedBytes += version.Bytes.Length) > LoadBytesOf(tables))
        {
            var slot = change with { Record = VersionStub.Of(version) };
            var run = new ChangeRun(tables, _ => [slot with { Record = VersionStub.Complete(slot.Record, tables) }]) { Count = 1, Bytes = change.SizeBytes };
            change = slot with { Run = run };
        }

        AddSlot(change);
        (EventCount, _open) = (EventCount + 1, null);
        return change.Record;
    }

    /// <summary>Adds the event of the next record of a sweep to a run. Runs are kept short, because they can be read only from their start.</summary>
    /// <param name="sweep">The sweep.</param>
    /// <param name="kind">The kind of its removals.</param>
    /// <param name="record">The record.</param>
    /// <param name="view">The records before the sweep.</param>
    /// <param name="tables">Their tables.</param>
    public void AddSwept(RecordSweep sweep, ChangeKind kind, PackedRecord record, in RecordsView view, ITableSet tables)
    {
        var revision = BeginChange();
        if (_open is not var (open, run) || open != sweep || run.Bytes > tables.LoadBytes)
        {
            run = new ChangeRun(tables, ReaderOf(sweep.Selection, view.StoredOnly, sweep.Selection.PositionOf(record), kind, revision, Time));
            AddSlot(ChangeEvent.Of(run, revision, Time));
            _open = (sweep, run);
        }

        run.Bytes += EventOf(sweep.Selection, record, kind, revision, Time).SizeBytes;
        run.Count++;
        EventCount++;
    }

    private static ChangeEvent ReferTo(StoredItems<ByKey> source, ChangeEvent change, long bytes) => change with
    {
        Run = new(source.Tables, _ => [change with { Previous = new PackedRecord(source.Find(ByKey.Of(change.Record.Item))!) }]) { Count = 1, Bytes = bytes },
    };

    private static Func<int, IEnumerable<ChangeEvent>> ReaderOf(
        RecordSelection selection, RecordsView view, byte[] position, ChangeKind kind, Revision revision, WallTime time) =>
        skip => selection.Read(view, position).Skip(skip).Select(record => EventOf(selection, record, kind, revision, time));

    private static ChangeEvent EventOf(RecordSelection selection, PackedRecord record, ChangeKind kind, Revision revision, WallTime time) =>
        selection.Apply(record.Item) is { } released
            ? new ChangeEvent(ChangeKind.Put, new PackedRecord(released), time) { Previous = record }
            : new ChangeEvent(kind, PackedRecord.PackTombstone(ByKey.Of(record.Item), revision), time) { Previous = record };

    private void AddSlot(in ChangeEvent change)
    {
        if (_eventCount == _events.Length)
        {
            Array.Resize(ref _events, 2 * _eventCount);
        }

        _events[_eventCount++] = change;
    }

    private void AppendToHistory()
    {
        foreach (ref readonly var change in Events.Span)
        {
            if (!change.IsSilent)
            {
                History.Append(change);
            }
        }

        new HistoryRetention(settings, CountSlots()).Trim(History, Time);
    }

    // A split lowers the limit only when it has left the history itself. Otherwise it would end the watches that have yet to read the older events.
    private int CountSlots()
    {
        var passed = 0;
        foreach (var split in settings.Policy.SlotBits > 0 && Records?.Own.Lineage is { } lineage ? lineage.Revisions : [])
        {
            passed += split <= History.Compacted ? 1 : 0;
        }

        return settings.Policy.ShareAfter(passed).HistoryFactor;
    }
}
