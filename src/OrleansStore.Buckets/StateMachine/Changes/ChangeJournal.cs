using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.StateMachine.Changes;

/// <summary>Gives each change its time and revision, collects the events of the current command, and appends them to the history.</summary>
internal sealed class ChangeJournal(BucketSettings settings, WallTime time = default, Revision revision = default)
{
    private ChangeEvent[] _events = new ChangeEvent[4];
    private int _eventCount;

    // Whether the next change shares the current revision.
    private bool _isRevisionOpen;
    private bool _dropsHistory;

    /// <summary>The applied time, which is the latest stamp of any command.</summary>
    public WallTime Time { get; private set; } = time;

    /// <summary>The revision of the last change.</summary>
    public Revision Revision { get; private set; } = revision;

    /// <summary>The revision that <see cref="BeginChange"/> would return.</summary>
    public Revision RevisionOfNextChange => _isRevisionOpen ? Revision : Revision.Next;

    public HistoryLog History { get; private init; } = new();

    /// <summary>Whether a command has begun and not ended. It stays true if the command throws.</summary>
    public bool IsApplying { get; private set; }

    /// <summary>The events of the current command, or between commands those of the last one.</summary>
    public ReadOnlyMemory<ChangeEvent> Events => _events.AsMemory(0, _eventCount);

    /// <summary>The events that are not in the history yet.</summary>
    public ReadOnlySpan<ChangeEvent> UnloggedEvents => IsApplying ? Events.Span : [];

    /// <summary>Returns a journal with the same time and revision, and an empty history.</summary>
    public ChangeJournal Fork(BucketSettings forkedSettings)
    {
        var fork = new ChangeJournal(forkedSettings, Time, Revision);
        fork.History.RestoreCompacted(Revision);
        return fork;
    }

    /// <summary>Returns a copy with the history, to which no command may be applied.</summary>
    public ChangeJournal Freeze(BucketSettings forkedSettings) => new(forkedSettings, Time, Revision) { History = History.Freeze() };

    /// <summary>Returns an independent copy with the history.</summary>
    public ChangeJournal Copy(BucketSettings copiedSettings) => new(copiedSettings, Time, Revision) { History = History.Copy() };

    /// <summary>Discards the events of the last command, which would keep its values alive.</summary>
    public void ClearEvents()
    {
        _events.AsSpan(0, _eventCount).Clear();
        _eventCount = 0;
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

    public void Add(ChangeKind kind, PackedRecord record, PackedRecord previous = default, bool isSilent = false)
    {
        if (_eventCount == _events.Length)
        {
            Array.Resize(ref _events, 2 * _eventCount);
        }

        _events[_eventCount++] = new ChangeEvent(kind, record, Time)
        {
            Previous = settings.FeatureLevel >= FeatureLevels.Coordination ? previous : default,
            IsSilent = isSilent,
        };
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

        new HistoryRetention(settings).Trim(History, Time);
    }
}
