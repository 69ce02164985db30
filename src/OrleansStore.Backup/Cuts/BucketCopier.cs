using System.Buffers;
using OrleansStore.Archive.Writing;
using OrleansStore.Files.Copies;

namespace OrleansStore.Backup.Cuts;

/// <summary>Copies the records that a backup holds, and the bytes of their blocks, from one bucket to its writer. Safe for concurrent use.</summary>
/// <param name="blocks">Reads the blocks of the bucket's keyspace.</param>
/// <param name="withCredentials">Whether credentials are copied.</param>
internal sealed class BucketCopier(BlockReader blocks, bool withCredentials)
{
    // About 3 MB for each bucket that is being copied.
    private const int MaxUnusedEntries = 65_536;

    /// <summary>Copies a bucket. A block that is gone or damaged is left out, and is listed in <see cref="BlockReader.Unreadable"/>.</summary>
    /// <param name="records">Lists the records of all namespaces in ascending order, after a key or from the start. It always gives the same records.</param>
    /// <param name="writer">Receives the records. The caller completes it.</param>
    /// <param name="cancellationToken">Ends the copy.</param>
    public async Task CopyAsync(Func<StoreKey?, IAsyncEnumerable<StoreRecord>> records, BucketWriter writer, CancellationToken cancellationToken)
    {
        var (unused, hasReadAhead) = (new UnusedBlocks(MaxUnusedEntries), false);
        var released = new ReleasedRecords(records);
        await foreach (var listed in records(null))
        {
            var record = await released.AfterExpiryAsync(BackupContents.KeepVersion(listed));
            if (record.Key.Namespace == NamespaceId.Files)
            {
                unused.Observe(record);
            }

            if (!BackupContents.Includes(record, withCredentials))
            {
                continue;
            }

            if (record.Key.Namespace != NamespaceId.Contents)
            {
                await writer.AddAsync(record, cancellationToken);
                continue;
            }

            if (!hasReadAhead)
            {
                await ReadAheadAsync(records(UnusedBlocks.Start), unused);
                hasReadAhead = true;
            }

            if (!unused.Contains(record.Key.Bytes.Span))
            {
                var isBlock = ContentKeys.KindOf(record.Key.Bytes.Span) == ContentKind.Block;
                await (isBlock ? AddBlockAsync(record, writer, cancellationToken) : writer.AddAsync(record, cancellationToken));
            }
        }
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

    private async ValueTask AddBlockAsync(StoreRecord record, BucketWriter writer, CancellationToken cancellationToken)
    {
        // Without its copies, the record stays the same when they move, so the next backup reuses the bytes. The key must not leave the store.
        var block = BlockRecord.Decode(record.Value);
        var value = (block with { Key = default, Copies = [] }).Encode();
        byte[]? buffer = null;
        try
        {
            await writer.AddAsync(record with { Value = value, ValueBytes = value.Length }, ReadAsync, cancellationToken);
        }
        catch (StoreException failure) when (BlockReader.IsPermanent(failure))
        {
            // The reader has listed the content, and the caller finds out whether a file needs it.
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
