using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Writing;
using OrleansStore.Service.Status;

namespace OrleansStore.Backup.Cuts;

/// <summary>Saves each bucket of one keyspace unchanged, as a layer, or, if there is any doubt, whole. Safe for concurrent use.</summary>
/// <param name="cut">The cut.</param>
/// <param name="reader">Reads it.</param>
/// <param name="keyspace">The keyspace.</param>
/// <param name="copier">Copies its records.</param>
/// <param name="writer">The backup.</param>
internal sealed class BucketSaver(Cut cut, CutReader reader, KeyspaceStatus keyspace, BucketCopier copier, BackupWriter writer)
{
    // The keys that prepared transactions change are stored in the manifest. Beyond this size, this run and the next copy the bucket whole.
    private const int MaxPreparedKeyBytes = 64 * 1024;

    // The changed keys of a bucket may take this share of the memory of the process.
    private const int KeyMemoryDivisor = 128;

    /// <inheritdoc cref="BucketPosition.Origin"/>
    public required ulong Origin { get; init; }

    public async Task SaveAsync(BucketId id, CancellationToken cancellationToken)
    {
        // The halves of an open doubling are saved as one bucket. Indexes only grow, so their sum stays the same only if both do.
        var (halves, saved) = (cut.HalvesOf(id), id with { Number = cut.Placement.RangeOf(id).Position });
        var index = halves.Aggregate(0UL, (sum, half) => sum + cut.IndexOf(half).Value);
        if (writer.TryReuse(saved, Origin, index))
        {
            return;
        }

        var decided = await Task.WhenAll(halves.Select(half => reader.DecideAsync(half, cancellationToken)));
        if (decided.Any(static half => half.HasUndecided))
        {
            writer.AddOmission(
                keyspace.Name, $"Bucket {id.Number} of the keyspace {keyspace.Name} may lack a transaction with a keyspace that has no majority.");
        }

        var position = new BucketPosition(Origin, index, decided.Max(static half => half.Revision.Value), decided.Any(static half => half.HadPrepared));
        var prepared = new ChangedKeys(writer.IsEncrypted, maxKeys: int.MaxValue, MaxPreparedKeyBytes);
        LayerBasis? basis = null;
        if (decided is [var bucket] && await reader.TryAddPreparedChangesAsync(bucket, prepared, cancellationToken) && !prepared.IsFull)
        {
            basis = new LayerBasis(bucket.CutRevision.Value, DateTimeOffset.FromUnixTimeMilliseconds(cut.Time.UnixMilliseconds))
            {
                PreparedKeys = prepared.Count > 0 ? prepared.ToSortedList().ConvertAll(static key => new SavedKey(key.Namespace.Value, key.Bytes)) : null,
            };
            if (writer.FindBase(saved, Origin) is { } previous)
            {
                var keys = await FindChangesAsync(bucket, previous, prepared, cancellationToken);
                if (keys is not null && await TryAddLayerAsync(bucket, saved, position, previous, basis, keys, cancellationToken))
                {
                    return;
                }

                basis = basis with { FollowsGap = keys is null };
            }
        }

        await CopyWholeAsync(decided, saved, position, basis, cancellationToken);
    }

    /// <returns>The keys whose records may differ from the previous backup; null if the history is too short.</returns>
    private async Task<ChangedKeys?> FindChangesAsync(DecidedBucket bucket, BackupBucket previous, ChangedKeys prepared, CancellationToken cancellationToken)
    {
        var (basis, maxKeys) = (previous.Basis!, LayerRules.CountFreeRecords(previous, writer.Options.MaxLayerShare));
        var keys = new ChangedKeys(writer.IsEncrypted, maxKeys, writer.MemoryBytes / KeyMemoryDivisor);
        foreach (var key in basis.PreparedKeys ?? [])
        {
            keys.Add(key.ToKey(), previous: null);
        }

        if (basis.Revision <= bucket.CutRevision.Value && await reader.TryAddChangesAsync(bucket, new Revision(basis.Revision), keys, cancellationToken))
        {
            keys.Add(prepared);
            return keys;
        }

        if (basis.FollowsGap && writer.Options.IsFrequent)
        {
            writer.ReportShortHistory(keyspace.Name, bucket.Id.Number);
        }

        return null;
    }

    private async Task<bool> TryAddLayerAsync(
        DecidedBucket bucket, BucketId saved, BucketPosition position, BackupBucket previous, LayerBasis basis, ChangedKeys keys,
        CancellationToken cancellationToken)
    {
        // Only a whole copy can tell which blocks are unused, or bring back those that were left out.
        var older = previous.Basis!;
        if (keys.IsFull || (keys.HasFiles && (older.LacksBlocks || !copier.KeepsUnusedBlocks)))
        {
            return false;
        }

        using var layer = writer.OpenLayer(saved, position, previous, keys.Count);
        var traits = await copier.CopyChangesAsync(reader, bucket, keys, older, layer, cancellationToken);
        if (traits.HasFlag(CopyTraits.LacksBlocks))
        {
            return false;
        }

        var hasLeasedRecords = older.HasLeasedRecords || traits.HasFlag(CopyTraits.HasLeasedRecords);
        basis = basis with { CopiedAt = older.CopiedAt, LacksBlocks = older.LacksBlocks, HasLeasedRecords = hasLeasedRecords };
        await layer.CompleteAsync(basis, cancellationToken);
        return true;
    }

    private async Task CopyWholeAsync(DecidedBucket[] halves, BucketId saved, BucketPosition position, LayerBasis? basis, CancellationToken cancellationToken)
    {
        using var target = writer.OpenBucket(saved, position);
        var traits = await copier.CopyAsync(
            after => halves.Select(half => reader.ListAsync(half, after, cancellationToken)).Aggregate(RecordLists.MergeAsync), target, cancellationToken);

        // No later backup may build on a copy that lacks a damaged block, because a file may need the block by then.
        target.Bucket = traits.HasFlag(CopyTraits.LacksDamagedBlocks) ? target.Bucket with { Position = position with { Origin = 0 } }
            : basis is null ? target.Bucket
            : target.Bucket with
            {
                Basis = basis with { LacksBlocks = traits.HasFlag(CopyTraits.LacksBlocks), HasLeasedRecords = traits.HasFlag(CopyTraits.HasLeasedRecords) },
            };
        await target.CompleteAsync(cancellationToken);
    }
}
