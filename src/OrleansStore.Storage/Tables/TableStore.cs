using OrleansStore.Consensus;
using OrleansStore.Diagnostics;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Tables.Format;
using OrleansStore.Storage.Tables.Reading;
using OrleansStore.Tables;

namespace OrleansStore.Storage.Tables;

/// <summary>Carries out the decisions of a <see cref="TableCatalog"/> on a medium.</summary>
internal sealed class TableStore : ITableStore
{
    // A flush or a merge finds shared values with a part of the memory that the cache has, within these bounds.
    private const int SharingDivisor = 8;
    private const long MinSharingBytes = 1 << 20;
    private const long MaxSharingBytes = 32 << 20;

    private readonly ITableMedium _medium;
    private readonly TableOptions _options;
    private readonly ReadContext _context;
    private long _writtenBytes;
    private int _collectors;
    private volatile bool _isClosed;

    public TableStore(ITableMedium medium, StoreIdentity owner, Keyring? keyring, TableOptions options, TimeProvider time, OpenFiles? files = null)
    {
        (_medium, _options) = (medium, options);
        _context = new ReadContext(owner, keyring, new BlockCache(), files ?? new OpenFiles(options.MaxOpenFiles), new ReadMeter(time), OnDamage);
        Catalog = new TableCatalog(_context, options, () => WorkDue?.Invoke());
    }

    public event Action? WorkDue;

    public event Action<BucketId>? Replaced;

    public event Action<BucketId, CorruptionException>? Damaged;

    public TableCatalog Catalog { get; }

    /// <summary>The snapshots that lacked a table at the start, if the medium attaches a bucket only when it is opened.</summary>
    public IReadOnlyList<(BucketId Bucket, ulong Mark)> UnattachedGaps { get; set; } = [];

    public long CacheBytes
    {
        get => _context.Cache.CapacityBytes;
        set => _context.Cache.CapacityBytes = value;
    }

    public bool? IsSlowOverride
    {
        get => _context.Meter.IsSlowOverride;
        set => _context.Meter.IsSlowOverride = value;
    }

    public Func<BucketId, bool> Compresses { get; set; } = static _ => false;

    public bool IsBehind => Catalog.IsBehind;

    public TableStatistics Statistics
    {
        get
        {
            var (tables, cache) = (Catalog.ListTables(), _context.Cache);
            var bytes = tables.Sum(static table => table.Bytes);
            return new(tables.Count, bytes, Catalog.CountPendingMerges(), cache.Bytes, cache.Hits, _context.Meter.Reads, Volatile.Read(ref _writtenBytes));
        }
    }

    public long BytesOf(BucketId bucket)
    {
        var chain = Catalog.CommittedOf(bucket).Chain;
        return Math.Max(Table.WithSources(chain).Sum(static table => table.UncompressedBytes), chain.Sum(static table => table.InlineBytes));
    }

    /// <inheritdoc cref="TableCatalog.Attach"/>
    public void Attach(BucketId id, IEnumerable<TableName> listed, ulong? mark, ulong lastNumber) =>
        Catalog.Attach(id, [.. listed.Select(CreateTable)], mark, lastNumber).ForEach(static gone => gone.Close());

    /// <summary>Leaves incomplete tables to the next maintenance, which deletes them.</summary>
    public void Discard(IEnumerable<TableName> names)
    {
        foreach (var name in names)
        {
            Catalog.AddGarbage(CreateTable(name));
        }
    }

    /// <summary>Loads the attached tables, so that they are merged even if their buckets sleep, and deletes the leftovers of earlier runs.</summary>
    public async ValueTask StartAsync()
    {
        LoadAll();
        await CollectAsync();
        await ReserveAsync();
    }

    public ValueTask<TablePin> OpenAsync(SnapshotDescriptor snapshot)
    {
        var (bucket, mark) = (snapshot.Bucket, snapshot.TableMark);

        // Loading a table can reveal that one of its sources is missing. The next pin then has another chain, or none.
        while (true)
        {
            using var pin = Catalog.TryPin(bucket, mark)
                ?? throw (Catalog.CommittedOf(bucket).Mark == mark ? (Exception)ReportGap(bucket, mark) : Gone(bucket));
            var set = (TableSet)pin.Tables;
            try
            {
                Array.ForEach(set.Chain, Load);
                Array.ForEach(Table.WithSources(set.Chain), Load);
            }
            catch (CorruptionException) when (Catalog.CommittedOf(bucket).Mark != mark)
            {
                throw Gone(bucket);
            }

            if (Array.TrueForAll(set.Chain, static table => table.HasAllSources))
            {
                Catalog.Review(set.Chain[^1]);
                return new(set.TryPin()!);
            }
        }
    }

    public async ValueTask<TablePin> FlushAsync(BucketId bucket, TableFlush flush, CancellationToken cancellationToken, SpaceUse use = SpaceUse.Snapshot)
    {
        var job = Catalog.StartFlush(bucket, flush.Basis is null ? 0 : MarkOf(flush.Basis, bucket), flush.ExpectedBytes);
        return await RunAsync(job, use, writer => writer.FlushAsync(flush, _options.MinSeparatedBytes), cancellationToken) ?? throw Gone(bucket);
    }

    public ValueTask<ISnapshotWriter> CreateSnapshotAsync(
        BucketId bucket, Revision revision, SnapshotMetadata metadata, ITableSet tables, long expectedBytes, SpaceUse use = SpaceUse.Snapshot) =>
        _medium.CreateSnapshotAsync(bucket, revision, metadata, MarkOf(tables, bucket), expectedBytes, use);

    public async ValueTask MergeAsync(ITableSet tables, CancellationToken cancellationToken, SpaceUse use = SpaceUse.Snapshot)
    {
        if (Catalog.StartMergeIfLong((TableSet)tables) is { } job)
        {
            await MergeAsync(job, use, cancellationToken);
        }
    }

    public async ValueTask<bool> MaintainAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var deletedBytes = await CollectAsync();
        if (Catalog.StartUrgentMerge(await ReserveAsync()) is not { } job)
        {
            return deletedBytes > 0;
        }

        await MergeInBackgroundAsync(job, cancellationToken);
        return true;
    }

    /// <summary>Deletes the garbage, or else rewrites one table with the current key.</summary>
    /// <returns>The number of bytes, or 0 if nothing can be rewritten now.</returns>
    public async ValueTask<long> RewriteAsync(CancellationToken cancellationToken)
    {
        LoadAll();
        var deletedBytes = await CollectAsync();
        if (deletedBytes > 0 || Catalog.StartRewrite(_context.Keyring!.State.Current.Id) is not { } job)
        {
            return deletedBytes;
        }

        await MergeInBackgroundAsync(job, cancellationToken);
        return job.ExpectedBytes;
    }

    public void CheckChains()
    {
        foreach (var (bucket, mark) in UnattachedGaps.Where(gap => Catalog.CommittedOf(gap.Bucket).Mark is null))
        {
            ReportGap(bucket, mark);
        }

        foreach (var bucket in Catalog.ListBuckets())
        {
            if (Array.Find(FindTables(bucket), static table => table.Damage is not null)?.Damage is { } damage)
            {
                Damaged?.Invoke(bucket, damage);
            }
        }
    }

    /// <summary>Reads the tables of the newest snapshots. Damage raises <see cref="Damaged"/> and is not thrown, because it affects only one bucket.</summary>
    public async Task ScrubAsync(ScrubPace pace)
    {
        foreach (var bucket in Catalog.ListBuckets())
        {
            foreach (var table in FindTables(bucket))
            {
                try
                {
                    await TableVerifier.VerifyAsync(table, pace);
                }
                catch (Exception failure) when (
                    failure == table.Damage || (failure is StoreException && !Table.WithSources(Catalog.CommittedOf(bucket).Chain).Contains(table)))
                {
                    // The table has reported its damage, or it was merged away. A scrub takes no pin, because it is slow and would hold on to dead space.
                }
            }
        }
    }

    /// <summary>Closes all files. No table is started or deleted afterwards.</summary>
    public void Close()
    {
        _isClosed = true;
        Catalog.ListTables().ForEach(static table => table.Close());
    }

    private static ulong MarkOf(ITableSet tables, BucketId bucket)
    {
        Invariant.Check(((TableSet)tables).Bucket == bucket, $"bucket {bucket} cannot use the tables of another bucket");
        return tables.Mark;
    }

    private static StoreException Gone(BucketId bucket) => new(ErrorCode.NotFound, $"The tables of bucket {bucket} were replaced.", isTransient: true);

    private Table CreateTable(TableName name) => new(_context, name, $"{_medium.LocationOf(name.Bucket)}/{name.FileName}", () => _medium.Open(name));

    private void Load(Table table)
    {
        var wasSound = table.IsSound;
        table.Load();
        if (!wasSound || !table.HasAllSources)
        {
            Catalog.Review(table);
        }
    }

    private void LoadAll()
    {
        foreach (var table in Catalog.ListTables().Where(static table => table is { IsSound: false, Damage: null }))
        {
            try
            {
                Load(table);
            }
            catch (Exception failure) when (failure is CorruptionException or StoreException { IsTransient: true })
            {
                // The other buckets must go on. This one gets the failure when it opens its tables.
            }
        }
    }

    private async ValueTask<TableSpace> ReserveAsync() =>
        Catalog.LargestBucketBytes() is { } largest ? await _medium.ReserveAsync(largest) : TableSpace.Unlimited;

    /// <summary>Deletes the garbage, unless another call is doing that. Returns its size.</summary>
    private async ValueTask<long> CollectAsync()
    {
        if (Interlocked.Exchange(ref _collectors, 1) == 1)
        {
            return 0;
        }

        try
        {
            var bytes = 0L;
            foreach (var table in Catalog.ListGarbage())
            {
                ThrowIfClosed();
                table.Close();
                await _medium.DeleteAsync(table.Name);
                Catalog.NoteDeleted(table);
                bytes += Math.Max(table.Bytes, 1);
            }

            return bytes;
        }
        finally
        {
            Volatile.Write(ref _collectors, 0);
        }
    }

    private async ValueTask MergeInBackgroundAsync(TableJob job, CancellationToken cancellationToken)
    {
        try
        {
            await MergeAsync(job, SpaceUse.Snapshot, cancellationToken);
        }
        catch (CorruptionException) when (!BucketTables.IsSound(job.Inputs))
        {
            // The table has reported its damage, and no later merge takes it.
        }
        catch (StoreException reason) when (reason.Code == ErrorCode.WriterFenced)
        {
            // The newer writer of the bucket merges its tables.
        }
    }

    private async ValueTask MergeAsync(TableJob job, SpaceUse use, CancellationToken cancellationToken)
    {
        await RunAsync(job, use, writer => writer.MergeAsync(job.Inputs, job.Emptied), cancellationToken);
        Replaced?.Invoke(job.Name.Bucket);
    }

    private async ValueTask<TablePin?> RunAsync(TableJob job, SpaceUse use, Func<TableWriter, ValueTask<TableRoot>> write, CancellationToken cancellationToken)
    {
        var table = CreateTable(job.Name);
        try
        {
            ThrowIfClosed();
            await using var output = await _medium.CreateAsync(job.Name, job.ExpectedBytes, use);
            var seal = BlockSeal.Create(_context.Owner, job.Name, job.Key);
            using var builder = new TableBuilder(seal, _options.BlockBytes, Compresses(job.Name.Bucket));
            var sharingBytes = Math.Clamp(CacheBytes / SharingDivisor, MinSharingBytes, MaxSharingBytes);
            using var writer = new TableWriter(table, builder, output, sharingBytes, cancellationToken);
            var root = await write(writer);
            table.Load(root, seal, builder.Length);
        }
        catch
        {
            Catalog.Finish(job, table: null);
            throw;
        }

        Interlocked.Add(ref _writtenBytes, table.Bytes);
        return Catalog.Finish(job, table);
    }

    private void OnDamage(Table table, CorruptionException damage)
    {
        if (Catalog.Review(table))
        {
            Damaged?.Invoke(table.Name.Bucket, damage);
        }
    }

    /// <summary>Returns the tables of a bucket's newest snapshot, with their sources. If one is missing, it reports that and returns none.</summary>
    private Table[] FindTables(BucketId bucket)
    {
        var (mark, chain) = Catalog.CommittedOf(bucket);
        if (mark > 0 && chain.Length == 0)
        {
            ReportGap(bucket, mark.Value);
        }

        return Table.WithSources(chain);
    }

    private CorruptionException ReportGap(BucketId bucket, ulong mark)
    {
        var damage = new CorruptionException(_medium.LocationOf(bucket), 0, $"tables that lead from mark 0 to mark {mark}", "that one is missing")
        {
            IsInTable = true,
        };
        Damaged?.Invoke(bucket, damage);
        return damage;
    }

    private void ThrowIfClosed()
    {
        if (_isClosed)
        {
            throw new StoreException(ErrorCode.Closed, "The storage was closed.");
        }
    }
}
