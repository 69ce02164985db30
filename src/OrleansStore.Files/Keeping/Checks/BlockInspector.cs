using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Files.Keeping.Registry;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Keeping.Checks;

/// <summary>The state of a block's copies.</summary>
internal enum BlockCondition
{
    /// <summary>It has all its copies, or has been dropped since it was listed.</summary>
    Sound = 1,

    /// <summary>It lacks copies, and can be read.</summary>
    Degraded = 2,

    Unreachable = 3,

    Damaged = 4,
}

/// <summary>Checks that the copies which a block record names are on their disks. Safe for concurrent use.</summary>
/// <param name="records">The records of the keyspace.</param>
/// <param name="registry">The disks.</param>
/// <param name="readsCopies">Whether the disks read every copy. Otherwise only the blocks without a known intact copy are read.</param>
internal sealed class BlockInspector(FileRecords records, DiskRegistry registry, bool readsCopies)
{
    private readonly FileRuntime _runtime = FileRuntime.Of(records.Router);

    /// <summary>Inspects a block, and marks the copies that turn out to be damaged, so that its keeper replaces them.</summary>
    public async Task<BlockCondition> InspectAsync(StoreRecord record, CancellationToken cancellationToken)
    {
        while (true)
        {
            var condition = await InspectOnceAsync(record, cancellationToken);

            // A copy may be gone because a keeper has moved it, or has dropped the content.
            var present = condition == BlockCondition.Sound ? null : await records.GetAsync(record.Key, cancellationToken);
            if (present is null || IdsOf(present).SequenceEqual(IdsOf(record)))
            {
                return present is null ? BlockCondition.Sound : condition;
            }

            record = present;
        }

        static IEnumerable<CopyId> IdsOf(StoreRecord record) => BlockRecord.Decode(record.Value).Copies.Select(static copy => copy.Id);
    }

    private async Task<BlockCondition> InspectOnceAsync(StoreRecord record, CancellationToken cancellationToken)
    {
        var (block, view) = (BlockRecord.Decode(record.Value), registry.View);
        var home = new BlockHome(records.Keyspace, ContentKeys.ContentOf(record.Key.Bytes.Span));
        var sources = block.Copies.Where(copy => !view.IsDead(CopyPlace.Of(copy)) && view.DiskOf(CopyPlace.Of(copy)).IsPresent);
        var intact = (await Task.WhenAll(sources.Select(copy => IsIntactAsync(record.Key, home, block, copy, cancellationToken))))
            .Count(static isIntact => isIntact);
        if (intact > 0)
        {
            return CopyPolicy.Of(view.Topology, records.Keyspace) is { } policy && intact < policy.AllCopies ? BlockCondition.Degraded : BlockCondition.Sound;
        }

        try
        {
            // Copies that are damaged in different frames still give all bytes.
            await _runtime.Blocks.ReadAsync(home, block, 0, block.Length, static _ => { }, cancellationToken).CountAsync(cancellationToken);
            return BlockCondition.Degraded;
        }
        catch (StoreException failure) when (failure.Code is ErrorCode.FileDamaged or ErrorCode.Unavailable)
        {
            var isHopeless = failure.Code == ErrorCode.FileDamaged || block.Copies.All(copy => view.IsDead(CopyPlace.Of(copy)));
            return isHopeless ? BlockCondition.Damaged : BlockCondition.Unreachable;
        }
    }

    private async Task<bool> IsIntactAsync(StoreKey key, BlockHome home, BlockRecord block, BlockCopy copy, CancellationToken cancellationToken)
    {
        try
        {
            if (!readsCopies || await _runtime.Disks.VerifyAsync(home, block, copy, cancellationToken))
            {
                return true;
            }
        }
        catch (StoreException failure) when (failure.Code == ErrorCode.Unavailable)
        {
            // The copy may be intact, but it is not within reach.
            return false;
        }

        await records.MarkDamagedAsync(key, copy.Id, cancellationToken);
        return false;
    }
}
