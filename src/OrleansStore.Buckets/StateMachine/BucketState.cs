using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>
/// The replicated state of a bucket: a function of its limits and of the commands applied, and of nothing else (invariant "state from the log alone").
/// </summary>
/// <remarks>
/// <para>
/// A command first advances the applied time to max(previous, stamp). It then expires a bounded number each of records, sessions and idempotency keys, and
/// finally performs its own action. Reads do not check expiry: an expired record is visible until a command removes it.
/// </para>
/// <para>One thread applies commands and reads the live state. An exception other than those of decoding leaves the state unusable: the replica stops.</para>
/// </remarks>
public sealed partial class BucketState
{
    private readonly RecordTable _records;
    private readonly SessionTable _sessions;
    private readonly KeyTable _keys;
    private readonly HistoryLog _history = new();
    private ChangeEvent[] _events = new ChangeEvent[4];
    private int _eventCount;
    private bool _isApplying;

    // Whether the next change shares the current revision.
    private bool _isRevisionOpen;

    private BucketState(BucketLimits limits)
        : this(limits, new RecordTable(), new SessionTable(limits), new KeyTable(limits), new PartTable(limits))
    {
    }

    private BucketState(BucketLimits limits, RecordTable records, SessionTable sessions, KeyTable keys, PartTable parts) =>
        (Limits, _records, _sessions, _keys, _parts) = (limits, records, sessions, keys, parts);

    /// <summary>The bounds of the state.</summary>
    public BucketLimits Limits { get; }

    /// <summary>The current feature level.</summary>
    public ushort FeatureLevel { get; private set; } = FeatureLevels.Initial;

    /// <summary>The latest stamp applied; <see cref="WallTime.Zero"/> before the first command.</summary>
    public WallTime AppliedTime { get; private set; }

    /// <summary>The revision of the last change.</summary>
    public Revision Revision { get; private set; }

    /// <summary>The records as they are; the reader is valid until the next command.</summary>
    public RecordReader Records => new(_records.Current);

    /// <summary>The total size of all records in bytes, including their metadata.</summary>
    public long RecordBytes => _records.Bytes;

    /// <summary>How many sessions are open.</summary>
    public int SessionCount => _sessions.Count;

    /// <summary>How many answers are remembered for sessions.</summary>
    public int SessionResultCount => _sessions.ResultCount;

    /// <summary>How many idempotency keys are remembered.</summary>
    public int KeyCount => _keys.Count;

    /// <summary>How many change events the history holds.</summary>
    public int HistoryCount => _history.Count;

    /// <summary>The bytes of the history, counted by <see cref="ChangeEvent.SizeBytes"/>.</summary>
    public long HistoryBytes => _history.Bytes;

    /// <summary>Change events up to this revision are no longer in the history.</summary>
    public Revision CompactedRevision => _history.Compacted;

    /// <summary>
    /// The earliest record expiry, which is when the next command is needed. Null if no record expires. It is at or before <see cref="AppliedTime"/> if more
    /// records were due than one command removes. Records locked by a prepared part are not due until it commits or aborts.
    /// </summary>
    public WallTime? NextDueTime => _parts.Locks.IsEmpty ? _records.NextExpiry : _records.FindNext(record => !IsKept(record))?.ExpiresAt;

    /// <summary>
    /// The maximum bytes of change events. From feature level 2, events include the previous record, which doubles their counted size although that record is
    /// usually shared with an earlier event. A change of the largest value must also stay until watches have read it.
    /// </summary>
    private long MaxHistoryBytes =>
        Policy.HistoryBytes > 0 ? Policy.HistoryBytes : FeatureLevel >= FeatureLevels.Coordination ? 4 * Limits.MaxHistoryBytes : Limits.MaxHistoryBytes;

    /// <summary>Receives the changes that the history drops. It is not part of the replicated state.</summary>
    internal EvictedChanges? Evicted
    {
        get => _history.Evicted;
        set => _history.Evicted = value;
    }

    internal long CopiedNodes => _records.CopiedNodes;

    /// <summary>Creates the state of a bucket to which no command was applied.</summary>
    /// <param name="limits">Equal on all replicas of the bucket.</param>
    /// <exception cref="ArgumentException">The limits break a rule; the message names all of them.</exception>
    public static BucketState Create(BucketLimits limits)
    {
        ArgumentNullException.ThrowIfNull(limits);
        var errors = limits.FindErrors();
        return errors.Count == 0 ? new BucketState(limits) : throw new ArgumentException(string.Join(' ', errors), nameof(limits));
    }

    /// <summary>Applies the data of the next committed entry.</summary>
    /// <param name="data">An encoded command, or empty for the entry with which a leader starts its term. Not retained.</param>
    /// <exception cref="CorruptionException">The data is not a command. Nothing changed; the replica must stop.</exception>
    /// <exception cref="UnknownCommandException">
    /// The command is of a kind or level that this version does not know. Nothing changed; the replica must stop.
    /// </exception>
    public ApplyResult Apply(ReadOnlyMemory<byte> data)
    {
        Invariant.Check(!_isApplying, "an earlier command failed halfway");
        ClearEvents();
        if (data.IsEmpty)
        {
            return default;
        }

        var command = CommandCodec.Decode(data);
        if (command is RaiseFeatureLevelCommand { Level: > FeatureLevels.Supported } tooHigh)
        {
            throw new UnknownCommandException($"Feature level {tooHigh.Level} is above {FeatureLevels.Supported}, the highest that this release supports.");
        }

        if (IsHollow)
        {
            ApplySetting(command);
            return default;
        }

        _isApplying = true;
        PassTime(command.Stamp);
        var result = Execute(command);
        AppendToHistory();
        _isApplying = false;
        return result with { Events = _events.AsMemory(0, _eventCount) };
    }

    /// <summary>Returns an immutable view of the current state in O(1). Later commands use copy-on-write.</summary>
    public BucketView TakeView() => new(Limits, FeatureLevel, AppliedTime, Revision)
    {
        RecordTree = _records.View(),
        Sessions = _sessions.View(),
        SessionResults = _sessions.ViewResults(),
        Keys = _keys.View(),
        Parts = _parts.View(),
        KeysForgottenThrough = _keys.ForgottenThrough,
        History = _history.View(),
        Policy = Policy,
        Stateless = Stateless,
        IsHollow = IsHollow,
    };

    /// <summary>Returns an independent copy of this state, without its history, in O(1). Both states use copy-on-write afterwards.</summary>
    internal BucketState Fork()
    {
        var fork = new BucketState(Limits, _records.Fork(), _sessions.Fork(), _keys.Fork(), _parts.Fork())
        {
            FeatureLevel = FeatureLevel,
            AppliedTime = AppliedTime,
            Revision = Revision,
            Policy = Policy
        };
        fork._history.RestoreCompacted(Revision);
        return fork;
    }

    /// <inheritdoc cref="BucketView.ReadHistory"/>
    public HistoryPage ReadHistory(Revision from, int maxEvents, List<ChangeEvent> page)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxEvents, 1);
        ArgumentNullException.ThrowIfNull(page);
        return _history.Current.Read(from, maxEvents, page);
    }

    /// <summary>Collects a page of records, either current or as of the requested moment.</summary>
    /// <param name="request">The range, the moment, and the bounds of the page.</param>
    /// <param name="page">Receives the records, after those that it already holds.</param>
    public PageRead ReadPage(ScanRequest request, List<PackedRecord> page)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(page);
        return new PastReader(Records, _history.Current, Revision, AppliedTime, CompactionMark).Read(request, page);
    }

    private void PassTime(WallTime stamp)
    {
        AppliedTime = stamp > AppliedTime ? stamp : AppliedTime;

        // Records removed together with a lease also count towards the limit.
        while (_eventCount < Limits.MaxExpirationsPerCommand && TryGetDue(out var due))
        {
            Expire(due);
        }

        _sessions.EndIdle(AppliedTime);
        _keys.ForgetOld(AppliedTime);
        _parts.ForgetOld(AppliedTime);
    }

    private bool TryGetDue(out PackedRecord due)
    {
        if (_parts.Locks.IsEmpty)
        {
            return _records.TryGetDue(AppliedTime, out due);
        }

        due = _records.FindNext(record => !IsKept(record)) ?? default;
        return due.IsValid && due.ExpiresAt <= AppliedTime;
    }

    private ApplyResult Execute(BucketCommand command)
    {
        switch (command)
        {
            case TransactionCommand transaction:
                return Decide(transaction);
            case SettleOutcomeCommand settle:
                return IsPending(settle.RequestId)
                    ? new ApplyResult(null, new OutcomeResult(OutcomeStatus.Throttled), IsRepeat: false, default) { IsBlocked = true }
                    : new ApplyResult(null, Settle(settle), IsRepeat: false, default);
            case PrepareCommand prepare:
                return new ApplyResult(null, null, IsRepeat: false, default) { Vote = Prepare(prepare.Part) };
            case ResolveCommand resolve:
                return new ApplyResult(null, null, IsRepeat: false, default) { Vote = Resolve(resolve) };
            default:
                ApplySetting(command);
                return default;
        }
    }

    private void AddEvent(ChangeKind kind, PackedRecord record, PackedRecord previous = default, bool isSilent = false)
    {
        if (_eventCount == _events.Length)
        {
            Array.Resize(ref _events, 2 * _eventCount);
        }

        _events[_eventCount++] = new ChangeEvent(kind, record, AppliedTime)
        {
            Previous = FeatureLevel >= FeatureLevels.Coordination ? previous : default,
            IsSilent = isSilent,
        };
    }

    private void ClearEvents()
    {
        // Events of the last command would keep its values alive.
        _events.AsSpan(0, _eventCount).Clear();
        _eventCount = 0;
        CloseRevision();
    }

    private void AppendToHistory()
    {
        if (_dropsHistory)
        {
            _dropsHistory = false;
            _history.DropAll(Revision);
            return;
        }

        foreach (ref readonly var change in _events.AsSpan(0, _eventCount))
        {
            if (!change.IsSilent)
            {
                _history.Append(change);
            }
        }

        _history.Trim(MaxHistoryEvents, MaxHistoryBytes, sparedFrom: AppliedTime + -SparedHistoryAge);
        _history.Trim(HardMaxHistoryEvents, HardMaxHistoryBytes);
        if (FeatureLevel >= FeatureLevels.Coordination)
        {
            _history.TrimBefore(AppliedTime + -MaxHistoryAge);
        }
    }
}
