using System.Runtime.CompilerServices;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Sweeping;

namespace OrleansStore.Files.Tests.Sweeping;

/// <summary>Block records in memory, with one bucket for each shard. Like a real bucket, it refuses to name a copy after its deadline.</summary>
internal sealed class FakeCatalog(TimeProvider time) : IBlockCatalog
{
    private readonly Dictionary<(KeyspaceId Keyspace, StoreKey Key), BlockRecord> _records = [];
    private WallTime _appliedTime;

    public List<KeyspaceId> Serving { get; } = [KeyspaceId.Default];

    public HashSet<KeyspaceId> Deleted { get; } = [];

    /// <summary>How far the clock of the buckets is ahead of the disk's.</summary>
    public TimeSpan Lead { get; set; }

    public int TimeRequests { get; private set; }

    public int Lists { get; private set; }

    /// <summary>Runs before the time is committed. It may throw.</summary>
    public Action? BeforeTime { get; set; }

    /// <summary>Runs after the records of a list were selected, before each is returned. It may throw.</summary>
    public Action<StoreKey>? BeforeRecord { get; set; }

    /// <summary>Runs after <see cref="IsDeleted"/> has chosen its result.</summary>
    public Action? AfterDeletionCheck { get; set; }

    public IReadOnlyList<KeyspaceId> Keyspaces => [.. Serving];

    public long DeletedKeyspaceCount => Deleted.Count;

    public IEnumerable<CopyId> Marked =>
        _records.Values.SelectMany(static block => block.Copies).Where(static copy => copy.IsDamaged).Select(static copy => copy.Id);

    public static StoreKey KeyOf(BlockHome home, CopyId copy) => ContentKeys.Block(home.Content, 0, (long)copy.Random);

    public static void Fail() => throw new StoreException(ErrorCode.Unavailable, "No majority.", isTransient: true);

    public bool TryName(BlockHome home, BlockRecord block) =>
        _appliedTime < block.Copies[0].Id.Deadline && _records.TryAdd((home.Keyspace, KeyOf(home, block.Copies[0].Id)), block);

    /// <summary>Puts a record back as a restore would, whatever the time.</summary>
    public void Restore(BlockHome home, BlockRecord block) => _records[(home.Keyspace, KeyOf(home, block.Copies[0].Id))] = block;

    public void Remove(BlockHome home, CopyId copy) => _records.Remove((home.Keyspace, KeyOf(home, copy)));

    public bool IsDeleted(KeyspaceId keyspace)
    {
        var isDeleted = Deleted.Contains(keyspace);
        AfterDeletionCheck?.Invoke();
        return isDeleted;
    }

    public ValueTask<BucketId> FindBucketAsync(BlockHome home, CancellationToken cancellationToken) =>
        new(new BucketId((uint)home.Content.Bits >> 8) { Keyspace = home.Keyspace });

    public ValueTask<WallTime> AdvanceTimeAsync(BlockHome home, CancellationToken cancellationToken)
    {
        TimeRequests++;
        BeforeTime?.Invoke();
        return new(_appliedTime = new WallTime((time.GetUtcNow() + Lead).ToUnixTimeMilliseconds()));
    }

    public async IAsyncEnumerable<(StoreKey Key, BlockRecord Block)> ListAsync(
        KeyspaceId keyspace, KeyRange range, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Lists++;
        await Task.Yield();
        var selected = _records.Where(each => each.Key.Keyspace == keyspace && range.Contains(each.Key.Key)).OrderBy(static each => each.Key.Key).ToList();
        foreach (var record in selected)
        {
            BeforeRecord?.Invoke(record.Key.Key);
            yield return (record.Key.Key, record.Value);
        }
    }

    public ValueTask<bool> MarkDamagedAsync(KeyspaceId keyspace, StoreKey key, CopyId copy, CancellationToken cancellationToken)
    {
        if (!_records.TryGetValue((keyspace, key), out var block))
        {
            return new(false);
        }

        _records[(keyspace, key)] = block with { Copies = [.. block.Copies.Select(named => named with { IsDamaged = named.IsDamaged || named.Id == copy })] };
        return new(true);
    }
}
