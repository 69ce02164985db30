using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;

namespace OrleansStore.Files.Sweeping;

/// <summary>One sweep. It compares a disk with the block records, shard by shard, and corrects both. Not safe for concurrent use.</summary>
/// <remarks>
/// A copy is named once, before its deadline, or never. So a copy is garbage if these steps happen in this order:
/// 1. The bucket commits a time that is not before the deadline. From then on it refuses every write that would name the copy.
/// 2. A linearizable list, which waits for prepared transactions, shows that no record names the copy.
/// In the other order a write could slip in between. If either step fails, the shard is left as it is.
/// </remarks>
internal sealed class SweepRun(UpkeepContext context)
{
    private readonly IDisk _disk = context.Disk;
    private readonly IBlockCatalog _catalog = context.Catalog;
    private readonly Dictionary<BucketId, WallTime> _bucketTimes = [];
    private PlaintextCount _plaintext;

    /// <summary>The first error that made the sweep skip a part of the disk; null if there was none.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Whether the disk has a keyspace that does not serve and was not dropped. It is left to the next sweep.</summary>
    public bool HasUndecidedKeyspace { get; private set; }

    /// <summary>Whether the records were not read, because no disk of the store had a copy.</summary>
    public bool SkippedRecords { get; private set; }

    public long CopiesInPlace { get; private set; }

    public long CopiesAside { get; private set; }

    public static async ValueTask DropDeletedKeyspacesAsync(UpkeepContext context, CancellationToken cancellationToken)
    {
        foreach (var keyspace in (await context.Disk.ListKeyspacesAsync(cancellationToken)).Where(context.Catalog.IsDeleted))
        {
            await context.Disk.DropKeyspaceAsync(keyspace, cancellationToken);
        }
    }

    /// <param name="isNew">Whether the disk was just created, so that it cannot have lost a copy.</param>
    /// <param name="storeHasBlocks">Whether any disk of the store reports a copy.</param>
    /// <param name="cancellationToken">Ends the sweep.</param>
    public async ValueTask RunAsync(bool isNew, bool storeHasBlocks, CancellationToken cancellationToken)
    {
        var ticket = _disk.State.BeginListing();
        var plaintextTicket = _disk.State.Plaintext?.BeginSweep() ?? default;
        await TryAsync(() => DropDeletedKeyspacesAsync(context, cancellationToken));
        await TryAsync(async () =>
        {
            var present = await _disk.ListKeyspacesAsync(cancellationToken);
            var serving = _catalog.Keyspaces;

            // This includes a keyspace that was deleted after the step above. Its copies are still on the disk, and may be plaintext.
            HasUndecidedKeyspace = present.Except(serving).Any();

            // Records may name copies in keyspaces of which the disk has no trace. But reading them wakes every bucket, which a store without files is spared.
            var mayMissCopies = !isNew && (storeHasBlocks || present.Count > 0);
            SkippedRecords = !isNew && !mayMissCopies;
            foreach (var keyspace in serving.Where(keyspace => mayMissCopies || present.Contains(keyspace)))
            {
                await TryAsync(() => SweepKeyspaceAsync(keyspace, cancellationToken));
            }
        });
        _disk.State.NoteListing(ticket, hasCopies: Failure is not null || HasUndecidedKeyspace || CopiesInPlace + CopiesAside > 0);
        if (Failure is null && !HasUndecidedKeyspace)
        {
            _disk.State.Plaintext?.EndSweep(plaintextTicket, _plaintext);
        }
    }

    private async ValueTask SweepKeyspaceAsync(KeyspaceId keyspace, CancellationToken cancellationToken)
    {
        var shards = await _disk.ListShardsAsync(keyspace, cancellationToken);
        var next = 0;
        foreach (var shard in shards.Select(static shard => (int)shard).Append(CopyName.ShardCount))
        {
            // The shards that the disk does not have can only have missing copies, so one scan covers all of them up to the next one that it has.
            if (next < shard)
            {
                await TryAsync(() => MatchAsync(keyspace, UpkeepContext.RangeOfShards(next, shard), [], cancellationToken));
            }

            if (shard < CopyName.ShardCount)
            {
                await TryAsync(() => SweepShardAsync(keyspace, (byte)shard, cancellationToken));
            }

            next = shard + 1;
        }
    }

    private async ValueTask SweepShardAsync(KeyspaceId keyspace, byte shard, CancellationToken cancellationToken)
    {
        var range = UpkeepContext.RangeOfShards(shard, shard + 1);
        var unnamed = (await _disk.ListAsync(keyspace, shard, cancellationToken)).DistinctBy(static copy => copy.Name).ToDictionary(static copy => copy.Name);

        // Usually this first list names every copy, and then the bucket is spared the command that commits its time.
        await MatchAsync(keyspace, range, unnamed, cancellationToken);
        Dictionary<CopyName, ListedCopy> expired = [];
        foreach (var copy in unnamed.Values)
        {
            if (copy.Name.Id.Deadline <= await TimeOfBucketAsync(copy.Name.Home, cancellationToken))
            {
                expired.Add(copy.Name, copy);
            }
            else
            {
                Count(copy);
                var plaintext = await MeasurePlaintextAsync(copy, cancellationToken);
                _plaintext += plaintext;
            }
        }

        if (expired.Count > 0)
        {
            await MatchAsync(keyspace, range, expired, cancellationToken, checksOthers: false);
            await DiscardAsync(expired.Values, cancellationToken);
        }
    }

    /// <summary>Removes from <paramref name="unnamed"/> the copies that the records of a range name, and checks the named copies that are not in it.</summary>
    private async ValueTask MatchAsync(
        KeyspaceId keyspace, KeyRange range, Dictionary<CopyName, ListedCopy> unnamed, CancellationToken cancellationToken, bool checksOthers = true)
    {
        await foreach (var (key, block) in _catalog.ListAsync(keyspace, range, cancellationToken))
        {
            foreach (var copy in block.Copies.Where(copy => copy.Disk == _disk.Id))
            {
                var name = UpkeepContext.NameOf(keyspace, key, copy);
                if (unnamed.Remove(name, out var listed))
                {
                    await KeepAsync(listed, cancellationToken);
                    _plaintext += block.Key.IsEmpty ? new PlaintextCount(1, block.Length) : default;
                }
                else if (checksOthers && !copy.IsDamaged)
                {
                    // The copy may have been stored since the disk was listed, so it is looked up again.
                    await context.CheckAsync(key, name, BlockShape.Of(block), cancellationToken);
                }
            }
        }
    }

    private async ValueTask KeepAsync(ListedCopy copy, CancellationToken cancellationToken)
    {
        // A copy that lies aside is named again only if the records were restored from a wrong backup, and then from the right one.
        if (copy.AsideSince is not null)
        {
            await _disk.SetAsideAsync(copy, null, cancellationToken);
            context.Metrics.CountSwept("restored", 1);
        }

        CopiesInPlace++;
    }

    private async ValueTask DiscardAsync(IEnumerable<ListedCopy> garbage, CancellationToken cancellationToken)
    {
        var keepsAside = !_disk.State.IsDraining && !_disk.State.IsShortOfSpace;
        var now = context.Now;
        List<ListedCopy> deleted = [];
        foreach (var copy in garbage)
        {
            // The absolute difference keeps a clock that was once far ahead from holding the space for ever.
            if (!keepsAside || (copy.AsideSince is { } since && (now - since).Duration() >= context.Options.SweepInterval)
                || (await MeasurePlaintextAsync(copy, cancellationToken)).Copies > 0)
            {
                deleted.Add(copy);
                continue;
            }

            if (copy.AsideSince is null)
            {
                await _disk.SetAsideAsync(copy, now, cancellationToken);
                context.Metrics.CountSwept("set-aside", 1);
            }

            CopiesAside++;
        }

        if (deleted.Count > 0)
        {
            await _disk.DropAsync(deleted, cancellationToken);
            context.Metrics.CountSwept("deleted", deleted.Count);
        }
    }

    private async ValueTask<WallTime> TimeOfBucketAsync(BlockHome home, CancellationToken cancellationToken)
    {
        // A time from earlier in this sweep is safe to use. It only makes fewer copies count as expired.
        var bucket = await _catalog.FindBucketAsync(home, cancellationToken);
        while (!_bucketTimes.ContainsKey(bucket))
        {
            // If a split has moved the content meanwhile, the time may be that of either half, and their clocks can differ.
            var (asked, time) = (bucket, await _catalog.AdvanceTimeAsync(home, cancellationToken));
            bucket = await _catalog.FindBucketAsync(home, cancellationToken);
            if (bucket == asked)
            {
                _bucketTimes[bucket] = time;
            }
        }

        return _bucketTimes[bucket];
    }

    // Only a datacenter with a master key looks into the copies that have no record.
    private async ValueTask<PlaintextCount> MeasurePlaintextAsync(ListedCopy copy, CancellationToken cancellationToken) =>
        _disk.State.Plaintext is not null && await _disk.MeasurePlaintextAsync(copy, cancellationToken) is > 0 and var bytes ? new(1, bytes) : default;

    private void Count(ListedCopy copy)
    {
        CopiesInPlace += copy.AsideSince is null ? 1 : 0;
        CopiesAside += copy.AsideSince is null ? 0 : 1;
    }

    // One bucket without a majority must not keep the rest of the disk from being swept.
    private async ValueTask TryAsync(Func<ValueTask> step)
    {
        try
        {
            await step();
        }
        catch (Exception exception) when (UpkeepContext.IsExpected(exception))
        {
            Failure ??= exception;
        }
    }
}
