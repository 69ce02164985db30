using System.Buffers;
using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Writing;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Files.Copies;

namespace OrleansStore.Backup.Cuts;

/// <summary>Copies the records that a backup holds, and the bytes of their blocks, from one bucket to its writer. Safe for concurrent use.</summary>
/// <param name="blocks">Reads the blocks of the bucket's keyspace.</param>
/// <param name="leases">Reads the leases of that keyspace.</param>
/// <param name="withCredentials">Whether credentials are copied.</param>
/// <param name="time">The instant of the backup.</param>
internal sealed class BucketCopier(BlockReader blocks, LeasedRecords leases, bool withCredentials, WallTime time)
{
    // About 3 MB for each bucket that is being copied.
    private const int MaxUnusedEntries = 65_536;

    /// <summary>Whether the blocks of deleted files and of unfinished uploads are copied too.</summary>
    public bool KeepsUnusedBlocks { get; init; }

    /// <summary>Copies a bucket. A block that is gone or damaged is left out, and is listed in <see cref="BlockReader.Unreadable"/>.</summary>
    /// <param name="records">Lists the records of all namespaces in ascending order, after a key or from the start. It always gives the same records.</param>
    /// <param name="writer">Receives the records. The caller completes it.</param>
    /// <param name="cancellationToken">Ends the copy.</param>
    public async Task<CopyTraits> CopyAsync(Func<StoreKey?, IAsyncEnumerable<StoreRecord>> records, BucketWriter writer, CancellationToken cancellationToken)
    {
        var (unused, hasReadAhead, traits) = (new UnusedBlocks(MaxUnusedEntries), false, CopyTraits.None);
        await foreach (var listed in records(null))
        {
            var selected = await SelectAsync(listed);
            if (listed.Key.Namespace == NamespaceId.Files)
            {
                unused.Observe(selected ?? listed);
            }

            if (selected is not { } record)
            {
                continue;
            }

            if (record.Key.Namespace == NamespaceId.Contents && !KeepsUnusedBlocks)
            {
                await (hasReadAhead ? Task.CompletedTask : ReadAheadAsync(records(UnusedBlocks.Start), unused));
                hasReadAhead = true;
                if (unused.Contains(record.Key.Bytes.Span))
                {
                    traits |= CopyTraits.LacksBlocks;
                    continue;
                }
            }

            traits |= await AddAsync(record, writer, cancellationToken) | (listed.Owner is null ? CopyTraits.None : CopyTraits.HasLeasedRecords);
        }

        return traits;
    }

    /// <summary>Copies the records of changed keys into a layer. The caller must give up the layer if it lacks blocks.</summary>
    /// <param name="reader">Reads the cut.</param>
    /// <param name="bucket">The bucket.</param>
    /// <param name="keys">Its changed keys.</param>
    /// <param name="basis">Describes the bucket in the previous backup.</param>
    /// <param name="layer">Receives the records. The caller completes it.</param>
    /// <param name="cancellationToken">Ends the copy.</param>
    public async Task<CopyTraits> CopyChangesAsync(
        CutReader reader, DecidedBucket bucket, ChangedKeys keys, LayerBasis basis, LayerWriter layer, CancellationToken cancellationToken)
    {
        var traits = CopyTraits.None;
        await foreach (var (key, found) in reader.LookUpAsync(bucket, keys.ToSortedList(), cancellationToken))
        {
            var wasSaved = keys[key] switch
            {
                PreviousKind.Missing => false,
                PreviousKind.Unowned => true,
                PreviousKind.Owned when !basis.HasLeasedRecords => false,
                _ => await layer.HadAsync(key, cancellationToken),
            };
            if (found is not null && await SelectAsync(found) is { } record)
            {
                var writer = await layer.BeginPutAsync(key, isNew: !wasSaved, cancellationToken);
                traits |= await AddAsync(record, writer, cancellationToken) | (found.Owner is null ? CopyTraits.None : CopyTraits.HasLeasedRecords);
            }
            else if (wasSaved)
            {
                await layer.RemoveAsync(key, cancellationToken);
            }
        }

        return traits;
    }

    /// <summary>Returns a record as a backup holds it, or null if it is left out.</summary>
    public async ValueTask<StoreRecord?> SelectAsync(StoreRecord stored)
    {
        // An expiry that is long past must not look like a relative one.
        var record = RelativeExpiry.IsRelative(stored.ExpiresAt) && stored.ExpiresAt < time ? stored with { ExpiresAt = WallTime.Zero } : stored;
        record = await leases.FindLifetimeAsync(record) switch
        {
            null => BackupContents.KeepVersion(record),
            { } lifetime when lifetime == LeasedRecords.Permanent || record.ExpiresAt - time <= lifetime => record with { Owner = null },
            { } lifetime => record with { Owner = null, ExpiresAt = RelativeExpiry.Of(lifetime) },
        };
        return BackupContents.Includes(record, withCredentials) ? record : null;
    }

    // Layouts, trash entries and uploads sort after the blocks that they describe.
    private static async Task ReadAheadAsync(IAsyncEnumerable<StoreRecord> records, UnusedBlocks unused)
    {
        await foreach (var record in records)
        {
            if (record.Key.Namespace != NamespaceId.Contents)
            {
                break;
            }

            unused.Observe(record);
        }
    }

    private async ValueTask<CopyTraits> AddAsync(StoreRecord record, BucketWriter writer, CancellationToken cancellationToken)
    {
        if (record.Key.Namespace == NamespaceId.Contents && ContentKeys.KindOf(record.Key.Bytes.Span) == ContentKind.Block)
        {
            return await AddBlockAsync(record, writer, cancellationToken);
        }

        await writer.AddAsync(record, cancellationToken);
        return CopyTraits.None;
    }

    private async ValueTask<CopyTraits> AddBlockAsync(StoreRecord record, BucketWriter writer, CancellationToken cancellationToken)
    {
        // Without its copies, the record stays the same when they move, so the next backup reuses the bytes. The key must not leave the store.
        var block = BlockRecord.Decode(record.Value);
        var value = (block with { Key = default, Copies = [] }).Encode();
        byte[]? buffer = null;
        try
        {
            await writer.AddAsync(record with { Value = value, ValueBytes = value.Length }, ReadAsync, cancellationToken);
            return CopyTraits.None;
        }
        catch (StoreException failure) when (BlockReader.IsPermanent(failure))
        {
            // The reader has listed the content, and the caller finds out whether a file needs it.
            return CopyTraits.LacksBlocks | (failure.Code == ErrorCode.FileDamaged ? CopyTraits.LacksDamagedBlocks : CopyTraits.None);
        }
        finally
        {
            if (buffer is not null)
            {
                ArrayPool<byte>.Shared.Return(buffer);
            }
        }

        async ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken stop)
        {
            var bytes = (buffer ??= ArrayPool<byte>.Shared.Rent(block.Length)).AsMemory(0, block.Length);
            await blocks.ReadAsync(record.Key, block, bytes, stop);
            return bytes;
        }
    }
}
