using Microsoft.Extensions.Logging;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Files.Records;
using OrleansStore.Service.Requests;

namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>Performs the next move of a block in one bucket. Safe for concurrent use.</summary>
/// <remarks>A move takes effect by one write that compares the block's revision. So two keepers at once only waste work.</remarks>
internal sealed partial class BlockMover(FileRecords records, KeeperContext context)
{
    // The latest time that the bucket has reported. It is ahead of this process if an earlier leader's clock was.
    private long _bucketTime;

    /// <summary>Reads a block's record, and makes the move that it needs now.</summary>
    /// <returns>False if the move failed in a way that would also affect other blocks.</returns>
    public Task<bool> TryMoveAsync(StoreKey key, CancellationToken cancellationToken) => TryMoveAsync(key, planned: null, cancellationToken);

    /// <summary>Makes a move that was planned from a record. It does nothing if the record has changed since.</summary>
    /// <returns>False if the move failed in a way that would also affect other blocks.</returns>
    public Task<bool> TryMoveAsync(StoreRecord record, CopyMove move, CancellationToken cancellationToken) =>
        TryMoveAsync(record.Key, (record.ModifyRevision, move), cancellationToken);

    private async Task<bool> TryMoveAsync(StoreKey key, (Revision Revision, CopyMove Move)? planned, CancellationToken cancellationToken)
    {
        CopyMove? move = null;

        // A disk that never answers must not keep the slot.
        using var timeout = new CancellationTokenSource(context.Options.CopyDeadline, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var view = context.View();
            if (await records.GetAsync(key, either.Token) is not { } record || CopyPolicy.Of(view.Topology, records.Keyspace) is not { } policy
                || (planned is not null && planned.Value.Revision != record.ModifyRevision))
            {
                return true;
            }

            var block = new Block(record, BlockRecord.Decode(record.Value), new BlockHome(records.Keyspace, ContentKeys.ContentOf(key.Bytes.Span)));
            var copies = CopySet.Of(block.Value);
            move = planned?.Move ?? CopyPlanner.Plan(copies, policy, view);
            if (move is { Surplus: { } surplus })
            {
                await TrimAsync(block, move, surplus, either.Token);
            }
            else if ((move is null || !await TryRepairAsync(block, move, either.Token)) && CopyPlanner.PlanEvacuation(copies, policy, view) is { } evacuation)
            {
                await CopyAsync(block, evacuation, asIs: true, either.Token);
            }

            return true;
        }
        catch (Exception failure)
            when (KeeperContext.IsFailure(failure) || (failure is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            context.ReportFailure("move a block", failure);
            return move is { Sources: 0 };
        }
    }

    [LoggerMessage(9302, LogLevel.Error, "Block {Block} of content {Content} is damaged in all copies. Run `ostore file check` to find its file")]
    private static partial void LogDamaged(ILogger logger, BlockId block, ContentId content);

    /// <summary>Makes a verified copy. Returns false if no copy has some frame intact.</summary>
    private async Task<bool> TryRepairAsync(Block block, CopyMove move, CancellationToken cancellationToken)
    {
        try
        {
            await CopyAsync(block, move, asIs: false, cancellationToken);
            return true;
        }
        catch (StoreException failure) when (failure.Code is ErrorCode.FileDamaged or ErrorCode.Unavailable && move.Sources > 0)
        {
            // The record may call a source intact that is not. Without the mark, the block would look repairable forever.
            var view = context.View();
            var sources = block.Value.Copies.Where(copy => !copy.IsDamaged && view.DiskOf(CopyPlace.Of(copy)).IsPresent);
            if (await VerifyAsync(block, sources, cancellationToken))
            {
                throw;
            }

            return true;
        }
        catch (StoreException failure) when (failure.Code == ErrorCode.FileDamaged)
        {
            LogDamaged(context.Logger, block.Value.Id, block.Home.Content);
            return false;
        }
    }

    private async Task CopyAsync(Block block, CopyMove move, bool asIs, CancellationToken cancellationToken)
    {
        var (target, replacedPlace) = move.Draw(context.Random);
        if (!asIs && block.Value.Key.IsEmpty && context.Disks.Reports.Any(disk => disk.Id == target.Id && disk.Encrypts == true)
            && await TryEncryptAsync(block, cancellationToken))
        {
            return;
        }

        var now = new WallTime(Math.Max(records.Router.Wall.UnixMilliseconds, Volatile.Read(ref _bucketTime)));
        var added = new BlockCopy(target.Datacenter, target.Id, new CopyId(context.Random.NextUInt64(), now + context.Options.CopyDeadline), asIs);
        BlockCopy[] replaced = [.. block.Value.Copies.Where(copy => CopyPlace.Of(copy) == replacedPlace).Take(1)];
        await context.Disks.FetchAsync(block.Home, block.Value, added.Disk, added.Id, asIs, cancellationToken);

        // If the outcome is unknown, this throws and drops nothing. The sweep then removes the copy that the record does not name.
        Guard[] guards = [block.IsUnchanged, Guard.Before(block.Record.Key, added.Id.Deadline)];
        var result = await records.WriteAsync(Transaction.Of(block.Put([.. block.Value.Copies.Except(replaced), added]), guards), cancellationToken);
        if (result.Status == WriteStatus.Applied)
        {
            context.Metrics.CountMove(move.Reason.ToString(), block.Value.Length);
            await context.Dropper.DropAsync(block.Home, replaced, cancellationToken);
            return;
        }

        await context.Dropper.DropAsync(block.Home, [added], cancellationToken);
        if (result.FailedGuard is { } failed && guards[failed].Kind == GuardKind.Before)
        {
            var time = await records.Router.Service.ExecuteAsync(new BucketTimeRequest(block.Record.Key), records.Context, cancellationToken);
            Volatile.Write(ref _bucketTime, time.UnixMilliseconds);
        }
    }

    /// <summary>Encrypts a block before it reaches a datacenter with a master key. If that is impossible, a copy in plaintext is better than none.</summary>
    private async Task<bool> TryEncryptAsync(Block block, CancellationToken cancellationToken)
    {
        try
        {
            await context.Encryptor.EncryptAsync(records, block.Record.Key, cancellationToken);
            return true;
        }
        catch (StoreException failure) when (failure.Code is ErrorCode.DiskFull or ErrorCode.Unavailable or ErrorCode.Throttled)
        {
            context.ReportFailure("encrypt a block", failure);
            return false;
        }
    }

    private async Task TrimAsync(Block block, CopyMove move, CopyPlace place, CancellationToken cancellationToken)
    {
        var surplus = block.Value.Copies.First(copy => CopyPlace.Of(copy) == place);
        var rest = block.Value.Copies.Remove(surplus);
        if (await VerifyAsync(block, rest.Where(copy => move.Kept.Contains(CopyPlace.Of(copy))), cancellationToken)
            && await records.TryWriteAsync(Transaction.Of(block.Put(rest), block.IsUnchanged), cancellationToken))
        {
            context.Metrics.CountMove(move.Reason.ToString(), copiedBytes: 0);
            await context.Dropper.DropAsync(block.Home, [surplus], cancellationToken);
        }
    }

    /// <summary>Returns whether all copies are intact, and marks the others as damaged.</summary>
    private async Task<bool> VerifyAsync(Block block, IEnumerable<BlockCopy> copies, CancellationToken cancellationToken)
    {
        var areIntact = true;
        foreach (var copy in copies)
        {
            if (!await context.Disks.VerifyAsync(block.Home, block.Value, copy, cancellationToken))
            {
                areIntact = false;
                await records.MarkDamagedAsync(block.Record.Key, copy.Id, cancellationToken);
            }
        }

        return areIntact;
    }

    private sealed record Block(StoreRecord Record, BlockRecord Value, BlockHome Home)
    {
        public Guard IsUnchanged => Guard.RevisionIn(Record.Key, Record.ModifyRevision);

        public Operation Put(IEnumerable<BlockCopy> copies) => Operation.Put(Record.Key, (Value with { Copies = [.. copies] }).Encode());
    }
}
