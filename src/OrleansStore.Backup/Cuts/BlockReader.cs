using System.Collections.Concurrent;
using OrleansStore.Files;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Records;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Backup.Cuts;

/// <summary>Reads the plain bytes of the blocks of one keyspace. Safe for concurrent use.</summary>
/// <param name="router">The router of the keyspace.</param>
internal sealed class BlockReader(KeyspaceRouter router)
{
    private const int MaxAttempts = 5;
    private static readonly TimeSpan RecordTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    // Set once a block has stayed out of reach. A dead datacenter can have millions, and the run must not wait for each.
    private volatile bool _hasGivenUp;

    /// <summary>The contents with a block that is gone, damaged or out of reach. That matters only if a file refers to them.</summary>
    public ConcurrentDictionary<ContentId, ErrorCode> Unreadable { get; } = new();

    /// <summary>Whether the store has lost its majority. A block that the reachable datacenters cannot provide then counts as damaged.</summary>
    public bool UsesOnlySurvivors { get; init; }

    /// <summary>Whether a failure of <see cref="ReadAsync"/> is permanent, and is listed in <see cref="Unreadable"/>.</summary>
    public static bool IsPermanent(StoreException failure) => failure.Code is ErrorCode.FileDamaged or ErrorCode.Compacted;

    /// <summary>Reads a whole block.</summary>
    /// <param name="key">The key of its record.</param>
    /// <param name="block">Its record. If the copies have moved since, the present record is used.</param>
    /// <param name="destination">Receives the bytes. It has the length of the block.</param>
    /// <param name="cancellationToken">Ends the read.</param>
    /// <exception cref="StoreException">The block cannot be read.</exception>
    public async ValueTask ReadAsync(StoreKey key, BlockRecord block, Memory<byte> destination, CancellationToken cancellationToken)
    {
        await router.Environment.Admission.YieldAsync(block.Length, cancellationToken);
        var home = new BlockHome(router.Map.Keyspace, ContentKeys.ContentOf(key.Bytes.Span));
        try
        {
            await (UsesOnlySurvivors
                ? ReadSurvivingAsync(home, block, destination, cancellationToken)
                : ReadAnyAsync(key, home, block, destination, cancellationToken));
        }
        catch (StoreException failure) when (IsPermanent(failure))
        {
            Unreadable[home.Content] = failure.Code;
            throw;
        }
    }

    private async ValueTask ReadAnyAsync(StoreKey key, BlockHome home, BlockRecord block, Memory<byte> destination, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                if (_hasGivenUp && !block.Copies.Any(MayBeReachable))
                {
                    throw new StoreException(ErrorCode.Unavailable, "No datacenter with a copy of the block can be reached.", isTransient: true);
                }

                await ReadCopiesAsync(home, block, destination, cancellationToken);
                return;
            }
            catch (StoreException failure) when (failure.Code == ErrorCode.Unavailable
                || (failure.Code is ErrorCode.FileDamaged or ErrorCode.Throttled && attempt < MaxAttempts))
            {
                var tried = block.Copies;
                block = await RefreshAsync(key, cancellationToken);
                var hasMoved = block.Copies.Any(copy => tried.All(old => old.Id != copy.Id));
                if (!hasMoved && failure.Code == ErrorCode.FileDamaged)
                {
                    throw;
                }

                if (failure.Code == ErrorCode.Unavailable && (attempt == MaxAttempts || (_hasGivenUp && !hasMoved)))
                {
                    _hasGivenUp = true;
                    throw new StoreException(ErrorCode.FileDamaged, failure.Message, innerException: failure);
                }

                await Task.Delay(hasMoved ? TimeSpan.Zero : RetryInterval, router.Time, cancellationToken);
            }
        }
    }

    private async ValueTask ReadSurvivingAsync(BlockHome home, BlockRecord block, Memory<byte> destination, CancellationToken cancellationToken)
    {
        block = block with { Copies = block.Copies.RemoveAll(copy => !MayBeReachable(copy)) };
        for (var attempt = 1; attempt <= MaxAttempts && !block.Copies.IsEmpty; attempt++)
        {
            try
            {
                await ReadCopiesAsync(home, block, destination, cancellationToken);
                return;
            }
            catch (StoreException failure) when (failure.Code == ErrorCode.Unavailable || (failure.Code == ErrorCode.Throttled && attempt < MaxAttempts))
            {
                await Task.Delay(RetryInterval, router.Time, cancellationToken);
            }
        }

        throw new StoreException(ErrorCode.FileDamaged, "No surviving datacenter has provided the block.");
    }

    private async ValueTask ReadCopiesAsync(BlockHome home, BlockRecord block, Memory<byte> destination, CancellationToken cancellationToken)
    {
        // Damaged copies are left to the scrub, because a backup writes nothing to the store.
        await foreach (var piece in FileRuntime.Of(router).Blocks.ReadAsync(home, block, 0, block.Length, static _ => { }, cancellationToken))
        {
            piece.CopyTo(destination);
            destination = destination[piece.Length..];
        }
    }

    // A disk that has not reported may belong to any silo of its datacenter that has not reported either.
    private bool MayBeReachable(BlockCopy copy)
    {
        var (reports, topology) = (FileRuntime.Of(router).Disks.Reports, router.Map.Topology);
        var silos = topology.SilosIn(copy.Datacenter).Select(static silo => silo.Id).ToList();
        var owners = reports.FirstOrDefault(report => report.Id == copy.Disk) is { } known ? [known.Owner]
            : silos.Count == 1 ? silos
            : silos.Except(reports.Select(static report => report.Owner));
        return owners.Any(router.Environment.Client.IsReachable);
    }

    private async ValueTask<BlockRecord> RefreshAsync(StoreKey key, CancellationToken cancellationToken) =>
        await new FileRecords(router, RecordTimeout).GetAsync(key, cancellationToken) is { } record
            ? BlockRecord.Decode(record.Value)
            : throw new StoreException(ErrorCode.Compacted, "The blocks were removed after the file was replaced or deleted.");
}
