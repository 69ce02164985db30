using OrleansStore.Consensus;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Snapshots;
using OrleansStore.Storage.Tables;
using OrleansStore.Storage.Tables.Format;

namespace OrleansStore.Storage.Databases;

/// <summary>Stores tables as rows. The silo that opened a bucket last owns its tables, and every change is conditional on that writer's epoch.</summary>
internal sealed class DatabaseTables : ITableMedium
{
    // The numbers of a writer's tables start with its epoch, so no two writers can produce the same mark.
    private const int EpochShift = 32;
    private const int ChunksPerStatement = 16;

    private readonly DatabaseEnvironment _environment;
    private readonly ITableRows _rows;
    private readonly DatabaseSnapshotStore _snapshots;
    private readonly DatabaseLog _log;

    // Guards the writers, and orders their changes with those of the catalog.
    private readonly Lock _gate = new();
    private readonly Dictionary<BucketId, ReplicaWriter> _writers = [];

    public DatabaseTables(DatabaseEnvironment environment, StoreIdentity identity, ITableRows rows, DatabaseSnapshotStore snapshots, DatabaseLog log)
    {
        (_environment, _rows, _snapshots, _log) = (environment, rows, snapshots, log);

        // The rows are encrypted instead of the blocks, so that any silo can rotate their key without opening the bucket.
        Store = new TableStore(this, identity, keyring: null, new TableOptions(), environment.Time);
        snapshots.MarkCommitted += (writer, mark) => IfOwner(writer, () => Store.Catalog.Commit(writer.Bucket, mark));
    }

    public TableStore Store { get; }

    /// <summary>Takes over the tables of a bucket that was just opened.</summary>
    public async ValueTask AttachAsync(ReplicaWriter writer, ulong mark, CancellationToken cancellationToken)
    {
        var firstNumber = writer.Epoch.Value << EpochShift;
        var listed = await _environment.RetryAsync(token => _rows.ListAsync(writer.Bucket, token), cancellationToken);

        // Higher numbers belong to a writer that has already fenced this one.
        var byCompleteness = listed.Where(table => table.Name.Number < firstNumber).ToLookup(static table => table.IsComplete, static table => table.Name);
        lock (_gate)
        {
            if (WriterOf(writer.Bucket).Epoch.Value < writer.Epoch.Value)
            {
                _writers[writer.Bucket] = writer;
                Store.Attach(writer.Bucket, byCompleteness[true], mark, firstNumber);
                Store.Discard(byCompleteness[false]);
            }
        }
    }

    /// <summary>Finds the buckets whose newest snapshot lacks a table. It opens none, because that would fence their writers in other silos.</summary>
    public async ValueTask FindGapsAsync()
    {
        // A running writer may replace a snapshot and delete its tables. So a gap counts only if the snapshot is the newest before and after the listing.
        var before = await ListMarksAsync();
        var listed = await _environment.RetryAsync(_rows.ListWholeAsync, CancellationToken.None);
        HashSet<(BucketId Bucket, ulong Mark)> reached = [];
        foreach (var table in listed.OrderBy(static table => table.To).Where(table => table.From == 0 || reached.Contains((table.Bucket, table.From))))
        {
            reached.Add((table.Bucket, table.To));
        }

        before.RemoveAll(reached.Contains);
        Store.UnattachedGaps = before.Count == 0 ? [] : [.. before.Intersect(await ListMarksAsync())];
    }

    public string LocationOf(BucketId bucket) => $"{_environment.Database.Name}, orleansstore.sorted_table/{SnapshotNames.OfBucket(bucket)}";

    public IBlockingFile Open(TableName name) => new Input(this, name);

    public async ValueTask<ITableOutput> CreateAsync(TableName name, long expectedBytes, SpaceUse use)
    {
        var writer = new ReplicaWriter(name.Bucket, new WriterEpoch(name.Number >> EpochShift));
        await ChangeAsync(writer, () => _rows.CreateAsync(writer, name));
        return new Output(this, writer, name);
    }

    public async ValueTask DeleteAsync(TableName name)
    {
        var writer = WriterOf(name.Bucket);
        await TryChangeAsync(writer, () => _rows.DeleteAsync(writer, name));
    }

    // A server does not report its free space.
    public ValueTask<TableSpace> ReserveAsync(long largestBucketBytes) => new(TableSpace.Unlimited with { IsShort = _log.Space != DiskSpaceState.Ample });

    public ValueTask<ISnapshotWriter> CreateSnapshotAsync(
        BucketId bucket, Revision revision, SnapshotMetadata metadata, ulong mark, long expectedBytes, SpaceUse use)
    {
        // Pins do not reach other silos. If one had the bucket since the set was pinned, it may have deleted the tables.
        var writer = WriterOf(bucket);
        (Store.Catalog.TryPin(bucket, mark) ?? throw Fenced(bucket)).Dispose();
        return _snapshots.CreateAsync(writer, revision, metadata, mark, CancellationToken.None);
    }

    private static StoreException Fenced(BucketId bucket) =>
        new(ErrorCode.WriterFenced, $"A newer writer has taken over the tables of bucket {bucket}.", isTransient: true);

    // No mark is used twice, so it identifies the tables of a snapshot.
    private async ValueTask<List<(BucketId Bucket, ulong Mark)>> ListMarksAsync() =>
    [
        .. (await _environment.RetryAsync(_environment.Database.ListAsync, CancellationToken.None))
            .Select(replica => (replica.Writer.Bucket, Mark: _snapshots.TableMarkOf(replica))).Where(static each => each.Mark != 0),
    ];

    private ReplicaWriter WriterOf(BucketId bucket)
    {
        lock (_gate)
        {
            return _writers.GetValueOrDefault(bucket);
        }
    }

    private void IfOwner(ReplicaWriter writer, Action change)
    {
        lock (_gate)
        {
            if (WriterOf(writer.Bucket) == writer)
            {
                change();
            }
        }
    }

    private void Detach(ReplicaWriter writer) => IfOwner(writer, () =>
    {
        _writers.Remove(writer.Bucket);
        Store.Attach(writer.Bucket, listed: [], mark: null, lastNumber: 0);
    });

    private async ValueTask<bool> TryChangeAsync(ReplicaWriter writer, Func<ValueTask<bool>> change)
    {
        var isChanged = await _environment.RetryAsync(_ => _log.Failure is { } failure ? throw failure : change(), CancellationToken.None);
        if (!isChanged)
        {
            Detach(writer);
        }

        return isChanged;
    }

    private async ValueTask ChangeAsync(ReplicaWriter writer, Func<ValueTask<bool>> change)
    {
        if (!await TryChangeAsync(writer, change))
        {
            throw Fenced(writer.Bucket);
        }
    }

    private sealed class Input(DatabaseTables tables, TableName name) : IBlockingFile
    {
        public long GetLength() => tables._rows.GetLength(name);

        public int Read(long offset, Span<byte> buffer)
        {
            // Missing rows are damage only if no other silo can have deleted them.
            var read = tables._rows.Read(name, offset, buffer);
            if (read < buffer.Length && tables.WriterOf(name.Bucket) is var writer && !tables._rows.IsNewest(writer))
            {
                tables.Detach(writer);
                throw Fenced(name.Bucket);
            }

            return read;
        }

        public void Dispose()
        {
        }
    }

    private sealed class Output(DatabaseTables tables, ReplicaWriter writer, TableName name) : ITableOutput
    {
        private readonly List<PooledBuffer> _chunks = [];
        private int _storedChunks;
        private long _length;
        private bool _isCommitted;

        public async ValueTask AppendAsync(ReadOnlyMemory<byte> bytes)
        {
            while (!bytes.IsEmpty)
            {
                if (_length % ITableRows.ChunkBytes == 0)
                {
                    await (_chunks.Count == ChunksPerStatement ? StoreAsync() : default);
                    _chunks.Add(new PooledBuffer());
                }

                var count = Math.Min(bytes.Length, ITableRows.ChunkBytes - _chunks[^1].Length);
                _chunks[^1].Append(bytes.Span[..count]);
                _length += count;
                bytes = bytes[count..];
            }
        }

        public async ValueTask CommitAsync()
        {
            await StoreAsync();
            await tables.ChangeAsync(writer, () => tables._rows.CommitAsync(writer, name, _length));
            _isCommitted = true;
        }

        public async ValueTask DisposeAsync()
        {
            try
            {
                if (!_isCommitted)
                {
                    await tables._rows.DeleteAsync(writer, name);
                }
            }
            catch (StoreException)
            {
                // The caller is reporting the first failure. The next writer of the bucket deletes the rows.
            }
        }

        private async ValueTask StoreAsync()
        {
            await tables.ChangeAsync(writer, () => tables._rows.WriteAsync(writer, name, _storedChunks, [.. _chunks.Select(static chunk => chunk.Bytes)]));
            _storedChunks += _chunks.Count;
            _chunks.ForEach(static chunk => chunk.Dispose());
            _chunks.Clear();
        }
    }
}
