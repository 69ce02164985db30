using OrleansStore.Diagnostics;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Space;

namespace OrleansStore.Storage.Log;

/// <summary>Writes batches to the newest segment, makes them durable, and starts a new segment when that one is full.</summary>
/// <remarks>Only the loop uses this class, except for <see cref="RequestSeal"/>.</remarks>
internal sealed class SegmentWriter(
    LogEnvironment environment,
    SegmentFactory factory,
    RecoveredSegments recovered,
    SegmentIndex index,
    SpaceAccount space,
    FullDiskRetry retry,
    BatchBuffer scratch)
{
    private const int MaxZeroedBatchBytes = 64 << 10;

    private readonly byte[] _zeros = new byte[environment.Options.ZeroAheadBytes];
    private ulong _nextSequence = recovered.NextSequence;
    private long _zeroedTo;
    private volatile bool _isSealRequested;

    public SegmentFile Active { get; private set; } = recovered.Segments[^1];

    /// <summary>The oldest segment that recovery needs. The next batch or segment header records it.</summary>
    public ulong FirstSegment { get; set; } = recovered.FirstSegment;

    /// <summary>The value of <see cref="FirstSegment"/> that is durable. Earlier segments may be deleted.</summary>
    public ulong DurableFirstSegment { get; private set; } = recovered.FirstSegment;

    /// <summary>Whether an empty batch or a new segment follows the last records, so that damage to them cannot look like a torn tail.</summary>
    public bool IsSealed { get; private set; } = recovered.Segments[^1].End == SegmentHeader.SizeBytes;

    public bool IsSealDue => !IsSealed && _isSealRequested;

    private bool HasBatches => Active.End > SegmentHeader.SizeBytes;

    /// <summary>Makes a seal due, unless another batch is written first. Any thread may call this method.</summary>
    public void RequestSeal() => _isSealRequested = true;

    /// <summary>Writes an empty batch, which seals the previous one and records <see cref="FirstSegment"/>.</summary>
    public ValueTask SealAsync()
    {
        scratch.Clear();
        return WriteAsync(scratch, BatchKind.Seal);
    }

    /// <summary>Writes a batch. On completion it is durable and applied to the index.</summary>
    public async ValueTask WriteAsync(BatchBuffer batch, BatchKind kind)
    {
        var size = BatchHeader.OverheadBytes + batch.PayloadBytes;
        if (Active.End + size > environment.Options.SegmentBytes && HasBatches)
        {
            await RollAsync();
        }

        environment.Encryption?.Encrypt(batch, Active.Number);
        var position = Active.End;
        var bytes = batch.Seal(Active.Header, _nextSequence, position, FirstSegment, kind);
        Invariant.Check(bytes.Length == size, $"a batch has {bytes.Length} bytes instead of {size}");

        await WriteWhenSpaceIsFreeAsync(position, bytes);
        await ZeroAheadAsync(position + size, size);
        await Active.File.SyncAsync();

        index.ApplyBatch(Active, batch.Payload.Span, kind);
        _nextSequence++;
        DurableFirstSegment = FirstSegment;
        IsSealed = kind == BatchKind.Seal;
        _isSealRequested = false;
    }

    /// <summary>Starts a new segment. Its header records the end of the previous segment, whose batches are all durable.</summary>
    public async ValueTask RollAsync()
    {
        // Remove the zeros that were written ahead. This truncation does not need to survive a crash.
        try
        {
            await Active.File.SetLengthAsync(Active.End);
        }
        catch (DiskFullException)
        {
            // A copy-on-write file system may need space to free space. Leave the zeros in place.
        }

        var segment = await CreateWhenSpaceIsFreeAsync();
        index.Add(segment);
        Active = segment;
        _zeroedTo = segment.End;
        DurableFirstSegment = FirstSegment;
        IsSealed = true;
    }

    /// <summary>Ends the log with an empty segment, so that recovery never mistakes damage for a torn tail.</summary>
    public ValueTask CloseSegmentAsync() => HasBatches ? RollAsync() : ValueTask.CompletedTask;

    private async ValueTask WriteWhenSpaceIsFreeAsync(long position, ReadOnlyMemory<byte> bytes)
    {
        while (true)
        {
            try
            {
                await space.WriteAsync(Active.File, position, bytes);
                retry.Reset();
                return;
            }
            catch (DiskFullException reason)
            {
                await retry.WaitAsync(bytes.Length, reason, isNewFile: false);
            }
        }
    }

    private async ValueTask<SegmentFile> CreateWhenSpaceIsFreeAsync()
    {
        while (true)
        {
            try
            {
                var segment = await factory.CreateAsync(Active.Number + 1, _nextSequence, FirstSegment, Active.End);
                await space.OnFileCreatedAsync();
                retry.Reset();
                return segment;
            }
            catch (IOException reason) when (reason is DiskFullException || HandleShortage.IsReasonOf(reason))
            {
                await retry.WaitAsync(SegmentHeader.SizeBytes, reason, isNewFile: true);
            }
        }
    }

    /// <summary>Extends the file with zeros, so that the syncs of later batches need not update its length.</summary>
    private async ValueTask ZeroAheadAsync(long end, long batchBytes)
    {
        // After a large batch, the zeros would serve too few others to be worth writing every byte twice.
        if (end <= _zeroedTo || batchBytes > MaxZeroedBatchBytes)
        {
            return;
        }

        // The zeros are synced together with the batch that extends the file anyway, so they need no extra sync.
        var count = (int)Math.Clamp(Math.Min(environment.Options.SegmentBytes - end, space.SpaceFor(SpaceUse.Entries) / 8), 0, _zeros.Length);
        try
        {
            if (count > 0)
            {
                await space.WriteAsync(Active.File, end, _zeros.AsMemory(0, count));
            }
        }
        catch (DiskFullException)
        {
            // Writing zeros ahead is only an optimization for later batches.
            count = 0;
        }

        _zeroedTo = end + count;
    }
}
