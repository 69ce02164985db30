using OrleansStore.Files.Blocks;
using OrleansStore.Files.Disks;
using OrleansStore.Service.Work;

namespace OrleansStore.Files.Transfer;

/// <summary>Makes new copies on the disks of this process, for repairs and moves. Safe for concurrent use.</summary>
/// <remarks>Few fetches run at once. They keep to the copy rate, and rest for half of the time while this process also moves bytes for callers.</remarks>
internal sealed class CopyFetcher(TransferContext context)
{
    private const int MaxFetches = 4;

    private static readonly TimeSpan MaxRest = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Signal _ended = new(context.Time);
    private readonly RateLimiter? _rate = context.Environment.CopyBytesPerSecond is { } rate ? RateLimiter.PerSecond(rate, burst: 0) : null;
    private int _running;

    private long CallerBytes => context.Metrics.Written.Value + context.Metrics.Read.Value + context.Metrics.Received.Value;

    /// <summary>Stores the first copy of a request from the frames of the others. Each frame comes from a copy in which it is intact.</summary>
    public async ValueTask FetchAsync(IDisk disk, DiskRequest request, CancellationToken cancellationToken)
    {
        for (var next = _ended.Next; !TryBegin(); next = _ended.Next)
        {
            await _ended.WaitAsync(next, timeout: null, cancellationToken);
        }

        try
        {
            await using var writer = disk.BeginCopy(request.Name, request.Block);
            for (var first = 0; first < request.Block.FrameCount;)
            {
                first = await CopyAsync(writer, request, first, cancellationToken);
            }

            await writer.CommitAsync(default, cancellationToken);
        }
        finally
        {
            Interlocked.Decrement(ref _running);
            _ended.Set();
        }
    }

    private static DiskRequest ReadOf(DiskRequest fetch, int first, int count) =>
        fetch with { Kind = DiskRequestKind.Read, Copies = fetch.Copies[1..], FirstFrame = first, FrameCount = count };

    private bool TryBegin()
    {
        lock (_gate)
        {
            return Volatile.Read(ref _running) < MaxFetches && Interlocked.Increment(ref _running) > 0;
        }
    }

    /// <summary>Copies frames up to the end of the block, or up to and including one that is stored as it is.</summary>
    /// <returns>The number of the next frame.</returns>
    private async ValueTask<int> CopyAsync(ICopyWriter writer, DiskRequest request, int number, CancellationToken cancellationToken)
    {
        var block = request.Block;
        List<Frame> frames = [];
        try
        {
            using var reader = new FrameReader(context, ReadOf(request, number, block.FrameCount - number), PoolShare.Hop, reportDamage: null)
            {
                MaxFramesAhead = 2 * DiskRequest.MaxReadFrames,
            };
            while (number < block.FrameCount)
            {
                var (began, callerBytes) = (context.Time.GetTimestamp(), CallerBytes);
                do
                {
                    frames.Add(await ReadIntactAsync(reader, block, number, cancellationToken));
                }
                while (++number < block.FrameCount && reader.HasFrameAtHand);

                await writer.WriteAsync(frames.ToArray(), cancellationToken);
                var bytes = frames.Sum(static frame => frame.Length);
                frames.Release();
                await RestAsync(bytes, CallerBytes > callerBytes ? context.Time.GetElapsedTime(began) : TimeSpan.Zero, cancellationToken);
            }

            return number;
        }
        catch (StoreException lost) when (lost.Code == ErrorCode.FileDamaged && request.Kind == DiskRequestKind.FetchAsIs)
        {
            await writer.WriteAsync(frames.ToArray(), cancellationToken);
            frames.Release();
            using var reader = new FrameReader(context, ReadOf(request, number, 1), PoolShare.Hop, reportDamage: null);
            frames.Add(await reader.ReadAsync(cancellationToken));
            await writer.WriteAsync(frames.ToArray(), cancellationToken);
            return number + 1;
        }
        finally
        {
            frames.Release();
        }
    }

    private static async ValueTask<Frame> ReadIntactAsync(FrameReader reader, BlockShape block, int number, CancellationToken cancellationToken)
    {
        while (true)
        {
            var frame = await reader.ReadAsync(cancellationToken);
            if (FrameFormat.IsIntact(frame.Bytes.Span, block, number))
            {
                return frame;
            }

            frame.Dispose();
            reader.Reject();
        }
    }

    private async ValueTask RestAsync(int bytes, TimeSpan forCallers, CancellationToken cancellationToken)
    {
        context.Metrics.Repaired.Add(bytes);
        var rest = forCallers < MaxRest ? forCallers : MaxRest;
        var forRate = _rate?.Reserve(bytes, new MonotonicTime(context.Time.GetElapsedTime(0).Ticks)) ?? TimeSpan.Zero;
        await Task.Delay(forRate > rest ? forRate : rest, context.Time, cancellationToken);
    }
}
