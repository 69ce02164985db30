using OrleansStore.Consensus;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Snapshots;

namespace OrleansStore.Storage.Databases;

/// <summary>
/// Stores snapshots as rows. A snapshot is staged chunk by chunk, and becomes its bucket's newest in one small commit that is conditional on the writer.
/// </summary>
internal sealed class DatabaseSnapshotStore(DatabaseEnvironment environment, StoreId storeId, Func<BucketId, ReplicaWriter?> writerOf)
    : ISnapshotStore, ISnapshotStaging
{
    // Guards the fields below.
    private readonly Lock _gate = new();
    private readonly Dictionary<BucketId, (SnapshotDescriptor Descriptor, long Id)> _newest = [];
    private readonly Dictionary<BucketId, SnapshotReceiver> _receivers = [];

    // The number of readers of each open snapshot. A replaced snapshot is deleted when its last reader closes.
    private readonly Dictionary<long, int> _open = [];
    private readonly HashSet<long> _replaced = [];

    // Allows one switch of each bucket at a time, so that marks are reported in the order of their commits.
    private readonly Dictionary<BucketId, SemaphoreSlim> _switching = [];

    /// <summary>Raised with the mark of the newest snapshot, or 0, after a switch or a removal. It is null if the outcome of a switch is unknown.</summary>
    public event Action<ReplicaWriter, ulong?>? MarkCommitted;

    public SnapshotDescriptor? Newest(BucketId bucket)
    {
        lock (_gate)
        {
            return _newest.TryGetValue(bucket, out var newest) ? newest.Descriptor : null;
        }
    }

    public IReadOnlyList<SnapshotDescriptor> List(BucketId bucket) => Newest(bucket) is { } newest ? [newest] : [];

    /// <summary>Updates the cached newest snapshot of a bucket from its row.</summary>
    /// <exception cref="CorruptionException">The header is damaged, or names another bucket.</exception>
    /// <exception cref="StoreException">It is of another store or has a newer format.</exception>
    public void Take(in StoredReplica replica)
    {
        if (Decode(replica) is not { } stored)
        {
            Forget(replica.Writer.Bucket);
            return;
        }

        lock (_gate)
        {
            _newest[replica.Writer.Bucket] = stored;
        }
    }

    /// <summary>Returns the snapshot that the row of a bucket names, if any.</summary>
    public SnapshotDescriptor? Describe(in StoredReplica replica) => Decode(replica)?.Descriptor;

    /// <summary>Records that a bucket has no snapshot.</summary>
    public void Forget(BucketId bucket)
    {
        lock (_gate)
        {
            _newest.Remove(bucket);
        }
    }

    /// <summary>Returns the ids of the snapshots that have a reader in this silo.</summary>
    public IReadOnlyCollection<long> OpenIds()
    {
        lock (_gate)
        {
            return [.. _open.Keys];
        }
    }

    public async ValueTask<ISnapshotWriter> CreateAsync(BucketId bucket, Revision revision, SnapshotMetadata metadata, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        return await CreateAsync(RequireWriter(bucket), revision, metadata, tableMark: 0, cancellationToken);
    }

    public ulong TableMarkOf(in StoredReplica replica) => Decode(replica)?.Descriptor.TableMark ?? 0;

    public async ValueTask<ISnapshotWriter> CreateAsync(
        ReplicaWriter writer, Revision revision, SnapshotMetadata metadata, ulong tableMark, CancellationToken cancellationToken)
    {
        var header = new SnapshotHeader(storeId, writer.Bucket, revision, metadata, tableMark);
        return new SnapshotWriter(this, await StageAsync(new StagedSnapshot(writer, false, revision, metadata.Index, 0), cancellationToken), header);
    }

    public async ValueTask<ISnapshotReader> OpenAsync(SnapshotDescriptor snapshot, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        SnapshotRows rows;
        lock (_gate)
        {
            if (!_newest.TryGetValue(snapshot.Bucket, out var newest) || newest.Descriptor != snapshot)
            {
                throw new StoreException(
                    ErrorCode.NotFound, $"The snapshot of bucket {snapshot.Bucket} at revision {snapshot.Revision} was deleted.", isTransient: true);
            }

            _open[newest.Id] = _open.GetValueOrDefault(newest.Id) + 1;
            rows = new SnapshotRows(environment, newest.Id, snapshot.SizeBytes) { Closed = OnClosed };
        }

        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            await VerifyAsync(rows, snapshot);
            var scanner = new SnapshotScanner(rows, storeId, snapshot.SizeBytes);
            await scanner.ReadHeaderAsync();
            return new SnapshotReader(rows, snapshot, scanner);
        }
        catch
        {
            await rows.DisposeAsync();
            throw;
        }
    }

    public async ValueTask<ISnapshotReceiver> ReceiveAsync(SnapshotDescriptor snapshot, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        SnapshotReceiver? previous;
        lock (_gate)
        {
            _receivers.Remove(snapshot.Bucket, out previous);
        }

        if (previous is not null)
        {
            await previous.DisposeAsync();
        }

        var staged = new StagedSnapshot(RequireWriter(snapshot.Bucket), true, snapshot.Revision, snapshot.Metadata.Index, snapshot.SizeBytes);
        var receiver = await ResumeAsync(staged, snapshot, cancellationToken)
            ?? new SnapshotReceiver(this, await StageAsync(staged, cancellationToken), snapshot, nextOffset: 0);
        lock (_gate)
        {
            _receivers[snapshot.Bucket] = receiver;
        }

        return receiver;
    }

    public async ValueTask RemoveAsync(BucketId bucket)
    {
        var writer = RequireWriter(bucket);
        SnapshotReceiver? receiver;
        lock (_gate)
        {
            _newest.Remove(bucket);
            _receivers.Remove(bucket, out receiver);
        }

        if (receiver is not null)
        {
            await receiver.DisposeAsync();
        }

        await DeleteAsync(writer, snapshots: null);

        // The deletion has no effect if the writer was fenced, and the tables must then stay.
        if (MarkCommitted is { } report && (await ReadReplicaAsync(bucket)).Snapshot is null)
        {
            report(writer, 0);
        }
    }

    public async ValueTask WriteAsync(IFile file, long position, ReadOnlyMemory<byte> bytes) => await file.WriteAsync(position, bytes);

    public async ValueTask DiscardAsync(IFile file)
    {
        var rows = (SnapshotRows)file;
        await rows.DisposeAsync();
        try
        {
            await DeleteAsync(default, [rows.Id]);
        }
        catch (StoreException)
        {
            // The next writer of the bucket deletes it; nothing refers to it.
        }
    }

    public ValueTask VerifyAsync(IFile file, SnapshotDescriptor expected) => SnapshotVerification.VerifyAsync(file, storeId, expected);

    public async ValueTask<SnapshotDescriptor> SwitchAsync(IFile file, SnapshotDescriptor snapshot)
    {
        var rows = (SnapshotRows)file;
        var writer = RequireWriter(snapshot.Bucket);
        await rows.SyncAsync();
        var turn = TurnOf(snapshot.Bucket);
        SnapshotDescriptor? newest = null;
        await turn.WaitAsync();
        try
        {
            return newest = await SwitchAsync(rows, writer, snapshot);
        }
        finally
        {
            MarkCommitted?.Invoke(writer, newest?.TableMark);
            turn.Release();
        }
    }

    private SemaphoreSlim TurnOf(BucketId bucket)
    {
        lock (_gate)
        {
            return _switching.TryGetValue(bucket, out var turn) ? turn : _switching[bucket] = new SemaphoreSlim(1, 1);
        }
    }

    private async ValueTask<SnapshotDescriptor> SwitchAsync(SnapshotRows rows, ReplicaWriter writer, SnapshotDescriptor snapshot)
    {
        var header = new SnapshotHeader(storeId, snapshot.Bucket, snapshot.Revision, snapshot.Metadata, snapshot.TableMark).Encode();

        // The switch is idempotent, so it is safe to retry after an unknown outcome.
        var outcome = await environment.RetryAsync(
            token => environment.Database.SwitchSnapshotAsync(rows.Id, writer, snapshot.Metadata.Index, snapshot.SizeBytes, header, token),
            CancellationToken.None);
        switch (outcome)
        {
            case SwitchOutcome.Switched:
                await ReplaceAsync(writer, snapshot, rows.Id);
                return snapshot;
            case SwitchOutcome.Overtaken:
                await DiscardAsync(rows);
                return await ReadNewestAsync(snapshot.Bucket);
            default:
                throw new StoreException(ErrorCode.WriterFenced, $"A newer writer of bucket {snapshot.Bucket} was opened, so the snapshot was not installed.");
        }
    }

    /// <summary>Reads the newest snapshot from the database. The cache lacks a snapshot if the confirmation of its switch was lost.</summary>
    private async ValueTask<SnapshotDescriptor> ReadNewestAsync(BucketId bucket)
    {
        var stored = Decode(await ReadReplicaAsync(bucket))
            ?? throw new StoreException(ErrorCode.NotFound, $"The snapshots of bucket {bucket} were deleted.", isTransient: true);
        lock (_gate)
        {
            if (!_newest.TryGetValue(bucket, out var known) || known.Descriptor.Metadata.Index <= stored.Descriptor.Metadata.Index)
            {
                _newest[bucket] = stored;
            }

            return _newest[bucket].Descriptor;
        }
    }

    private async ValueTask<StoredReplica> ReadReplicaAsync(BucketId bucket) =>
        (await environment.RetryAsync(environment.Database.ListAsync, CancellationToken.None)).FirstOrDefault(replica => replica.Writer.Bucket == bucket);

    private (SnapshotDescriptor Descriptor, long Id)? Decode(in StoredReplica replica)
    {
        var bucket = replica.Writer.Bucket;
        if (replica.Snapshot is not { } stored)
        {
            return null;
        }

        var header = SnapshotHeader.Decode($"snapshot {stored.Id} in {environment.Database.Name}", stored.Header, storeId);
        return header.Bucket == bucket
            ? (header.Describe(stored.SizeBytes), stored.Id)
            : throw new CorruptionException(environment.Database.Name, 0, $"a snapshot of bucket {bucket}", $"one of bucket {header.Bucket}");
    }

    private async ValueTask<SnapshotRows> StageAsync(StagedSnapshot snapshot, CancellationToken cancellationToken)
    {
        // If an attempt with an unknown outcome leaves a row behind, the next writer of the bucket deletes it.
        var id = await environment.RetryAsync(token => environment.Database.StageSnapshotAsync(snapshot, token), cancellationToken)
            ?? throw new StoreException(ErrorCode.WriterFenced, $"A newer writer of bucket {snapshot.Writer.Bucket} was opened.");
        return new SnapshotRows(environment, id, 0);
    }

    private async ValueTask<SnapshotReceiver?> ResumeAsync(StagedSnapshot staged, SnapshotDescriptor snapshot, CancellationToken cancellationToken)
    {
        if (await environment.RetryAsync(token => environment.Database.AdoptSnapshotAsync(staged, token), cancellationToken) is not { } found)
        {
            return null;
        }

        var rows = new SnapshotRows(environment, found.Id, found.StoredBytes);
        var received = await SnapshotVerification.SoundPrefixAsync(rows, storeId, snapshot);
        await rows.SetLengthAsync(received);
        return new SnapshotReceiver(this, rows, snapshot, received);
    }

    private async ValueTask ReplaceAsync(ReplicaWriter writer, SnapshotDescriptor snapshot, long id)
    {
        long? deletable = null;
        lock (_gate)
        {
            if (_newest.TryGetValue(snapshot.Bucket, out var old) && old.Id != id)
            {
                if (_open.ContainsKey(old.Id))
                {
                    _replaced.Add(old.Id);
                }
                else
                {
                    deletable = old.Id;
                }
            }

            _newest[snapshot.Bucket] = (snapshot, id);
        }

        if (deletable is { } replaced)
        {
            await TryDeleteAsync(writer, replaced);
        }
    }

    private void OnClosed(long id)
    {
        bool isDeletable;
        lock (_gate)
        {
            var count = _open[id] - 1;
            isDeletable = count == 0 && _replaced.Remove(id);
            if (count == 0)
            {
                _open.Remove(id);
            }
            else
            {
                _open[id] = count;
            }
        }

        if (isDeletable)
        {
            _ = TryDeleteAsync(default, id).AsTask();
        }
    }

    private async ValueTask TryDeleteAsync(ReplicaWriter writer, long id)
    {
        try
        {
            await DeleteAsync(writer, [id]);
        }
        catch (StoreException)
        {
            // The next writer of the bucket deletes it; nothing refers to it.
        }
    }

    private async ValueTask DeleteAsync(ReplicaWriter writer, IReadOnlyCollection<long>? snapshots) => await environment.RetryAsync(
        async token =>
        {
            await environment.Database.DeleteSnapshotsAsync(writer, snapshots, token);
            return true;
        },
        CancellationToken.None);

    private ReplicaWriter RequireWriter(BucketId bucket) =>
        writerOf(bucket) ?? throw new StoreException(ErrorCode.WriterFenced, $"Bucket {bucket} cannot be written, because this process has not opened it.");
}
