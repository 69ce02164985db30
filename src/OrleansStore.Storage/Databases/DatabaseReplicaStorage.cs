using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Log;
using OrleansStore.Storage.Snapshots;
using OrleansStore.Storage.Tables;

namespace OrleansStore.Storage.Databases;

/// <summary>
/// The replica storage of one silo on a database that it may share with other silos of its datacenter; each replica has one writer at a time.
/// </summary>
public sealed partial class DatabaseReplicaStorage : IReplicaStorage, IClaimHolder, IFlushObserver
{
    private readonly DatabaseHome _home;
    private readonly DatabaseEnvironment _environment;
    private readonly ILogCompletions _completions;
    private readonly DatabaseSnapshotStore _snapshots;
    private readonly DatabaseLog _log;
    private readonly DatabaseTables? _tables;

    // Guards the fields below.
    private readonly Lock _gate = new();
    private readonly SortedDictionary<BucketId, BucketSummary> _summaries = [];

    // The last writer of each bucket opened in this silo, even if it is closed, because the next writer continues from its state.
    private readonly Dictionary<BucketId, DatabaseReplicaLog> _writers = [];

    // The writers that are waiting for holders in other processes to end.
    private readonly Dictionary<BucketId, DatabaseReplicaLog> _waiting = [];

    private DatabaseReplicaStorage(DatabaseHome home, StoreIdentity identity, ILogCompletions completions, ITableRows? tableRows)
    {
        _home = home;
        _environment = home.Environment;
        _completions = completions;
        Identity = identity;
        _log = new DatabaseLog(_environment, home.Claim, completions, this);
        _snapshots = new DatabaseSnapshotStore(_environment, identity.StoreId, WriterOf);
        _tables = tableRows is null ? null : new DatabaseTables(_environment, identity, tableRows, _snapshots, _log);
    }

    /// <inheritdoc/>
    public StoreIdentity Identity { get; }

    /// <inheritdoc/>
    public ISnapshotStore Snapshots => _snapshots;

    /// <inheritdoc/>
    public StoreException? Failure => _log.Failure;

    /// <inheritdoc/>
    public string? Impediment => Outage ?? _environment.Database.Impediment;

    string? IReplicaStorage.OldSnapshot => _environment.Database.OldSnapshot;

    /// <inheritdoc/>
    public DiskSpaceState Space => _log.Space;

    /// <inheritdoc/>
    public string? Shortage => Space == DiskSpaceState.Ample ? null : $"the disk of {_environment.Database.Name} is full, or was full a moment ago";

    /// <inheritdoc/>
    public StorageStatistics Statistics
    {
        get
        {
            lock (_gate)
            {
                return _log.Statistics with { Buckets = _summaries.Count };
            }
        }
    }

    /// <summary>The operations on the keys; null if the storage is not encrypted.</summary>
    internal StorageEncryption? Encryption { get; private init; }

    /// <summary>Why flushes or renewals of the claim fail; null if they succeed, even if other calls do not.</summary>
    internal string? Outage => _log.Impediment ?? _home.Claim.Impediment;

    internal DatabaseScrub Scrub => new(_environment, Identity.StoreId, _tables?.Store);

    ITableStore? IReplicaStorage.Tables => _tables?.Store;

    /// <summary>Opens the storage and loads the list of buckets.</summary>
    /// <param name="home">The database; its identity is known. It must outlive the storage.</param>
    /// <param name="completions">Receives the outcomes of appends.</param>
    /// <exception cref="InvalidOperationException">The database was not initialised.</exception>
    /// <exception cref="CorruptionException">A snapshot that a log depends on is missing or damaged.</exception>
    /// <exception cref="StoreException">The database cannot be reached, or a snapshot is of another store.</exception>
    /// <exception cref="MasterKeyException">The database is encrypted and no master key was given, or a silo without a key is still running.</exception>
    public static async ValueTask<DatabaseReplicaStorage> OpenAsync(DatabaseHome home, ILogCompletions completions)
    {
        ArgumentNullException.ThrowIfNull(home);
        ArgumentNullException.ThrowIfNull(completions);
        var identity = home.Identity ?? throw new InvalidOperationException($"{home.Name} was not initialised.");
        var encryption = await home.StartEncryptingAsync();
        var tableRows = await home.Environment.RetryAsync(home.Environment.Database.FindTablesAsync, CancellationToken.None);
        var storage = new DatabaseReplicaStorage(home, identity, completions, tableRows) { Encryption = encryption };
        try
        {
            await storage.RefreshAsync(CancellationToken.None);
            await (storage._tables?.FindGapsAsync() ?? default);
        }
        catch
        {
            await storage.DisposeAsync();
            throw;
        }

        home.Claim.Attach(storage);
        return storage;
    }

    /// <inheritdoc/>
    public ValueTask<DiskSpaceState> CheckSpaceAsync() => ValueTask.FromResult(Space);

    /// <inheritdoc/>
    public IReadOnlyList<BucketSummary> ListBuckets()
    {
        lock (_gate)
        {
            return [.. _summaries.Values];
        }
    }

    /// <inheritdoc/>
    public async ValueTask RefreshAsync(CancellationToken cancellationToken)
    {
        var replicas = await _environment.RetryAsync(_environment.Database.ListAsync, cancellationToken);
        lock (_gate)
        {
            foreach (var replica in replicas)
            {
                var bucket = replica.Writer.Bucket;

                // For an open bucket, the state in this silo is at least as recent as the row that was read.
                if (_writers.TryGetValue(bucket, out var writer) && writer.IsOpen)
                {
                    continue;
                }

                Take(replica);
                _snapshots.Take(replica);
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask<OpenedReplica> OpenAsync(BucketId bucket, CancellationToken cancellationToken) => OpenAsync(bucket, maxLogBytes: null, cancellationToken);

    ValueTask<OpenedReplica> IReplicaStorage.OpenRecentAsync(BucketId bucket, long maxLogBytes, CancellationToken cancellationToken) =>
        OpenAsync(bucket, maxLogBytes, cancellationToken);

    private async ValueTask<OpenedReplica> OpenAsync(BucketId bucket, long? maxLogBytes, CancellationToken cancellationToken)
    {
        CloseEarlier(bucket);
        await _log.FlushAsync(cancellationToken);
        while (true)
        {
            var term = _home.Claim.Term;
            var opening = await _environment.RetryAsync(
                token => _environment.Database.OpenReplicaAsync(bucket, term.Id, FirstNeeded, maxLogBytes ?? long.MaxValue, token), cancellationToken);
            if (opening is not null)
            {
                var rules = new AppendRules(bucket, _snapshots, _environment.Options.MaxBatchBytes);
                var writer = new DatabaseReplicaLog(_log, rules, opening.Replica.Writer, term);
                if (TryRegister(writer, opening, term))
                {
                    if (!writer.IsOpen)
                    {
                        throw new StoreException(ErrorCode.WriterFenced, $"A newer writer of bucket {bucket} was opened in the meantime.");
                    }

                    await DeleteLeftoversAsync(writer, cancellationToken);
                    await AttachTablesAsync(writer, _snapshots.TableMarkOf(opening.Replica), cancellationToken);
                    return new OpenedReplica(writer, await LoadAsync(writer, rules, opening, cancellationToken), writer);
                }
            }

            // The claim was lost, so either nothing was opened or the opened writer is invalid.
            await _home.Claim.WaitForNewTermAsync(term, cancellationToken);
        }

        LogIndex FirstNeeded(StoredReplica replica) => maxLogBytes is null ? LogIndex.None : LogState.FirstNeededWith(_snapshots.Describe(replica));
    }

    /// <summary>Flushes the queued appends and ends all writers. The claim remains with the <c>DatabaseHome</c>.</summary>
    public async ValueTask DisposeAsync()
    {
        _tables?.Store.Close();
        await _log.DisposeAsync();
        lock (_gate)
        {
            foreach (var writer in _writers.Values)
            {
                writer.End(new StoreException(ErrorCode.Closed, "The storage was closed."));
            }

            _waiting.Clear();
        }
    }

    private void CloseEarlier(BucketId bucket)
    {
        lock (_gate)
        {
            if (_writers.TryGetValue(bucket, out var previous))
            {
                // Not Close, because the next writer takes over its hold.
                previous.End(new StoreException(ErrorCode.WriterFenced, $"A newer writer of bucket {bucket} was opened."));
            }
        }
    }

    /// <returns>False if the claim was lost in the meantime.</returns>
    private bool TryRegister(DatabaseReplicaLog writer, ReplicaOpening opening, ClaimTerm term)
    {
        lock (_gate)
        {
            // Checked under the lock: taking the next claim first ends this one, then takes over the registered writers.
            if (term.HasEnded)
            {
                return false;
            }

            _writers.TryGetValue(writer.Bucket, out var previous);
            if (previous is not null && previous.Writer.Value > writer.Writer.Value)
            {
                writer.End(new StoreException(ErrorCode.WriterFenced, $"A newer writer of bucket {writer.Bucket} was opened."));
                return true;
            }

            previous?.End(new StoreException(ErrorCode.WriterFenced, $"A newer writer of bucket {writer.Bucket} was opened."));
            _writers[writer.Bucket] = writer;
            _waiting.Remove(writer.Bucket);
            Take(opening.Replica);
            _snapshots.Take(opening.Replica);
            if (opening.HasOtherHolders)
            {
                _waiting[writer.Bucket] = writer;
                _home.Claim.Wake();
            }
            else
            {
                writer.BecomeAlone(AloneSince(previous, writer));
            }

            return true;
        }
    }

    private MonotonicTime AloneSince(DatabaseReplicaLog? previous, DatabaseReplicaLog writer)
    {
        if (previous is { IsAlone: true } && previous.Writer.Value + 1 == writer.Writer.Value)
        {
            // No other process has opened the bucket in between.
            return previous.HeldSince;
        }

        // No message can have been sent before the first writer, and an exclusive claim rules out other processes.
        return writer.Writer.Value == 1 || _environment.Options.IsExclusive ? _home.Claim.TakenAt : _environment.Now;
    }

    private async ValueTask DeleteLeftoversAsync(DatabaseReplicaLog writer, CancellationToken cancellationToken)
    {
        try
        {
            await _environment.Database.DeleteLeftoversAsync(writer.Key, _snapshots.OpenIds(), cancellationToken);
        }
        catch (StoreException reason) when (reason.IsTransient)
        {
            // Leftovers only waste space, and the next open tries again.
        }
    }

    private async ValueTask AttachTablesAsync(DatabaseReplicaLog writer, ulong mark, CancellationToken cancellationToken)
    {
        try
        {
            if (_tables is not null)
            {
                await _tables.AttachAsync(writer.Key, mark, cancellationToken);
            }
            else if (mark != 0)
            {
                throw new StoreException(
                    ErrorCode.Unavailable,
                    $"Bucket {writer.Bucket} has sorted tables, but this silo started before they were added to the schema. Restart this silo.",
                    isTransient: true);
            }
        }
        catch
        {
            writer.Close();
            throw;
        }
    }

    private async ValueTask<LogState> LoadAsync(DatabaseReplicaLog writer, AppendRules rules, ReplicaOpening opening, CancellationToken cancellationToken)
    {
        var replica = opening.Replica;
        var snapshot = _snapshots.Newest(writer.Bucket);
        RequireCovered(replica, snapshot);
        var state = new LogState(replica.HardState, replica.CompactedTo, opening.Entries, replica.DueTime, snapshot)
        {
            SkippedBytes = opening.SkippedBytes,
            UnreadLast = opening.Entries.Count == 0 && replica.LastIndex > replica.CompactedTo.Index ? replica.LastIndex : null,
        };
        rules.Start(state);
        if (snapshot is null || await SnapshotInstallation.AgreesAsync(state, snapshot.Metadata, writer, cancellationToken))
        {
            return state;
        }

        // A crash occurred after a received snapshot became durable but before the log recorded it.
        var hardState = SnapshotInstallation.Raise(state.HardState, snapshot.Metadata);
        var append = new LogAppend { HardState = hardState, InstalledSnapshot = snapshot.Metadata.LastEntry };
        var result = rules.Check(append);
        rules.Accept(result);
        await _log.AppendAsync(writer, append, result, cancellationToken);
        return state with { HardState = hardState, CompactedTo = snapshot.Metadata.LastEntry, Entries = [], UnreadLast = null };
    }

    private void RequireCovered(in StoredReplica replica, SnapshotDescriptor? snapshot)
    {
        var covered = snapshot?.Metadata.Index ?? LogIndex.None;
        if (covered < replica.CompactedTo.Index)
        {
            throw new CorruptionException(
                _environment.Database.Name, 0, $"a snapshot of bucket {replica.Writer.Bucket} at index {replica.CompactedTo.Index} or above",
                $"{covered} at most");
        }
    }

    // Called under the lock.
    private void Take(in StoredReplica replica)
    {
        if (replica.IsEmpty)
        {
            _summaries.Remove(replica.Writer.Bucket);
        }
        else
        {
            _summaries[replica.Writer.Bucket] = replica.Summary;
        }
    }

    private ReplicaWriter? WriterOf(BucketId bucket)
    {
        lock (_gate)
        {
            return _writers.TryGetValue(bucket, out var writer) ? writer.Key : null;
        }
    }
}
