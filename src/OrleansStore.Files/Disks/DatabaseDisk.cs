using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Files.Disks;

/// <summary>A disk that is a table in the datacenter's PostgreSQL database, with one row for each frame. Every silo of the datacenter serves it.</summary>
/// <remarks>
/// A copy is written in several transactions, so that no lock is held while frames arrive. A partial copy is harmless: a record names a copy only after its
/// last transaction, and the sweep removes the others.
/// </remarks>
[SuppressMessage("Usage", "CA2213", Justification = "The semaphore has no wait handle, and a writer may release it after the disk is closed.")]
internal sealed partial class DatabaseDisk : IDisk
{
    // These bound the work of one statement: 1 MiB of frames, and the copies of one deletion.
    private const int FramesPerStatement = 16;
    private const int CopiesPerStatement = 16;

    // This silo learns the used space from its own statements. It asks only to learn of the other silos' changes.
    private static readonly TimeSpan MeasureInterval = TimeSpan.FromSeconds(10);

    private readonly BlockTable _table;
    private readonly DatabaseDiskOptions _options;
    private readonly DiskEnvironment _environment;
    private readonly SemaphoreSlim _writeTurn = new(1, 1);
    private (long Timestamp, TimeSpan Busy) _lastWrite;
    private long _measuredTimestamp;
    private volatile bool _isOut;

    private DatabaseDisk(BlockTable table, BlockTable.DiskRow row, DatabaseDiskOptions options, DiskEnvironment environment)
    {
        (_table, Id, _options, _environment, State) = (table, row.Id, options, environment, new DiskState($"in {table.Name}"));
        NoteUsed(row.UsedBytes);
    }

    public DiskId Id { get; }

    public bool IsShared => true;

    public DiskState State { get; }

    /// <summary>Opens the disk in a database.</summary>
    /// <param name="pool">The connections to the datacenter's database, which must outlive the disk.</param>
    /// <param name="isWanted">Whether to create the disk if necessary. If false, it is opened only if it already holds copies.</param>
    /// <param name="options">The limits.</param>
    /// <param name="environment">The store and the dependencies.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>Null if the disk is not wanted and holds no copies.</returns>
    /// <exception cref="StoreException">The database cannot be reached, lacks the tables, or its blocks belong to another store.</exception>
    public static async ValueTask<DatabaseDisk?> OpenAsync(
        PostgresPool pool, bool isWanted, DatabaseDiskOptions options, DiskEnvironment environment, CancellationToken cancellationToken)
    {
        var table = new BlockTable(pool);
        return await IdentifyAsync(table, isWanted, environment, cancellationToken) is { } row ? new DatabaseDisk(table, row, options, environment) : null;
    }

    public async ValueTask MeasureAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_isOut || _environment.Time.GetElapsedTime(Volatile.Read(ref _measuredTimestamp)) >= MeasureInterval)
            {
                NoteUsed((await ReadOwnRowAsync(cancellationToken)).UsedBytes);
            }
        }
        catch (StoreException failure)
        {
            _isOut = true;
            if (State.NoteOutage(failure.Message))
            {
                LogOutage(_environment.Logger, _table.Name, failure.Message);
            }
        }
    }

    public ICopyWriter BeginCopy(CopyName copy, BlockShape block, bool isCached = false)
    {
        block.Require(0, 0);
        State.BeginWrite(block.MaxEncodedBytes);
        return new Writer(this, copy, block);
    }

    public async ValueTask<bool> ReadAsync(CopyName copy, BlockShape block, int firstFrame, ReadOnlyMemory<Frame> frames, CancellationToken cancellationToken)
    {
        block.Require(firstFrame, frames.Length);
        foreach (var frame in frames.Span)
        {
            frame.Length = 0;
        }

        var bytes = (long)frames.Length * FrameFormat.PlainBytes;
        State.CountReading(bytes);
        try
        {
            return await _table.ReadAsync(
                copy,
                firstFrame,
                frames.Length,
                (number, row) => frames.Span[number - firstFrame].Length = BlockTable.CopyFrame(row, frames.Span[number - firstFrame].Buffer),
                cancellationToken);
        }
        finally
        {
            State.CountReading(-bytes);
        }
    }

    public async ValueTask<CopyCondition> VerifyAsync(CopyName copy, BlockShape block, CancellationToken cancellationToken)
    {
        block.Require(0, 0);
        var buffer = ArrayPool<byte>.Shared.Rent(FrameFormat.MaxBytes);
        try
        {
            var intact = 0;
            var exists = await _table.ReadAsync(
                copy,
                0,
                block.FrameCount,
                (number, row) => intact += FrameFormat.IsIntact(buffer.AsSpan(0, BlockTable.CopyFrame(row, buffer)), block, number) ? 1 : 0,
                cancellationToken);
            return intact == block.FrameCount ? CopyCondition.Intact : exists ? CopyCondition.Damaged : CopyCondition.Missing;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    public ValueTask<long> MeasurePlaintextAsync(ListedCopy copy, CancellationToken cancellationToken) =>
        _table.MeasurePlaintextAsync(copy.Name, cancellationToken);

    public async ValueTask DropAsync(IReadOnlyList<ListedCopy> copies, CancellationToken cancellationToken)
    {
        foreach (var batch in copies.Chunk(CopiesPerStatement))
        {
            if (await _table.DeleteAsync(batch, cancellationToken) is { } used)
            {
                NoteUsed(used);
            }
        }
    }

    public async ValueTask<IReadOnlyList<KeyspaceId>> ListKeyspacesAsync(CancellationToken cancellationToken)
    {
        // Every sweep begins here. It must not judge the rows of a database that has become another disk.
        await ReadOwnRowAsync(cancellationToken);
        return await _table.ListKeyspacesAsync(cancellationToken);
    }

    public async ValueTask<IReadOnlyList<byte>> ListShardsAsync(KeyspaceId keyspace, CancellationToken cancellationToken) =>
        await _table.ListShardsAsync(keyspace, cancellationToken);

    public async ValueTask<IReadOnlyList<ListedCopy>> ListAsync(KeyspaceId keyspace, byte shard, CancellationToken cancellationToken) =>
        await _table.ListAsync(keyspace, shard, cancellationToken);

    public ValueTask SetAsideAsync(ListedCopy copy, WallTime? asideSince, CancellationToken cancellationToken) =>
        _table.SetAsideAsync(copy.Name, asideSince, cancellationToken);

    public async ValueTask DropKeyspaceAsync(KeyspaceId keyspace, CancellationToken cancellationToken)
    {
        foreach (var shard in await ListShardsAsync(keyspace, cancellationToken))
        {
            await DropAsync(await ListAsync(keyspace, shard, cancellationToken), cancellationToken);
        }
    }

    public async ValueTask<byte[]> ReadScrubPositionAsync(CancellationToken cancellationToken) => (await ReadOwnRowAsync(cancellationToken)).ScrubPosition;

    public ValueTask WriteScrubPositionAsync(byte[] position, CancellationToken cancellationToken) =>
        _table.WriteScrubPositionAsync(position, cancellationToken);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static async ValueTask<BlockTable.DiskRow?> IdentifyAsync(
        BlockTable table, bool isWanted, DiskEnvironment environment, CancellationToken cancellationToken)
    {
        if (!await table.ExistsAsync(cancellationToken))
        {
            return !isWanted ? null : throw new StoreException(
                ErrorCode.UnsupportedFormat,
                $"{table.Name} has no tables for the blocks of files. Create them with: ostore schema apply --postgres \"…\", or give the silo --blocks.");
        }

        if (isWanted)
        {
            await table.CreateAsync(environment.Store, DiskIdentityFile.NewId(environment.Random), cancellationToken);
        }

        if (await table.ReadDiskAsync(cancellationToken) is not { } row || (!isWanted && row.UsedBytes == 0))
        {
            return null;
        }

        return row.Store == environment.Store.ToString() ? row : throw new StoreException(
            ErrorCode.IdentityMismatch,
            $"{table.Name} holds blocks of store {row.Store}, but this is store {environment.Store}. "
            + "Use another database, or empty the tables orleansstore.block_disk and orleansstore.block_chunk.");
    }

    private async ValueTask<BlockTable.DiskRow> ReadOwnRowAsync(CancellationToken cancellationToken) =>
        await _table.ReadDiskAsync(cancellationToken) is { } row && row.Id == Id ? row : throw Replaced();

    private StoreException Replaced() =>
        new(ErrorCode.Unavailable, $"{_table.Name} no longer holds disk {Id}. Restart the silo to use the database as it is now.", isTransient: true);

    private void NoteUsed(long usedBytes)
    {
        Volatile.Write(ref _measuredTimestamp, _environment.Time.GetTimestamp());
        _isOut = false;
        State.NoteSpace(_options.CapacityBytes, Math.Max(0, _options.CapacityBytes - usedBytes), reserveBytes: 0);
        if (usedBytes > 0)
        {
            State.NoteListing(State.BeginListing(), hasCopies: true);
        }
    }

    /// <summary>Inserts frames when it is their turn. The silo runs one insert at a time, and after each it waits until the shared schedule is free.</summary>
    private async ValueTask InsertAsync(CopyName copy, int firstFrame, ReadOnlyMemory<Frame> frames, CancellationToken cancellationToken)
    {
        var time = _environment.Time;
        await _writeTurn.WaitAsync(cancellationToken);
        try
        {
            if (_lastWrite.Busy - time.GetElapsedTime(_lastWrite.Timestamp) is var rest && rest > TimeSpan.Zero)
            {
                await Task.Delay(rest, time, cancellationToken);
            }

            // The server reports the time before it writes the rows, so it counts from the start of the call.
            var begun = time.GetTimestamp();
            var (used, busy) = await _table.InsertAsync(Id, copy, firstFrame, frames, _options.BytesPerSecond) ?? throw Replaced();
            _lastWrite = (begun, busy);
            NoteUsed(used);
        }
        finally
        {
            _writeTurn.Release();
        }
    }

    [LoggerMessage(9103, LogLevel.Warning, "{Database} accepts no new blocks until it answers again. {Reason}")]
    private static partial void LogOutage(ILogger logger, string database, string reason);

    private sealed class Writer(DatabaseDisk disk, CopyName copy, BlockShape block) : ICopyWriter
    {
        private int _frameCount;
        private bool _isPlaintext;
        private bool _isCommitted;
        private bool _isBroken;
        private bool _isDisposed;

        public ValueTask WriteAsync(ReadOnlyMemory<Frame> frames, CancellationToken cancellationToken) => RunAsync(frames, isLast: false, cancellationToken);

        public ValueTask CommitAsync(ReadOnlyMemory<Frame> frames, CancellationToken cancellationToken) => RunAsync(frames, isLast: true, cancellationToken);

        public async ValueTask DisposeAsync()
        {
            if (_isDisposed)
            {
                return;
            }

            _isDisposed = true;
            try
            {
                // If the first insert failed, the rows may be those of an earlier writer of the same copy.
                if (!_isCommitted && _frameCount > 0)
                {
                    await disk.DropAsync([new ListedCopy(copy)], CancellationToken.None);
                }
            }
            catch (StoreException)
            {
                // The database does not answer. The sweep removes the rows.
            }
            finally
            {
                disk.State.EndWrite(block.MaxEncodedBytes, storedBytes: 0);
                if (_isPlaintext)
                {
                    disk.State.Plaintext!.EndWrite(block);
                }
            }
        }

        private async ValueTask RunAsync(ReadOnlyMemory<Frame> frames, bool isLast, CancellationToken cancellationToken)
        {
            ObjectDisposedException.ThrowIf(_isDisposed || _isBroken || _isCommitted, this);
            block.RequireNext(_frameCount, frames.Length, isLast);
            _isBroken = true;
            _isPlaintext = _isPlaintext || disk.State.Plaintext?.TryBeginWrite(block, frames.Span) == true;
            while (frames[..Math.Min(frames.Length, FramesPerStatement)] is { IsEmpty: false } batch)
            {
                await disk.InsertAsync(copy, _frameCount, batch, cancellationToken);
                _frameCount += batch.Length;
                frames = frames[batch.Length..];
            }

            (_isBroken, _isCommitted) = (false, isLast);
        }
    }
}
