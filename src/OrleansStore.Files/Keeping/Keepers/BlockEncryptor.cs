using OrleansStore.Files.Contents;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>Replaces a block in plaintext by an encrypted one with the same bytes, in all datacenters. Safe for concurrent use.</summary>
/// <remarks>
/// To readers this looks like a move of all copies. The block gets a new id, so that no repair can mix old and new frames.
/// <para>A keeper replaces a plaintext block before it copies one to an encrypted silo, but copies the plaintext if the new block cannot be stored.</para>
/// </remarks>
internal sealed class BlockEncryptor(CopyDropper dropper, MoveSlots slots)
{
    /// <summary>Encrypts the block of a record, unless it is encrypted or gone.</summary>
    /// <exception cref="StoreException">The block could not be read, stored or recorded.</exception>
    public async Task EncryptAsync(FileRecords records, StoreKey key, CancellationToken cancellationToken)
    {
        await slots.EnterAsync(0, cancellationToken);
        try
        {
            if (await records.GetAsync(key, cancellationToken) is { } record && BlockRecord.Decode(record.Value) is { Key.IsEmpty: true } plain)
            {
                await ReplaceAsync(new FileScope(records.Router, records.Context), record, plain, cancellationToken);
            }
        }
        finally
        {
            slots.Exit();
        }
    }

    private static async Task FillAsync(IBlockDraft draft, IAsyncEnumerable<ReadOnlyMemory<byte>> pieces, CancellationToken cancellationToken)
    {
        // A whole block is read frame by frame, so each piece fills one space.
        await foreach (var piece in pieces)
        {
            if (!piece.TryCopyTo(await draft.GetMemoryAsync(cancellationToken)))
            {
                throw new StoreException(ErrorCode.Throttled, "The memory for transfers cannot hold a whole block.", isTransient: true);
            }

            draft.Advance(piece.Length);
        }
    }

    private async Task ReplaceAsync(FileScope scope, StoreRecord record, BlockRecord plain, CancellationToken cancellationToken)
    {
        var home = new BlockHome(scope.Records.Keyspace, ContentKeys.ContentOf(record.Key.Bytes.Span));
        var draft = scope.Runtime.Blocks.BeginEncrypted(home.Keyspace, plain.Length);
        using var block = new NewBlock(scope, draft);
        await FillAsync(draft, scope.Runtime.Blocks.ReadAsync(home, plain, 0, plain.Length, ReportDamage, cancellationToken), cancellationToken);
        await block.StoreAsync(home.Content, cancellationToken);
        await FilePlan.RunAsync(scope, Plan, cancellationToken);
        await dropper.DropAsync(home, plain.Copies, cancellationToken);

        ValueTask Plan(FilePlan plan)
        {
            var (part, end) = ContentKeys.PlaceOf(record.Key.Bytes.Span);
            plan.Require(
                Guard.RevisionIn(record.Key, record.ModifyRevision),
                static () => new StoreException(ErrorCode.FileChanged, "A block was moved or removed while it was rewritten.", isTransient: true));
            plan.Add(block, part, end);
            return default;
        }

        void ReportDamage(BlockCopy copy) =>
            scope.Start("mark a damaged copy", async (records, token) => await records.MarkDamagedAsync(record.Key, copy.Id, token));
    }
}
