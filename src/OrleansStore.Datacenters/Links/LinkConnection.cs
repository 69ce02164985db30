using System.Buffers;
using System.IO.Pipelines;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Work;

namespace OrleansStore.Datacenters.Links;

/// <summary>A connection that has completed its handshake. It sends frames from its queue to the peer and delivers the peer's frames to the session.</summary>
/// <remarks>
/// <code>
///   TrySend → SendQueue → (token bucket, bulk only) → Output → peer
///   session ← FrameReader ← Input ← peer
/// </code>
/// Everything except the queue runs on the links' scheduler. All queued bytes are sent with one flush, up to <see cref="LinkOptions.MaxFlushBytes"/>; then the
/// loop yields, so that a busy bulk connection never keeps the scheduler from sending a heartbeat.
/// </remarks>
internal sealed class LinkConnection
{
    private readonly IPeerConnection _connection;
    private readonly IFrameSink _sink;
    private readonly LinkEnvironment _environment;
    private readonly LinkTraffic _traffic;
    private readonly RateLimiter? _rate;
    private readonly int _maxFlushBytes;
    private bool _isHeartbeatDue;
    private bool _isClosed;

    public LinkConnection(
        LinkClass linkClass, IPeerConnection connection, IFrameSink sink, LinkOptions options, LinkEnvironment environment, LinkTraffic traffic)
    {
        LinkClass = linkClass;
        _connection = connection;
        _sink = sink;
        _environment = environment;
        _traffic = traffic;
        _maxFlushBytes = options.MaxFlushBytes;
        var wake = new TaskPipeScheduler(environment.Scheduler);
        var isBulk = linkClass == LinkClass.Bulk;
        Queue = isBulk ? new SendQueue(options.BulkQueueBytes, 64 << 10, wake) : new SendQueue(options.ControlQueueBytes, 16 << 10, wake, environment.Wakeups);
        _rate = isBulk ? RateLimiter.PerSecond(options.BulkBytesPerSecond, options.BulkBurstBytes) : null;
    }

    public LinkClass LinkClass { get; }

    public SendQueue Queue { get; }

    /// <summary>Bytes of frames handed to the connection.</summary>
    public long SentBytes { get; private set; }

    /// <summary>Bytes of frames received, those of a frame not yet complete included.</summary>
    public long ReceivedBytes { get; private set; }

    /// <summary>Requests a heartbeat, which is sent ahead of all queued frames.</summary>
    public void RequestHeartbeat()
    {
        _isHeartbeatDue = true;
        Queue.Reader.CancelPendingRead();
    }

    /// <summary>Stops the read and write loops. Repeated calls have no effect.</summary>
    public void Close()
    {
        _isClosed = true;
        Queue.Close();
        _connection.Abort();
    }

    /// <summary>Transfers frames until the connection ends, then releases its resources.</summary>
    /// <param name="onEnd">Called once, with the reason, as soon as either direction ended.</param>
    public async Task RunAsync(Action<string> onEnd)
    {
        // The code that starts the session must finish its turn before the first frame is handled.
        await Task.Yield();
        var writing = GuardAsync(WriteAsync, onEnd);
        await GuardAsync(ReadAsync, onEnd);
        await writing;
        await Queue.Reader.CompleteAsync();
        await _connection.DisposeAsync();
    }

    private static async Task GuardAsync(Func<Task<string>> loop, Action<string> onEnd)
    {
        try
        {
            onEnd(await loop());
        }
        catch (CorruptionException exception)
        {
            onEnd(exception.Message);
        }
        catch (Exception exception) when (ConnectionFailure.Is(exception))
        {
            onEnd($"the connection broke: {exception.Message}");
        }
        catch (Exception exception)
        {
            // This is a bug here or in the handler, so the connection must not continue.
            onEnd($"a defect: {exception.Message}");
            throw;
        }
    }

    private async Task<string> ReadAsync()
    {
        var input = _connection.Input;
        var leftover = 0L;
        while (true)
        {
            var read = await input.ReadAsync().Stay();
            var buffer = read.Buffer;
            CountReceived(buffer.Length - leftover);
            try
            {
                ProcessFrames(ref buffer);
            }
            finally
            {
                _sink.OnBatchEnd();
            }

            leftover = buffer.Length;
            input.AdvanceTo(buffer.Start, buffer.End);
            if (read.IsCompleted)
            {
                return leftover == 0 ? "the peer closed the connection" : $"the connection ended in the middle of a frame, after {leftover} bytes";
            }

            // A peer that sends faster than we read would otherwise hold the scheduler for ever.
            await Task.Yield();
        }
    }

    private void ProcessFrames(ref ReadOnlySequence<byte> buffer)
    {
        using var wakeups = WakeupScope.Begin();
        while (FrameFormat.TryReadHeader(buffer, out var header) && buffer.Length >= header.FrameBytes)
        {
            var payload = buffer.Slice(FrameFormat.HeaderBytes, header.PayloadBytes);
            if (payload.IsSingleSegment)
            {
                Deliver(header, payload.FirstSpan);
            }
            else
            {
                var scratch = ArrayPool<byte>.Shared.Rent(header.PayloadBytes);
                payload.CopyTo(scratch);
                Deliver(header, scratch.AsSpan(0, header.PayloadBytes));
                ArrayPool<byte>.Shared.Return(scratch);
            }

            buffer = buffer.Slice(header.FrameBytes);
        }
    }

    private void Deliver(in FrameHeader header, ReadOnlySpan<byte> payload)
    {
        header.Verify(payload);
        _sink.OnFrame(this, header.Type, payload);
    }

    private async Task<string> WriteAsync()
    {
        var output = _connection.Output;
        while (true)
        {
            var read = await Queue.Reader.ReadAsync().Stay();
            if (_isHeartbeatDue)
            {
                _isHeartbeatDue = false;
                WriteHeartbeat(output);
            }

            // A heartbeat written before a batch lands on a frame boundary only if every batch ends with a whole frame. The bulk connection sends no
            // heartbeats, but is rate limited.
            var bytes = _rate is null
                ? FrameFormat.WholeFrames(read.Buffer, _maxFlushBytes)
                : await GrantAsync(_rate, (int)Math.Min(read.Buffer.Length, _maxFlushBytes));
            var batch = read.Buffer.Slice(0, bytes);
            foreach (var segment in batch)
            {
                output.Write(segment.Span);
            }

            Queue.Consume(batch.End, bytes);
            CountSent(bytes);
            _traffic.CountBatch();
            var flushed = await output.FlushAsync().Stay();
            if (flushed.IsCompleted || flushed.IsCanceled || _isClosed)
            {
                return "the peer closed the connection";
            }

            await Task.Yield();
        }
    }

    // The limit counts bytes rather than frames, so it also applies within a frame of several megabytes.
    private async ValueTask<int> GrantAsync(RateLimiter rate, int wanted)
    {
        // A grant covers about 20 ms, so that a slow connection sends steadily and notices its end soon. Less than 16 KiB is not worth a system call.
        var granted = (int)Math.Min(wanted, Math.Max(16 << 10, rate.Rate / 50));
        await Task.Delay(rate.Reserve(granted, _environment.Now), _environment.Time);
        return granted;
    }

    private void WriteHeartbeat(PipeWriter output)
    {
        Span<byte> payload = stackalloc byte[Heartbeat.MaxBytes];
        payload = payload[.._sink.NextHeartbeat().Encode(payload)];
        FrameFormat.Write(output, FrameType.Heartbeat, payload);
        CountSent(FrameFormat.HeaderBytes + payload.Length);
    }

    private void CountSent(long bytes)
    {
        SentBytes += bytes;
        _traffic.CountSent(bytes);
    }

    private void CountReceived(long bytes)
    {
        ReceivedBytes += bytes;
        _traffic.CountReceived(bytes);
    }
}
