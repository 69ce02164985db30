using System.Runtime.CompilerServices;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Health;
using OrleansStore.Files.Keeping.Keepers;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Keeping.Hosting;

/// <summary>Moves blocks between the silos of this datacenter until each has its share. Its steps must not overlap.</summary>
/// <remarks>
/// Only the serving silo with the lowest number acts, because the keepers, each deciding from the same counts, would together move too much. The bytes go
/// from disk to disk, and each move compares a revision, so two silos that act at once only waste work.
/// </remarks>
internal sealed class BlockSpreader(KeepingEnvironment environment, KeeperContext context, CensusTaker census)
{
    // Writes and deletions make the counts of a round inexact, so the blocks are counted again after this time.
    private static readonly TimeSpan RoundTime = TimeSpan.FromMinutes(1);

    private List<SiloId> _silos = [];
    private MonotonicTime _stableSince;
    private bool _isSpreading;

    private MonotonicTime Now => environment.Router.Now;

    /// <summary>Runs one round, if this silo has the duty and the silos are uneven.</summary>
    /// <exception cref="StoreException">A bucket could not be read.</exception>
    public async Task StepAsync(CancellationToken cancellationToken)
    {
        // The counts of the keepers may be incomplete, but asking for them wakes no bucket.
        var tolerance = _isSpreading ? SiloShares.EndTolerance : SiloShares.StartTolerance;
        if (!IsOnDuty() || SharesOf(await census.AskKeepersAsync(cancellationToken)).ListMovable(tolerance).Count == 0)
        {
            _isSpreading = false;
            return;
        }

        var shares = SharesOf(await census.CountAllAsync(cancellationToken));
        var keyspaces = shares.ListMovable(tolerance);
        _isSpreading = keyspaces.Count > 0;
        MonotonicTime? began = null;
        await foreach (var batch in PlanAsync(shares, keyspaces, cancellationToken).Chunk(context.Options.MaxMoves))
        {
            began ??= Now;
            var results = await Task.WhenAll(batch.Select(each => MoveAsync(each, cancellationToken)));
            if (results.Contains(false) || Now - began.Value >= RoundTime || !IsOnDuty())
            {
                return;
            }
        }
    }

    private bool IsOnDuty()
    {
        var disks = context.View().Disks.Where(disk => disk.Datacenter == environment.Local.Datacenter && disk.IsServing);
        List<SiloId> silos = [.. disks.Select(static disk => disk.Owner).Distinct().Order()];
        if (!silos.SequenceEqual(_silos))
        {
            (_silos, _stableSince) = (silos, Now);
        }

        return silos.Count > 1 && silos[0] == environment.Local.Id && Now - _stableSince >= context.Options.SpreadDelay;
    }

    private SiloShares SharesOf(List<BlockGroup> groups) => new(environment.Local.Datacenter, groups, context.View(), environment.BlockBytes);

    private async IAsyncEnumerable<PlannedMove> PlanAsync(
        SiloShares shares, HashSet<KeyspaceId> keyspaces, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The order is random, so that datacenters that grow at the same time seldom change the same record.
        var buckets = environment.Router.Map.ListRanges().Where(each => keyspaces.Contains(each.Bucket.Keyspace)).OrderBy(_ => context.Random.NextUInt64());
        foreach (var (bucket, range) in buckets)
        {
            var records = await environment.Router.OpenRecordsAsync(bucket.Keyspace, context.Options.RequestTimeout, cancellationToken);
            await foreach (var record in records.ScanBucketAsync(ContentKind.Block, range, cancellationToken))
            {
                if (!shares.IsUneven(SiloShares.EndTolerance))
                {
                    yield break;
                }

                var block = BlockRecord.Decode(record.Value);
                if (shares.Take(bucket.Keyspace, CopySet.Of(block), block.Length) is { } move)
                {
                    yield return new PlannedMove(records, record, move);
                }
            }
        }
    }

    private async Task<bool> MoveAsync(PlannedMove planned, CancellationToken cancellationToken)
    {
        await context.Slots.EnterAsync(planned.Move.Priority, cancellationToken);
        try
        {
            return await new BlockMover(planned.Records, context).TryMoveAsync(planned.Record, planned.Move, cancellationToken);
        }
        finally
        {
            context.Slots.Exit();
        }
    }

    private sealed record PlannedMove(FileRecords Records, StoreRecord Record, CopyMove Move);
}
