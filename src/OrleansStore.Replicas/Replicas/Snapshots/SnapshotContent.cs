using System.Buffers;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Snapshots;

/// <summary>Reads and writes the content of snapshots.</summary>
/// <remarks>A snapshot without tables holds the encoded state. One with tables holds the <see cref="StoredTotals"/>, and then the resident part.</remarks>
internal static class SnapshotContent
{
    public static async Task<SnapshotDescriptor> WriteAsync(ISnapshotWriter writer, BucketView view, bool hasTables)
    {
        if (hasTables)
        {
            await writer.WriteAsync(view.Totals.Encode(), CancellationToken.None);
        }

        using var buffer = MemoryPool<byte>.Shared.Rent(StorageOptions.SnapshotBlockBytes);
        for (var encoder = new StateEncoder(view, isResidentOnly: hasTables); !encoder.IsCompleted;)
        {
            await writer.WriteAsync(buffer.Memory[..encoder.Write(buffer.Memory.Span)], CancellationToken.None);
        }

        return await writer.CommitAsync();
    }

    /// <summary>Decodes the state of a snapshot. The caller must release its tables.</summary>
    public static async Task<BucketState> ReadAsync(IReplicaStorage storage, SnapshotDescriptor snapshot)
    {
        var (state, totals) = await ReadResidentAsync(storage.Snapshots, snapshot);
        if (totals is not null)
        {
            var tables = storage.Tables
                ?? throw new StoreException(ErrorCode.Unavailable, $"The storage cannot read the tables of bucket {snapshot.Bucket}.", isTransient: true);
            state.Tables.Attach(await tables.OpenAsync(snapshot), totals.Value);
        }

        return state;
    }

    /// <summary>Decodes what a snapshot holds itself. If it has tables, the state lacks their content, and their totals are returned.</summary>
    public static async Task<(BucketState State, StoredTotals? Totals)> ReadResidentAsync(ISnapshotStore snapshots, SnapshotDescriptor snapshot)
    {
        var (decoder, totals) = (new StateDecoder(), default(StoredTotals?));
        await foreach (var block in ReadBlocksAsync(snapshots, snapshot))
        {
            var hasTotals = snapshot.TableMark != 0 && totals is null;
            totals = hasTotals ? StoredTotals.Decode(block.Span) : totals;
            decoder.Append(block.Span[(hasTotals ? StoredTotals.EncodedBytes : 0)..]);
        }

        return (decoder.Complete(), totals);
    }

    /// <summary>Returns the content in blocks. Each is valid until the next one is read.</summary>
    public static async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBlocksAsync(ISnapshotStore snapshots, SnapshotDescriptor snapshot)
    {
        await using var reader = await snapshots.OpenAsync(snapshot, CancellationToken.None);
        var buffer = new byte[StorageOptions.SnapshotBlockBytes];
        while (await reader.ReadAsync(buffer, CancellationToken.None) is > 0 and var read)
        {
            yield return buffer.AsMemory(0, read);
        }
    }
}
