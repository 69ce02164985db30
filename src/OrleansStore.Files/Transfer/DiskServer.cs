using System.Runtime.InteropServices;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Channels;

namespace OrleansStore.Files.Transfer;

/// <summary>Serves the streams that one neighbor opens. A request for a disk of another process is passed on.</summary>
/// <param name="context">The transfers of this process.</param>
/// <param name="control">Carries out orders.</param>
/// <param name="isSilo">Whether the neighbor is a silo that shares the database of this one.</param>
internal sealed class DiskServer(TransferContext context, DiskControl control, bool isSilo)
{
    // It is shorter than the timeout of the process that asks.
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(1.5);

    /// <summary>Takes over a stream.</summary>
    public void Serve(BlockStream stream, byte[] bytes)
    {
        try
        {
            var request = DiskRequest.Decode(bytes);
            if (request is { Kind: DiskRequestKind.Write, FrameCount: > 0 })
            {
                OfferEagerFrames(stream, request.FrameCount);
            }

            context.Tasks.Run("block-request", () => RunAsync(stream, request));
        }
        catch (StoreException refusal)
        {
            stream.End(refusal);
            stream.Dispose();
        }
    }

    // The frames may be the next messages of the channel, so this cannot wait for memory. A stream that has ended discards them.
    private void OfferEagerFrames(BlockStream stream, int count)
    {
        List<Frame> frames = [];
        context.RentBriefly(frames, count);
        if (frames.Count < count)
        {
            frames.Release();
            throw new StoreException(ErrorCode.Throttled, $"{context.Environment.Local.Name} has no memory to spare for a whole block.", isTransient: true);
        }

        stream.Offer(CollectionsMarshal.AsSpan(frames));
        frames.Release();
    }

    private async Task RunAsync(BlockStream stream, DiskRequest request)
    {
        using (stream)
        {
            try
            {
                // The stream also ends when this process stops, because that closes its channel.
                await ServeAsync(stream, request, stream.Ended);
                stream.End(failure: null);
            }
            catch (StoreException failure)
            {
                stream.End(failure);
            }
            catch (OperationCanceledException) when (stream.Ended.IsCancellationRequested)
            {
                // The neighbor no longer waits for an answer.
            }
        }
    }

    private async Task ServeAsync(BlockStream stream, DiskRequest request, CancellationToken cancellationToken)
    {
        switch (request.Kind)
        {
            case DiskRequestKind.Reports:
                await ReportAsync(stream, cancellationToken);
                break;
            case DiskRequestKind.Write:
                await new PipelineHop(context, stream, request).RunAsync(cancellationToken);
                break;
            case DiskRequestKind.Read:
                await ReadAsync(stream, request, cancellationToken);
                break;
            case DiskRequestKind.Status or DiskRequestKind.SiloReports:
                await AnswerAsync(stream, request.Kind, cancellationToken);
                break;
            default:
                if (await control.ExecuteAsync(request, cancellationToken) is { } result)
                {
                    stream.Send(MessageKind.Result, result);
                }

                break;
        }
    }

    private async Task AnswerAsync(BlockStream stream, DiskRequestKind kind, CancellationToken cancellationToken)
    {
        // The question crosses one link at most. A silo that it reaches from the holder of the links has no links, so it ends there.
        var onward = context.Neighbors.ListChannels(toSilos: !isSilo);
        await control.AskAsync(kind, onward, StatusTimeout, answer => stream.Send(MessageKind.Result, answer), cancellationToken);
    }

    private async Task ReportAsync(BlockStream stream, CancellationToken cancellationToken)
    {
        byte[] sent = [];
        while (true)
        {
            var next = context.Directory.Changed.Next;
            var reports = ReportJson.Encode(context.Directory.ListFor(isSilo));
            var isDue = !reports.AsSpan().SequenceEqual(sent);
            if (isDue && !stream.HasBacklog)
            {
                stream.Send(MessageKind.Result, sent = reports);
                isDue = false;
            }

            await context.Directory.Changed.WaitAsync(next, isDue ? TimeSpan.FromMilliseconds(100) : null, cancellationToken);
        }
    }

    private async Task ReadAsync(BlockStream stream, DiskRequest request, CancellationToken cancellationToken)
    {
        var route = await control.FindAsync(request.Disk, cancellationToken);
        List<Frame> frames = [];
        try
        {
            for (var done = 0; done < request.FrameCount; frames.Release())
            {
                frames.Add(await context.Pool.RentAsync(PoolShare.Hop, cancellationToken));
                context.RentAhead(frames, request.FrameCount - done, PoolShare.Hop, held: 0);
                if (!await route.ReadAsync(request with { FirstFrame = request.FirstFrame + done }, [.. frames], cancellationToken))
                {
                    return;
                }

                context.Metrics.Served.Add(frames.Sum(static frame => frame.Length));
                frames.ForEach(stream.Send);
                done += frames.Count;
            }
        }
        finally
        {
            frames.Release();
        }
    }
}
