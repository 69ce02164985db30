using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas.Cuts;

/// <summary>The cuts of the running backups in one process: the writes that they postpone and the states that they retain. Safe for concurrent use.</summary>
/// <remarks>
/// Nothing here is needed for the consistency of a backup, which the runner proves from log positions (infra/docs/design/files.md). If a message is lost or a
/// cut ends early, the runner only has to try again.
/// </remarks>
/// <param name="tickInterval">The interval at which <see cref="Tick"/> is called.</param>
internal sealed class CutTable(TimeSpan tickInterval)
{
    /// <summary>The most cuts at once. Messages for further ones are ignored.</summary>
    public const int MaxCuts = 8;

    /// <summary>The time after the last message at which the runner of a cut counts as dead.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(15);

    // A short backup keeps its layers and needs no extra disk space if splits wait for it. A longer one reads its retained states beside them.
    private static readonly TimeSpan SplitPause = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly List<Entry> _entries = [];

    // Invariant: empty unless _isHolding. The mailbox limit of each bucket also counts its requests here.
    private List<(Mailbox Mailbox, HostInput Input)> _deferred = [];
    private volatile CutMark[] _marks = [];
    private volatile bool _isHolding;
    private volatile bool _pausesSplits;

    // Since when there has always been a cut that is younger than the pause.
    private MonotonicTime? _youngSince;

    /// <summary>Whether the replicas should append nothing to their logs.</summary>
    public bool IsHolding => _isHolding;

    /// <summary>Whether splits should wait. Each cut asks for 30 s, and cuts that follow each other without a gap get a minute together.</summary>
    public bool PausesSplits => _pausesSplits;

    /// <summary>The latest mark of each cut. A change replaces the array.</summary>
    public CutMark[] Marks => _marks;

    /// <summary>When the oldest cut began; null if there is none.</summary>
    public WallTime? OldestBegan
    {
        get
        {
            lock (_gate)
            {
                return _entries.Count == 0 ? null : _entries.Min(static entry => entry.Began);
            }
        }
    }

    public void Apply(CutMessage message, MonotonicTime now)
    {
        lock (_gate)
        {
            var known = _entries.Find(entry => entry.Mark.Cut == message.Cut);
            _entries.RemoveAll(entry => entry.Mark.Cut == message.Cut);
            if (message.Step != CutStep.Release && _entries.Count < MaxCuts)
            {
                // A hold can end only at a tick, so it is due one tick early.
                var holdsUntil = message.Step == CutStep.Keep ? null : message.Hold > TimeSpan.Zero ? now + (message.Hold - tickInterval) : known?.HoldsUntil;
                var mark = message.Step == CutStep.Keep && known is not null ? known.Mark : new CutMark(message.Cut);
                _entries.Add(new Entry(mark, message.Began, holdsUntil, now + Lifetime, known?.PausesUntil ?? now + SplitPause));
            }
        }

        Tick(now);
    }

    /// <summary>Ends the holds and cuts whose time is up.</summary>
    public void Tick(MonotonicTime now)
    {
        List<(Mailbox Mailbox, HostInput Input)>? resumed = null;
        lock (_gate)
        {
            if (_entries.Count == 0 && _marks.Length == 0)
            {
                return;
            }

            Publish(now);
            if (!_isHolding && _deferred.Count > 0)
            {
                (resumed, _deferred) = (_deferred, []);
            }
        }

        resumed?.ForEach(static each => each.Mailbox.Post(each.Input));
    }

    /// <summary>Keeps an input until the hold ends, and then posts it again. Returns false if there is no hold.</summary>
    public bool TryDefer(Mailbox mailbox, HostInput input)
    {
        lock (_gate)
        {
            if (_isHolding)
            {
                _deferred.Add((mailbox, input));
            }

            return _isHolding;
        }
    }

    /// <summary>Frees the retained states that use memory of their own. Their backups read from another replica or start over.</summary>
    public void DiscardOutdated() => Array.ForEach(_marks, static mark => mark.DiscardOutdated());

    /// <summary>The latest mark of a cut; null if the cut has ended or is unknown.</summary>
    public CutMark? MarkOf(ulong cut) => Array.Find(_marks, mark => mark.Cut == cut);

    private void Publish(MonotonicTime now)
    {
        _entries.RemoveAll(entry => now >= entry.EndsAt);
        _isHolding = _entries.Exists(entry => now < entry.HoldsUntil);
        _youngSince = _entries.Exists(entry => now < entry.PausesUntil) ? _youngSince ?? now : null;
        _pausesSplits = _youngSince is { } since && now - since < 2 * SplitPause;
        if (!_entries.Select(static entry => entry.Mark).SequenceEqual(_marks))
        {
            var before = _marks;
            _marks = [.. _entries.Select(static entry => entry.Mark)];
            foreach (var ended in before.Except(_marks))
            {
                ended.End();
            }
        }
    }

    private sealed record Entry(CutMark Mark, WallTime Began, MonotonicTime? HoldsUntil, MonotonicTime EndsAt, MonotonicTime PausesUntil);
}
