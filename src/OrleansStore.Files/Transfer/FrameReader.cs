using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;
using OrleansStore.Service.Work;

namespace OrleansStore.Files.Transfer;

/// <summary>Reads a range of a block's frames in order, ahead of its caller, and changes to another copy at any frame. Calls must not overlap.</summary>
/// <param name="context">The transfers of this process.</param>
/// <param name="request">A read with all copies, and the range. The range may be longer than that of one read.</param>
/// <param name="share">The share of the pool for the frames.</param>
/// <param name="reportDamage">Is called once for each copy that is missing or has a bad frame.</param>
internal sealed class FrameReader(TransferContext context, DiskRequest request, PoolShare share, Action<BlockCopy>? reportDamage) : IDisposable
{
    private const int MaxBrokenConnections = 3;

    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(1);

    // The limit if no other copy is left to try.
    private static readonly TimeSpan LastSilenceTimeout = TimeSpan.FromSeconds(10);

    private readonly CopySources _sources = new(context, request.Copies);
    private readonly Queue<Batch> _batches = new();
    private readonly Signal _arrived = new(context.Time);
    private readonly int _end = request.FirstFrame + request.FrameCount;
    private CopySources.Source? _source;
    private int _brokenConnections;
    private int _next = request.FirstFrame;
    private int _requested = request.FirstFrame;

    /// <summary>The most frames that are read ahead. The default is 4 MiB.</summary>
    public int MaxFramesAhead { get; init; } = 4 * DiskRequest.MaxReadFrames;

    /// <summary>Whether the next frame came with the previous one. If not, the caller should release its frames before it reads on.</summary>
    public bool HasFrameAtHand => _batches.TryPeek(out var batch) && batch.IsBegun;

    /// <summary>Returns the next frame without verifying it. The caller disposes of it.</summary>
    /// <exception cref="StoreException">No copy gave the frame, or no memory became free.</exception>
    public async ValueTask<Frame> ReadAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            _source ??= _sources.Choose(_next) ?? await WaitForSourceAsync(cancellationToken);
            if (_batches.Count == 0)
            {
                Request([await context.Pool.RentAsync(share, cancellationToken)]);
            }

            for (var isFull = false; !isFull && _requested < _end && _requested - _next + DiskRequest.MaxReadFrames <= MaxFramesAhead;)
            {
                // Reading ahead in small pieces would cost more than it saves.
                isFull = context.Pool.UsedBytesOf(share) >= context.Pool.CapacityBytesOf(share) / 2 || !Request([]);
            }

            var batch = _batches.Peek();
            if ((batch.IsDone || await WaitAsync(batch, cancellationToken)) && Check(batch))
            {
                var frame = batch.Take();
                if (batch.Remaining == 0)
                {
                    _batches.Dequeue().Dispose();
                }

                _next++;
                return frame;
            }

            FailOver();
        }
    }

    /// <summary>Declares the latest frame damaged. The next call reads it from another copy.</summary>
    public void Reject()
    {
        Report(_source!);
        _source!.BadFrame = --_next;
        FailOver();
    }

    public void Dispose()
    {
        while (_batches.TryDequeue(out var batch))
        {
            batch.Dispose();
        }
    }

    private async ValueTask<CopySources.Source> WaitForSourceAsync(CancellationToken cancellationToken)
    {
        await context.Neighbors.WaitAsync(() => _sources.IsLost(_next) || _sources.Choose(_next) is not null, wantsAll: false, cancellationToken);
        return _sources.Choose(_next) ?? throw _sources.Describe(request.Block.Id, _next);
    }

    private bool Request(List<Frame> frames)
    {
        context.RentAhead(frames, Math.Min(DiskRequest.MaxReadFrames, _end - _requested), share, held: _requested - _next);
        if (frames.Count == 0)
        {
            return false;
        }

        var batch = new Batch([.. frames], _arrived);
        _batches.Enqueue(batch);
        batch.Start(context.Directory.Find(_source!.Copy.Disk), request with { Copies = [_source.Copy], FirstFrame = _requested });
        _requested += frames.Count;
        return true;
    }

    /// <returns>False if the copy was silent.</returns>
    private async ValueTask<bool> WaitAsync(Batch batch, CancellationToken cancellationToken)
    {
        var (source, filled, since) = (_source!, batch.CountFilled(), context.Time.GetTimestamp());
        for (var next = _arrived.Next; !batch.IsDone; next = _arrived.Next)
        {
            if (batch.CountFilled() is var now && now > filled)
            {
                (filled, since) = (now, context.Time.GetTimestamp());
            }

            var silence = context.Time.GetElapsedTime(since);
            if (silence >= SilenceTimeout)
            {
                // The other copies may be on disks that this process has not connected to yet.
                context.Neighbors.Activate();
                if (silence >= LastSilenceTimeout || _sources.HasAlternative(source, _next))
                {
                    source.Failure = silence >= LastSilenceTimeout ? $"Its disk was silent for {silence.TotalSeconds:0} s." : null;
                    source.WasSilent = true;
                    context.Pace.NoteSilent(source.Copy.Disk);
                    return false;
                }
            }

            await _arrived.WaitAsync(next, SilenceTimeout / 4, cancellationToken);
        }

        return true;
    }

    private bool Check(Batch batch)
    {
        if (batch.Failure is { } failure)
        {
            // A copy whose connection broke can be used again when the connection is back.
            var isCutOff = context.Directory.Find(_source!.Copy.Disk) is null && ++_brokenConnections <= MaxBrokenConnections;
            _source.Failure = isCutOff ? null : failure;
        }
        else if (!batch.IsFound)
        {
            Report(_source!);
            _source!.IsMissing = true;
        }

        return batch.IsFound;
    }

    private void Report(CopySources.Source source)
    {
        if (source.BadFrame is null)
        {
            reportDamage?.Invoke(source.Copy);
        }
    }

    private void FailOver()
    {
        context.Metrics.Failovers.Add(1);
        Dispose();
        (_source, _requested) = (null, _next);
    }

    /// <summary>One read from a disk. Its frames are released when both the read has ended and the batch is disposed of.</summary>
    private sealed class Batch(Frame[] frames, Signal arrived) : IDisposable
    {
        private readonly CancellationTokenSource _abandoned = new();
        private volatile bool _isDone;
        private int _owners = 2;
        private int _taken;

        public bool IsDone => _isDone;

        public bool IsFound { get; private set; }

        public string? Failure { get; private set; }

        public bool IsBegun => _taken > 0;

        public int Remaining => frames.Length - _taken;

        public int CountFilled() => frames.Count(static frame => frame.Length > 0);

        public Frame Take() => frames[_taken++];

        public void Start(DiskRoute? route, DiskRequest read) => _ = ReadAsync(route, read);

        public void Dispose()
        {
            _abandoned.Cancel();
            Release();
        }

        // This task never faults. The reader finds a failure in the batch.
        private async Task ReadAsync(DiskRoute? route, DiskRequest read)
        {
            try
            {
                Failure = route is null ? "Its disk cannot be reached." : null;
                IsFound = route is not null && await route.ReadAsync(read, frames, _abandoned.Token);
            }
            catch (Exception reason)
            {
                Failure = reason.Message;
            }

            _isDone = true;
            arrived.Set();
            Release();
        }

        private void Release()
        {
            if (Interlocked.Decrement(ref _owners) == 0)
            {
                Array.ForEach(frames[_taken..], static frame => frame.Dispose());
            }
        }
    }
}
