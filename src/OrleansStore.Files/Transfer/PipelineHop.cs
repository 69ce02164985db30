using System.Runtime.InteropServices;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Channels;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;

namespace OrleansStore.Files.Transfer;

/// <summary>Serves one write: verifies each frame, passes it on to the rest of the chain, and stores the copies whose disks are in this process.</summary>
/// <remarks>The local disks and the successor do not wait for each other, and the failure of one does not end the others.</remarks>
internal sealed class PipelineHop(TransferContext context, BlockStream upstream, DiskRequest request)
{
    // The longest wait for memory while the successor holds some of it.
    private static readonly TimeSpan MemoryTimeout = TimeSpan.FromSeconds(1);

    private readonly BlockShape _block = request.Block;
    private readonly List<(BlockCopy Copy, ICopyWriter Writer)> _writers = [];
    private readonly List<Frame> _batch = [];
    private readonly List<Frame> _empty = [];
    private ChainWriter? _successor;
    private int _received;
    private int _offered = 1 + request.FrameCount;

    /// <summary>Returns when all copies were reported upstream.</summary>
    /// <exception cref="StoreException">The block did not arrive whole.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var forwarding = Task.CompletedTask;
        try
        {
            context.Pool.ThrowIfExhausted(PoolShare.Hop);
            var first = await context.Pool.RentAsync(PoolShare.Hop, cancellationToken);
            first.CopyFrom(request.Rest.Span);
            Accept(first);
            BeginCopies();
            forwarding = _successor?.RunAsync() ?? forwarding;
            using var registration = cancellationToken.UnsafeRegister(_ => _successor?.Drop("is no longer needed"), null);
            while (_received < _block.FrameCount)
            {
                OfferAhead();
                await WriteAsync(isLast: false, cancellationToken);
                await ReceiveAsync(cancellationToken);
            }

            await WriteAsync(isLast: true, cancellationToken);
            await forwarding;
        }
        finally
        {
            _batch.Release();
            _successor?.Drop("did not get the whole block");
            foreach (var (_, writer) in _writers)
            {
                await writer.DisposeAsync();
            }

            await forwarding;
        }
    }

    private void BeginCopies()
    {
        List<BlockCopy> onward = [];
        DiskRoute? next = null;
        foreach (var copy in request.Copies)
        {
            var route = context.Directory.Find(copy.Disk);
            if (route?.Local is { } disk)
            {
                Begin(disk, copy);
            }
            else if ((next ??= route) is not null)
            {
                onward.Add(copy);
            }
            else
            {
                Report(copy, new StoreException(ErrorCode.Unavailable, $"{context.Environment.Local.Name} cannot reach disk {copy.Disk}.", isTransient: true));
            }
        }

        if (next is { Channel: { } channel })
        {
            _successor = new ChainWriter(channel, request with { Copies = [.. onward] }, Report);

            // A silo that only passes the block on leaves the decision to the sender, which may have no other way to the disk.
            if (_writers.Count > 0)
            {
                _successor.MakeOptional();
            }
        }
    }

    private void Begin(IDisk disk, BlockCopy copy)
    {
        try
        {
            _writers.Add((copy, disk.BeginCopy(new CopyName(request.Home, copy.Id), _block)));
        }
        catch (StoreException refusal)
        {
            Report(copy, refusal);
        }
    }

    private void Accept(Frame frame)
    {
        _batch.Add(frame);
        if (!FrameFormat.IsIntact(frame.Bytes.Span, _block, _received++))
        {
            throw new StoreException(ErrorCode.Unavailable, $"A block was damaged on its way to {context.Environment.Local.Name}.", isTransient: true);
        }

        context.Metrics.Received.Add(frame.Length);
        _successor?.Send(frame);
    }

    private void OfferAhead()
    {
        context.RentAhead(_empty, _block.FrameCount - _offered, PoolShare.Hop, held: _offered - _received);
        if (_successor is null)
        {
            // Otherwise two silos could fill their spare frames with blocks for each other, and then give each other almost no credit.
            context.RentBriefly(_empty, _block.FrameCount - _offered);
        }

        upstream.Offer(CollectionsMarshal.AsSpan(_empty));
        _offered += _empty.Count;
        _empty.Release();
    }

    /// <summary>Fills the batch with at least one frame.</summary>
    private async ValueTask ReceiveAsync(CancellationToken cancellationToken)
    {
        if (_writers.Count == 0 && _successor is null)
        {
            throw new StoreException(ErrorCode.Unavailable, "No disk takes the block.", isTransient: true);
        }

        if (_offered == _received)
        {
            var frame = await context.Pool.TryRentAsync(PoolShare.Hop, MemoryTimeout, cancellationToken);
            if (frame is null && _writers.Count > 0 && _successor is { HasBacklog: true })
            {
                _successor.Drop("was too slow");
            }

            _empty.Add(frame ?? await context.Pool.RentAsync(PoolShare.Hop, cancellationToken));
            OfferAhead();
        }

        while (true)
        {
            var next = upstream.Changed.Next;
            while (upstream.TryTakeFrame() is { } frame)
            {
                Accept(frame);
            }

            if (_batch.Count > 0)
            {
                return;
            }

            await upstream.Changed.WaitAsync(next, timeout: null, cancellationToken);
        }
    }

    private async ValueTask WriteAsync(bool isLast, CancellationToken cancellationToken)
    {
        Frame[] frames = [.. _batch];
        foreach (var each in _writers.ToArray())
        {
            try
            {
                await (isLast ? each.Writer.CommitAsync(frames, cancellationToken) : each.Writer.WriteAsync(frames, cancellationToken));
                if (isLast)
                {
                    Report(each.Copy, null);
                }
            }
            catch (StoreException failure)
            {
                Report(each.Copy, failure);
                _writers.Remove(each);
                await each.Writer.DisposeAsync();
            }
        }

        _batch.Release();
    }

    private void Report(BlockCopy copy, StoreException? failure) => upstream.Send(MessageKind.Result, ChainWriter.EncodeResult(copy, failure));
}
