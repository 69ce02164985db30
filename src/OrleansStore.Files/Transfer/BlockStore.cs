using System.Runtime.CompilerServices;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;
using OrleansStore.Placement;

namespace OrleansStore.Files.Transfer;

/// <summary>Stores and reads blocks for the callers of this process.</summary>
internal sealed class BlockStore(TransferContext context) : IBlockStore
{
    public bool WantsMoreBlocks => context.Pool.UsedBytesOf(PoolShare.Upload) < context.Pool.CapacityBytesOf(PoolShare.Upload) / 2
        && context.IsLimitedByDistance(context.Directory.Routes.Select(static route => route.Report));

    public IBlockDraft Begin(KeyspaceId keyspace, int maxBytes, bool isFirst)
    {
        if (isFirst)
        {
            context.Pool.ThrowIfExhausted(PoolShare.Upload);
        }

        return CreateDraft(keyspace, maxBytes, MayReachEncryptedSilo());
    }

    public IBlockDraft BeginEncrypted(KeyspaceId keyspace, int maxBytes) => CreateDraft(keyspace, maxBytes, encrypt: true);

    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        BlockHome home, BlockRecord block, int offset, int length, Action<BlockCopy> reportDamage, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(length);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(length, block.Length - offset);
        var (end, first) = (offset + length, offset / FrameFormat.PlainBytes);
        var request = new DiskRequest(DiskRequestKind.Read, home, BlockShape.Of(block), block.Copies)
        {
            FirstFrame = first,
            FrameCount = ((end - 1) / FrameFormat.PlainBytes) - first + 1,
        };
        using var decoder = new FrameDecoder(context.Pool, block);
        using var reader = new FrameReader(context, request, PoolShare.Read, reportDamage);
        while (offset < end)
        {
            using var frame = await reader.ReadAsync(cancellationToken);
            if (!decoder.TryDecode(frame, offset / FrameFormat.PlainBytes, out var plain))
            {
                reader.Reject();
                continue;
            }

            var piece = plain[(offset % FrameFormat.PlainBytes)..];
            piece = piece[..Math.Min(piece.Length, end - offset)];
            offset += piece.Length;
            context.Metrics.Read.Add(piece.Length);
            yield return piece;
        }
    }

    // All copies have the same bytes, so a block stays in plaintext only if every silo is known to have no master key.
    private bool MayReachEncryptedSilo()
    {
        var (environment, disks) = (context.Environment, context.Directory.Reports);
        return environment.Encrypts || environment.Topology.Current.LivingSilos().Any(other => other.Id != environment.Local.Id
            && !disks.Any(disk => disk.Owner == other.Id && disk is { IsReachable: true, Encrypts: false }));
    }

    private Draft CreateDraft(KeyspaceId keyspace, int maxBytes, bool encrypt)
    {
        var environment = context.Environment;
        var topology = environment.Topology.Current;
        var compress = !topology.RulesOf(WritePolicy.Find(topology, keyspace)).SkipsCompression;
        var id = new BlockId(environment.Random.NextUInt64());
        return new Draft(context, keyspace, new BlockBuilder(context.Pool, id, maxBytes, compress, encrypt, environment.SimulatedKeys));
    }

    private sealed class Draft(TransferContext context, KeyspaceId keyspace, BlockBuilder builder) : IBlockDraft
    {
        private EncodedBlock? _block;

        public int Length => builder.Length;

        public ValueTask<Memory<byte>> GetMemoryAsync(CancellationToken cancellationToken) => builder.GetMemoryAsync(cancellationToken);

        public void Advance(int count) => builder.Advance(count);

        public async ValueTask<StoredBlock> StoreAsync(ContentId content, WallTime deadline, CancellationToken cancellationToken)
        {
            // A caller that gives up may dispose of the draft before this call has noticed.
            using var block = (_block ??= builder.Seal()).Retain();
            return await new BlockReplication(context, block, new BlockHome(keyspace, content), deadline).RunAsync(cancellationToken);
        }

        public void Dispose()
        {
            builder.Dispose();
            Interlocked.Exchange(ref _block, null)?.Dispose();
        }
    }
}
