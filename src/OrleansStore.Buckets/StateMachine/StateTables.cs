using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Buckets.StateMachine.Deduplication;
using OrleansStore.Diagnostics;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>Switches the records, idempotency keys and history of a state from one set of tables to the next. No switch changes their content.</summary>
/// <remarks>A state owns one pin of its tables. Views and forks own none: whoever keeps one beyond the turn calls <see cref="Pin"/>.</remarks>
internal sealed class StateTables(RecordTable records, KeyTable keys, ChangeJournal journal, ITableSet? initial)
{
    // The pins of the sets that runs of the history or of the evicted changes refer to.
    private readonly List<TablePin> _runPins = [];
    private TablePin? _pin;

    /// <summary>The tables; null if the whole state is in memory, or has been released.</summary>
    public ITableSet? Current { get; private set; } = initial;

    /// <inheritdoc cref="ITableSet.IsSlow"/>
    public bool IsSlow => Current is { IsSlow: true };

    /// <summary>An estimate of the memory that a flush would free.</summary>
    public long FlushableBytes => records.FlushableBytes + keys.FlushableBytes + History.FlushableBytes;

    /// <summary>Whether there are sweeps or runs. They take little memory, but slow down reads and keep replaced tables on disk.</summary>
    public bool IsFlushDue => records.HasSweeps || !History.LastRuns.IsEmpty;

    /// <inheritdoc cref="ChangeJournal.IsOverrun"/>
    public bool IsOverrun { get => journal.IsOverrun; set => journal.IsOverrun = value; }

    /// <inheritdoc cref="HistoryLog.RunBytes"/>
    public long RunBytes => History.RunBytes;

    public StoredTotals Totals => new(records.Totals, keys.Count, keys.Bytes, History.Count, History.Bytes, History.Compacted);

    private HistoryLog History => journal.History;

    /// <summary>Returns a new pin of the tables and of the earlier ones that the history refers to, or null if there are none.</summary>
    public TablePin? Pin()
    {
        if (Current is null || History.LastRuns.IsEmpty)
        {
            return Current is null ? null : PinInUse(Current);
        }

        List<TablePin> pins = [PinInUse(Current), .. History.LastRuns.Select(static run => PinInUse(run.Tables))];
        return new TablePin(Current, () => pins.ForEach(static pin => pin.Dispose()));
    }

    /// <summary>Pins the sets that runs refer to, and releases those that none refers to any more. Only a state that owns a pin does so.</summary>
    public void PinRuns()
    {
        var runs = _pin is null ? [] : History.LastRuns.AddRange(History.Evicted?.LastRuns ?? []);
        var outdated = _runPins.Count;
        foreach (var run in runs)
        {
            _runPins.Add(PinInUse(run.Tables));
        }

        for (var i = 0; i < outdated; i++)
        {
            _runPins[i].Dispose();
        }

        _runPins.RemoveRange(0, outdated);
    }

    /// <summary>Completes a state that was decoded from the resident part of a snapshot, and takes over the caller's pin.</summary>
    public void Attach(TablePin pin, StoredTotals totals)
    {
        var tables = pin.Tables;
        records.Attach(tables, totals.Records);
        keys.Attach(tables, totals.Keys, totals.KeyBytes);
        History.Attach(new StoredEvents(tables, totals.Events, journal.Revision), totals.Compacted, totals.EventBytes);
        SwitchTo(pin);
    }

    /// <summary>Completes a copy without records with its half of the tables, and adds a pin to them. Its keys must have been divided.</summary>
    public void AttachHalf(ITableSet tables, RecordTotals totals)
    {
        records.Attach(tables, totals);
        SwitchTo(PinInUse(tables));
    }

    /// <summary>Frees the memory of the changes that a flush has written, and takes over the caller's pin.</summary>
    public void Complete(StateFlush flush, TablePin pin)
    {
        var tables = pin.Tables;
        Invariant.Check(flush.Source == this && flush.Basis?.Mark == Current?.Mark, "a state has one flush at a time");
        records.Rebase(flush.View.RecordTrees, tables);
        keys.Rebase(flush.View.Keys, tables);
        History.Rebase(flush.Through, tables);

        // The events of the last command would keep its records in memory until the next one.
        journal.ClearEvents();
        SwitchTo(pin);
        FollowMerges();
    }

    /// <summary>Switches to the results of merges, so that their inputs can be deleted.</summary>
    public void FollowMerges()
    {
        if (Current?.PinMerged() is { Tables: var merged } pin)
        {
            records.Use(merged);
            keys.Use(merged);
            History.Use(merged);
            SwitchTo(pin);
        }
    }

    /// <summary>Releases the pin of a state that is no longer used. Further calls do nothing.</summary>
    public void Release() => SwitchTo(null);

    private static TablePin PinInUse(ITableSet tables)
    {
        var pin = tables.TryPin();
        Invariant.Check(pin is not null, "the tables of a state in use are pinned");
        return pin;
    }

    private void SwitchTo(TablePin? pin)
    {
        using var previous = _pin;
        (_pin, Current) = (pin, pin?.Tables);
        PinRuns();
    }
}
