using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Errands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Leases;
using OrleansStore.Buckets.Locks;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Buckets.StateMachine.Deduplication;
using OrleansStore.Buckets.StateMachine.Prepared;
using OrleansStore.Buckets.StateMachine.Requests;
using OrleansStore.Buckets.StateMachine.Transactions;
using OrleansStore.Diagnostics;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>
/// The replicated state of a bucket: a function of its limits and of the commands applied, and of nothing else (invariant "state from the log alone").
/// </summary>
/// <remarks>
/// <para>
/// A command first advances the applied time to max(previous, stamp). It then expires a bounded number each of records, sessions and idempotency keys, and
/// finally performs its own action. An expired record is part of the state until a command removes it. The replica keeps requests from seeing it.
/// </para>
/// <para>One thread applies commands and reads the live state. An exception other than those of decoding leaves the state unusable: the replica stops.</para>
/// </remarks>
public sealed class BucketState
{
    private readonly StateParts _state;

    internal BucketState(StateParts state) => _state = state;

    private BucketState(BucketSettings settings) => _state = new StateParts(settings, new ChangeJournal(settings));

    /// <summary>The bounds of the state.</summary>
    public BucketLimits Limits => _state.Settings.Limits;

    /// <summary>The current feature level.</summary>
    public ushort FeatureLevel => _state.Settings.FeatureLevel;

    /// <summary>The policy of the keyspace, as of the last command.</summary>
    public BucketPolicy Policy => _state.Settings.Policy;

    /// <summary>The replicas that may lack the records.</summary>
    public StatelessMembers Stateless => _state.Settings.Stateless;

    /// <summary>Whether this is a log-only state, which keeps only its settings and ignores all other commands. It must not answer requests.</summary>
    public bool IsHollow => _state.Settings.IsLogOnly;

    /// <summary>The latest stamp applied; <see cref="WallTime.Zero"/> before the first command.</summary>
    public WallTime AppliedTime => _state.Journal.Time;

    /// <summary>The revision of the last change.</summary>
    public Revision Revision => _state.Journal.Revision;

    /// <summary>The records as they are; the reader is valid until the next command.</summary>
    public RecordReader Records => _state.Records.Reader;

    /// <summary>The total size of all records in bytes, including their metadata.</summary>
    public long RecordBytes => _state.Records.Bytes;

    /// <summary>How many sessions are open.</summary>
    public int SessionCount => _state.Sessions.Count;

    /// <summary>How many answers are remembered for sessions.</summary>
    public int SessionResultCount => _state.Sessions.ResultCount;

    /// <summary>How many idempotency keys are remembered.</summary>
    public int KeyCount => _state.Keys.Count;

    /// <summary>The total number of entries in the wait queues of all locks.</summary>
    public int LockCount => _state.Records.Own.Locks;

    /// <summary>The number of leases that this bucket owns.</summary>
    public int LeaseCount => _state.Records.Own.Leases;

    /// <summary>The number of unconfirmed outbox messages.</summary>
    public int ErrandCount => _state.Records.Own.OutboxMessages;

    /// <summary>How many parts wait for the votes of other buckets, and keep keys locked.</summary>
    public int PreparedCount => _state.Parts.Prepared.Count;

    /// <summary>How many attempts at transactions over several buckets are remembered.</summary>
    public int PartCount => _state.Parts.Count;

    /// <summary>How many change events the history holds.</summary>
    public int HistoryCount => _state.Journal.History.Count;

    /// <summary>The bytes of the history, counted by <see cref="ChangeEvent.SizeBytes"/>.</summary>
    public long HistoryBytes => _state.Journal.History.Bytes;

    /// <summary>The bytes of history that shortages have removed since the driver last reset this. They are not part of the replicated state.</summary>
    internal (long ForDisk, long ForMemory) DroppedHistory { get; set; }

    /// <summary>Change events up to this revision are no longer in the history.</summary>
    public Revision CompactedRevision => _state.Journal.History.Compacted;

    /// <summary>
    /// The earliest record expiry, which is when the next command is needed. Null if no record expires. It is at or before <see cref="AppliedTime"/> if more
    /// records were due than one command removes. Records locked by a prepared part are not due until it commits or aborts.
    /// </summary>
    public WallTime? NextDueTime => _state.Locks.FindNextExpiry();

    /// <summary>Receives the changes that the history drops. It is not part of the replicated state.</summary>
    internal EvictedChanges? Evicted
    {
        get => _state.Journal.History.Evicted;
        set
        {
            _state.Journal.History.Evicted = value;
            Tables.PinRuns();
        }
    }

    /// <summary>The part of the state that is on disk. It differs between replicas.</summary>
    internal StateTables Tables => _state.Tables;

    /// <inheritdoc cref="SystemRecordCounts.Range"/>
    internal HashRange Range => _state.Records.Own.Range;

    internal Lineage Lineage => _state.Records.Own.Lineage ?? Lineage.None;

    internal StepEffects Effects => _state.Effects;

    internal bool HasTables => Tables.Current is not null;

    /// <summary>The size of the records that stay in memory, and that every snapshot writes again.</summary>
    internal long ResidentRecordBytes => HasTables ? _state.Records.Own.Bytes : RecordBytes;

    /// <inheritdoc cref="SystemRecordCounts.LockBytes"/>
    internal long LockBytes => _state.Records.Own.LockBytes;

    /// <inheritdoc cref="SessionTable.Bytes"/>
    internal long SessionBytes => _state.Sessions.Bytes;

    /// <inheritdoc cref="SessionTable.SweepTime"/>
    internal WallTime? SessionSweepTime => _state.Sessions.SweepTime;

    internal long CopiedNodes => _state.Records.CopiedNodes;

    /// <summary>The revision below which reads of the past fail even if the history has it. <see cref="Revision.None"/> if there is none.</summary>
    internal Revision CompactionMark => _state.Records.Own.CompactionMark;

    /// <inheritdoc cref="BackupLoader.LastRestore"/>
    internal RestoreState LastRestore => _state.Loader.LastRestore;

    internal IReadOnlyCollection<PreparedPart> PreparedParts => _state.Parts.Prepared;

    /// <inheritdoc cref="PartTable.Oldest"/>
    internal PreparedPart? OldestPrepared => _state.Parts.Oldest;

    /// <summary>Whether the bucket has locks, leases, outbox messages, prepared parts or blocks of files, which only an awake leader can look after.</summary>
    /// <remarks>So does a bucket with tasks of indexes.</remarks>
    internal bool NeedsLeader =>
        _state.Records.Own is { Locks: > 0 } or { OutboxMessages: > 0 } or { OpenLeases: > 0 } or { IndexWork: > 0 } || PreparedCount > 0 || NeedsKeeper;

    /// <inheritdoc cref="SystemRecordCounts.IndexWork"/>
    internal ulong IndexWork => _state.Records.Own.IndexWork;

    /// <summary>Whether the bucket has block records, trash entries or leftovers.</summary>
    internal bool NeedsKeeper => _state.Records.Files.Kept > 0;

    /// <summary>Creates the state of a bucket to which no command was applied.</summary>
    /// <param name="limits">Equal on all replicas of the bucket.</param>
    /// <exception cref="ArgumentException">The limits break a rule; the message names all of them.</exception>
    public static BucketState Create(BucketLimits limits)
    {
        ArgumentNullException.ThrowIfNull(limits);
        var errors = limits.FindErrors();
        return errors.Count == 0 ? new BucketState(new BucketSettings(limits)) : throw new ArgumentException(string.Join(' ', errors), nameof(limits));
    }

    /// <summary>Applies the data of the next committed entry.</summary>
    /// <param name="data">An encoded command, or empty for the entry with which a leader starts its term. Not retained.</param>
    /// <exception cref="CorruptionException">The data is not a command. Nothing changed; the replica must stop.</exception>
    /// <exception cref="UnknownCommandException">
    /// The command is of a kind or level that this version does not know. Nothing changed; the replica must stop.
    /// </exception>
    public ApplyResult Apply(ReadOnlyMemory<byte> data)
    {
        var journal = _state.Journal;
        Invariant.Check(!journal.IsApplying, "an earlier command failed halfway");
        journal.ClearEvents();
        return data.IsEmpty ? default : Run(CommandCodec.Decode(data));
    }

    /// <summary>Applies a decoded command. The events of the previous one must have been cleared.</summary>
    internal ApplyResult Run(BucketCommand command)
    {
        var journal = _state.Journal;
        if (command is RaiseFeatureLevelCommand { Level: > FeatureLevels.Supported } tooHigh)
        {
            throw new UnknownCommandException($"Feature level {tooHigh.Level} is above {FeatureLevels.Supported}, the highest that this release supports.");
        }

        if (IsHollow || command is SplitCommand)
        {
            _state.Settings.Apply(command);
            return default;
        }

        journal.BeginCommand(command.Stamp);
        ExpireDue();
        var result = Execute(command);
        _state.Writer.EndCommand();
        journal.EndCommand();
        return result with { Events = journal.Events };
    }

    /// <summary>Returns an immutable view of the current state. Only the sessions are copied; later commands use copy-on-write for the rest.</summary>
    public BucketView TakeView() => new(Limits, FeatureLevel, AppliedTime, Revision)
    {
        RecordTrees = _state.Records.View(),
        Totals = Tables.Totals,
        Sessions = _state.Sessions.View(),
        Keys = _state.Keys.View(),
        Parts = _state.Parts.View(),
        KeysForgottenThrough = _state.Keys.ForgottenThrough,
        History = _state.Journal.History.View(),
        Policy = Policy,
        Stateless = Stateless,
        IsHollow = IsHollow,
    };

    /// <summary>The history. Valid until the next command.</summary>
    internal HistoryView CurrentHistory => _state.Journal.History.Current;

    /// <inheritdoc cref="HistoryView.From"/>
    internal IEnumerable<ChangeEvent> ListChanges(Revision from, int skip = 0, Predicate<ChangeEvent>? needsValues = null) =>
        _state.Journal.History.From(from, skip, needsValues);

    /// <inheritdoc cref="BucketView.ReadHistory"/>
    public HistoryPage ReadHistory(Revision from, int maxEvents, List<ChangeEvent> page)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxEvents, 1);
        ArgumentNullException.ThrowIfNull(page);
        return _state.Journal.History.Current.Read(from, maxEvents, page);
    }

    /// <summary>Collects a page of records, either current or as of the requested moment.</summary>
    /// <param name="request">The range, the moment, and the bounds of the page.</param>
    /// <param name="page">Receives the records, after those that it already holds.</param>
    public PageRead ReadPage(ScanRequest request, List<PackedRecord> page)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(page);
        return ReadPage(request, page.Add);
    }

    internal PageRead ReadPage(ScanRequest request, Action<PackedRecord> add, Predicate<PackedRecord>? isHidden = null) =>
        new PastReader(Records, _state.Journal.History.Current, Revision, AppliedTime, CompactionMark, Range) { InheritedStart = Lineage.HistoryStart }
            .Read(request, add, isHidden);

    /// <summary>Looks up a request before it is proposed. Does not change the state.</summary>
    /// <param name="command">The command that would be proposed.</param>
    /// <returns>
    /// The original result, <see cref="WriteStatus.RequestExpired"/> or <see cref="WriteStatus.IdempotencyMismatch"/>, if no command still in flight can change
    /// that answer. Null if the request must be proposed.
    /// </returns>
    /// <remarks>The lookup uses only committed commands, so any replica may answer from it.</remarks>
    public WriteResult? FindAnswer(TransactionCommand command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return _state.Decider.FindAnswer(command);
    }

    /// <summary>Evaluates the guards of a transaction against the current records. Does not change the state.</summary>
    /// <returns>The index of the first guard that does not hold; -1 if all hold.</returns>
    /// <remarks>
    /// A leader may use this to answer without the log only if it could serve a linearizable read and no pending proposal touches one of the keys. Such an
    /// answer is not remembered.
    /// </remarks>
    public int FindFailedGuard(Transaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return _state.Preconditions.FindFailedGuard(transaction);
    }

    /// <summary>Runs a read-only transaction. Call this only if a linearizable read may be served and none of the keys is write-locked.</summary>
    /// <param name="transaction">Guards and reads.</param>
    /// <param name="since">The revision of an earlier answer, or null if there is none.</param>
    /// <returns>The result that the transaction would have as a command, or only <paramref name="since"/> if the earlier answer is still valid.</returns>
    public WriteResult Query(Transaction transaction, Revision? since)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return _state.Queries.Run(transaction, since);
    }

    /// <summary>Whether this queue entry holds the lock.</summary>
    public bool HoldsLock(StoreKey place) => LockQueue.IsHeldFrom(Records, place);

    /// <summary>Returns the record of a lock's first holder with a <see cref="LockState"/> as its value, or null if the lock is free.</summary>
    /// <param name="key">As <see cref="LockToken.KeyOf"/> gives it.</param>
    public StoreRecord? DescribeLock(StoreKey key)
    {
        var queue = LockQueue.Of(Records, key);
        return queue.Count == 0
            ? null
            : queue.First.ToRecord() with { Value = LockState.WithCounts(queue.First.Value.Span, queue.Holders, queue.Count - queue.Holders) };
    }

    /// <summary>Describes a lease and its records in this bucket. Returns null if the bucket does not know the lease.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="remaining">The remaining time to live, which only a leader knows, or null if unknown.</param>
    public StoreRecord? DescribeLease(LeaseId lease, TimeSpan? remaining = null) => _state.Leases.Describe(lease, remaining);

    /// <summary>Returns an independent copy of this state, without its history. Only the sessions are copied; the rest uses copy-on-write.</summary>
    internal BucketState Fork() => new(_state.Fork());

    /// <summary>Returns a copy that any thread may use for reads, pages and queries.</summary>
    internal BucketState Freeze() => new(_state.ForkRecords(withHistory: true));

    /// <summary>Returns the present records for any thread, without an allocation. The caller must pin the tables.</summary>
    internal RecordReader FreezeRecords() => _state.Records.FreezeReader();

    /// <summary>Starts or continues keeping evicted changes, and releases the tables of those that have expired.</summary>
    internal void KeepEvicted(WallTime now, long maxBytes)
    {
        (Evicted ??= new EvictedChanges(CompactedRevision)).Trim(now, maxBytes);
        Tables.PinRuns();
    }

    /// <summary>Passes the evicted changes to the half that replaces this state, with those that the split has pushed out of the history.</summary>
    internal void PassEvictedTo(BucketState half)
    {
        if (Evicted is not null)
        {
            _state.Journal.History.TrimBelow(half.CompactedRevision.Next);
            half.Evicted = half.CompactedRevision == CompactedRevision ? Evicted : null;
        }
    }

    /// <summary>Takes the changes for a new table. The state goes on, and frees their memory in <see cref="StateTables.Complete"/>.</summary>
    internal StateFlush BeginFlush() => new(Tables, TakeView(), Revision);

    /// <inheritdoc cref="Rehearsal.Plan"/>
    internal ReadPlan PlanReads(ReadOnlyMemory<byte> data) => data.IsEmpty ? default : Rehearsal.Plan(_state, CommandCodec.Decode(data));

    /// <inheritdoc cref="StateParts.CopyWithoutRecords"/>
    internal StateParts CopyWithoutRecords(bool withVotes, SlotSet slots) => _state.CopyWithoutRecords(withVotes, slots);

    /// <summary>Returns a log-only state with the same settings.</summary>
    internal BucketState ToLogOnly() => new(_state.Settings.ToLogOnly());

    internal BucketSurvey GetStatistics() => new(RecordBytes - _state.Records.Own.Bytes, _state.Records.UserRecords, _state.Seal.IsDetached())
    {
        Files = _state.Records.Files.Names,
        FileBytes = _state.Records.Files.FileBytes,
        Time = AppliedTime,
        Locks = LockCount,
        Leases = LeaseCount,
        Sessions = _state.Sessions.Count,
        Policy = FeatureLevel >= FeatureLevels.Hardening ? Policy.Epoch : Epoch.None,
    };

    /// <summary>Returns the result that rejects a transaction, or null if it would be applied. Does not change the state.</summary>
    /// <remarks>As for <see cref="FindFailedGuard"/>.</remarks>
    internal WriteResult? FindRejection(Transaction transaction) => _state.Preconditions.FindRejection(transaction);

    /// <summary>Returns the claims that a write or a part seems to need, which saves it a log entry; otherwise null. Does not change the state.</summary>
    /// <remarks>The state need not be current, because this result decides nothing, and a command with tickets is checked again.</remarks>
    internal WriteResult? FindNeededClaims(Transaction transaction, TransactionPart? part, WallTime now)
    {
        if (!_state.Documents.MayNeedClaims(transaction, isPrepared: part is not null) || part?.Presumed.Rejection is not null
            || (Tables.IsSlow && !Rehearsal.IsCached(Records, transaction)))
        {
            return null;
        }

        var succeeded = part?.Presumed.TakesOtherwise != true && FindFailedGuard(transaction) < 0;
        return (part is null || succeeded != part.Presumed.TakesOtherwise)
            && _state.Transactions.CheckDocuments(transaction, succeeded, isPrepared: part is not null, now) is { Status: WriteStatus.ClaimsNeeded } needed
            ? needed
            : null;
    }

    /// <inheritdoc cref="QueryRunner.HasTooLargeRange"/>
    internal bool HasTooLargeRange(Transaction transaction) => _state.Queries.HasTooLargeRange(transaction);

    /// <inheritdoc cref="SessionTable.FindShortage"/>
    internal WriteStatus? FindSessionShortage(RequestIdentity identity, WallTime now, double use) =>
        _state.Sessions.FindShortage(identity, now, use, Policy.CountFactor);

    /// <inheritdoc cref="SessionTable.CountIdle"/>
    internal int CountIdleSessions(WallTime now, int limit) => _state.Sessions.CountIdle(now, limit);

    /// <inheritdoc cref="Deduplicator.IsTooOld"/>
    internal bool IsTooOld(WallTime made, WallTime now) => _state.Deduplicator.IsTooOld(made, now);

    /// <inheritdoc cref="BackupLoader.IsClosedFor(NamespaceId)"/>
    internal bool IsClosedFor(NamespaceId space) => _state.Loader.IsClosedFor(space);

    /// <inheritdoc cref="BackupLoader.IsClosedFor(Transaction)"/>
    internal bool IsClosedFor(Transaction transaction) => _state.Loader.IsClosedFor(transaction);

    /// <inheritdoc cref="LeaseReader.ReadOwned"/>
    internal IEnumerable<PackedLease> ReadLeases() => _state.Leases.ReadOwned();

    /// <inheritdoc cref="OutboxReader.Targets"/>
    internal IEnumerable<BucketId> OutboxTargets() => _state.Outbox.Targets();

    /// <inheritdoc cref="OutboxReader.NextDelivery"/>
    internal ErrandDelivery NextDelivery(BucketId target) => _state.Outbox.NextDelivery(target);

    /// <inheritdoc cref="OutboxReader.Acknowledge"/>
    internal Transaction? Acknowledge(BucketId target, ErrandMark performed) => _state.Outbox.Acknowledge(target, performed);

    /// <inheritdoc cref="HistoryRetention.IsExtra"/>
    internal bool HasExtraHistory => Policy.SlotBits > 0 && new HistoryRetention(_state.Settings, slots: 1).IsExtra(HistoryBytes);

    /// <summary>The most records that one command lets expire.</summary>
    internal long ExpirationsPerCommand => (long)Limits.MaxExpirationsPerCommand * Policy.ShareAfter(Range.Splits).WorkFactor;

    /// <inheritdoc cref="PreparedLocks.ListDue"/>
    internal IEnumerable<StoreKey> ListDue(WallTime time) => _state.Locks.ListDue(time);

    /// <inheritdoc cref="PreparedLocks.IsBlocked"/>
    internal bool IsBlocked(Transaction transaction) => _state.Locks.IsBlocked(transaction);

    /// <inheritdoc cref="PreparedLocks.IsBeingChanged(StoreKey)"/>
    internal bool IsBeingChanged(StoreKey key) => _state.Locks.IsBeingChanged(key);

    /// <inheritdoc cref="PreparedLocks.IsBeingChanged(StoreKey)"/>
    internal bool IsBeingChanged(KeyRange range) => _state.Locks.IsBeingChanged(range);

    /// <inheritdoc cref="PreparedLocks.FindChanges(KeyRange)"/>
    internal ImmutableArray<PartId> FindChanges(KeyRange range) => _state.Locks.FindChanges(range);

    /// <inheritdoc cref="PreparedLocks.FindChanges(Transaction)"/>
    internal ImmutableArray<PartId> FindChanges(Transaction transaction) => _state.Locks.FindChanges(transaction);

    /// <summary>Whether a request has a prepared part here, so that its outcome is not known yet.</summary>
    internal bool IsPending(RequestId request) => _state.Parts.IsPending(request);

    /// <summary>Whether an attempt is prepared and waiting to commit or abort.</summary>
    internal bool IsPrepared(PartId id) => FindPrepared(id) is not null;

    internal TransactionPart? FindPrepared(PartId id) => _state.Parts.FindPrepared(id)?.Part;

    /// <inheritdoc cref="PartVoter.Knows"/>
    internal bool Knows(TransactionPart part) => _state.Voter.Knows(part);

    /// <inheritdoc cref="PartVoter.FindVote"/>
    internal Vote? FindVote(PartId id, TransactionPart? part = null) => _state.Voter.FindVote(id, part);

    /// <summary>Returns committed parts whose other participants may not know the outcome and will no longer hear it from the sender.</summary>
    internal IEnumerable<(PartId Id, ImmutableArray<Participant> Others)> FindUnfinishedParts() =>
        _state.Parts.FindUnfinished(AppliedTime).Concat(_state.Seal.FindUnfinished());

    /// <summary>Returns all committed parts whose other participants are not known to have committed too.</summary>
    internal IEnumerable<(PartId Id, ImmutableArray<Participant> Others)> ListUnfinishedParts() => _state.Parts.FindAllUnfinished();

    private void ExpireDue()
    {
        // Records removed together with a lease also count towards the limit.
        var limit = ExpirationsPerCommand;
        while (_state.Journal.EventCount < limit && !_state.Writer.IsExhausted && _state.Locks.TryGetDue(AppliedTime, out var due))
        {
            // The records of indexes have no events.
            limit -= due.Namespace == NamespaceId.Indexes ? 1 : 0;
            _state.Writer.Expire(due);
        }

        _state.Deduplicator.ForgetOld();
        _state.Parts.ForgetOld(AppliedTime);
    }

    private ApplyResult Execute(BucketCommand command)
    {
        switch (command)
        {
            case TransactionCommand transaction:
                return _state.Decider.Decide(transaction);
            case SettleOutcomeCommand settle:
                return _state.Decider.Settle(settle);
            case PrepareCommand prepare:
                return new ApplyResult(null, null, IsRepeat: false, default) { Vote = _state.Voter.Prepare(prepare.Part) };
            case ResolveCommand resolve:
                return new ApplyResult(null, null, IsRepeat: false, default) { Vote = _state.Voter.Resolve(resolve) };
            case DropHistoryCommand:
                var beforeDrop = HistoryBytes;
                _state.Journal.History.Trim(int.MaxValue, DropHistoryCommand.KeptBytes);
                DroppedHistory = DroppedHistory with { ForDisk = DroppedHistory.ForDisk + beforeDrop - HistoryBytes };
                return default;
            case TrimHistoryCommand:
                var beforeTrim = HistoryBytes;
                HistoryRetention.Halve(_state.Journal.History, AppliedTime);
                DroppedHistory = DroppedHistory with { ForMemory = DroppedHistory.ForMemory + beforeTrim - HistoryBytes };
                return default;
            default:
                _state.Settings.Apply(command);
                return default;
        }
    }
}
