using System.Buffers;
using System.IO.Pipelines;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Links;

/// <summary>
/// A byte stream to another datacenter or silo, carried by grain calls. Each flush is sent as a batch, and several batches can be in flight.
/// </summary>
/// <remarks>
/// <code>
///   links → Output → PumpAsync → gateway of the other cluster        (as far as the SendWindow allows)
///   links ← Input  ← ReceiveAsync ← own gateway grain                (answered when there is room)
/// </code>
/// <para>Back-pressure: a batch is acknowledged once it has been written to the input pipe in order and the pipe has capacity. While the
/// send window is full the pump waits, and once the output pipe reaches its threshold the writer waits. On a busy stream, one acknowledgement covers
/// several small batches (<see cref="AcknowledgementSchedule"/>). So the memory is bounded, whatever the speed of the reader.</para>
/// <para>No turn of a bucket waits for any of this: payloads are queued by the links, and dropped when that queue is full.</para>
/// </remarks>
internal sealed class GatewayStream : IPeerConnection
{
    /// <summary>The most bytes of a batch.</summary>
    public const int MaxBatchBytes = 64 << 10;

    /// <summary>The limit for full batches that arrive out of order. They are acknowledged immediately, so the sender's window does not bound them.</summary>
    public const int MaxEarly = 4 * SendWindow.MaxSize;

    // A stream of blocks exists only for large transfers, so it begins with 2 MiB in flight.
    private const int InitialBlocksWindow = 32;

    private static readonly PipeOptions Bounded = new(
        pauseWriterThreshold: 512 << 10, resumeWriterThreshold: 256 << 10, minimumSegmentSize: 16 << 10, useSynchronizationContext: false);

    private static readonly PipeOptions Wide = new(
        pauseWriterThreshold: 2 << 20, resumeWriterThreshold: 1 << 20, minimumSegmentSize: MaxBatchBytes, useSynchronizationContext: false);

    private readonly Pipe _input;
    private readonly Pipe _output;
    private readonly SendWindow _window;

    // Null for a stream of blocks. It has no heartbeats that would reveal a lost one-way call, so every batch is acknowledged.
    private readonly AcknowledgementSchedule? _acknowledgements;
    private readonly SemaphoreSlim _receiving = new(1);
    private readonly Dictionary<long, StreamBatch> _early = [];

    // It has no timer, so it holds no resources. It is not disposed of, because late callers may still read its token.
    private readonly CancellationTokenSource _broken = new();
    private readonly string _local;
    private readonly IStreamCarrier _gateway;
    private readonly GatewayStreams _streams;
    private Task _pump = Task.CompletedTask;
    private long _nextReceived;
    private long _earlyBytes;
    private int _isBroken;
    private volatile bool _isEnded;

    /// <summary>Creates a stream that sends nothing until <see cref="OpenAsync"/> is called.</summary>
    /// <param name="id">Its id.</param>
    /// <param name="local">The name of this end.</param>
    /// <param name="gateway">Calls the other end.</param>
    /// <param name="streams">The registry from which the stream is removed when it ends.</param>
    /// <param name="isForBlocks">Whether the stream carries the blocks of files.</param>
    public GatewayStream(StreamId id, string local, IStreamCarrier gateway, GatewayStreams streams, bool isForBlocks = false)
    {
        var (pipes, window) = isForBlocks ? (Wide, InitialBlocksWindow) : (Bounded, SendWindow.MinSize);
        (_input, _output, _window) = (new Pipe(pipes), new Pipe(pipes), new SendWindow(window));
        _acknowledgements = isForBlocks ? null : new AcknowledgementSchedule(streams.Time);
        Id = id;
        _local = local;
        _gateway = gateway;
        _streams = streams;
    }

    public StreamId Id { get; }

    public PipeReader Input => _input.Reader;

    public PipeWriter Output => _output.Writer;

    public string Remote => _gateway.Remote;

    public ValueTask OpenAsync(CancellationToken cancellationToken)
    {
        // Run outside the links' scheduler, so that copying batches cannot delay a heartbeat.
        _pump = Task.Factory.StartNew(PumpAsync, CancellationToken.None, TaskCreationOptions.DenyChildAttach, TaskScheduler.Default).Unwrap();
        return ValueTask.CompletedTask;
    }

    // A peer cannot impersonate another datacenter, because responses go to the gateway that presents the certificate for the name in the hello. See
    // infra/docs/design/orleans-engine.md for the argument.
    public string? FindNameMismatch(string datacenter) =>
        datacenter == Remote ? null : $"the stream belongs to {Remote}, but the peer identifies itself as {datacenter}";

    public async ValueTask EndAsync()
    {
        _isEnded = true;
        await _output.Writer.CompleteAsync();
        await _pump;
    }

    public void Abort()
    {
        if (Break("the connection was closed"))
        {
            _gateway.Abort(Id, _local);
        }
    }

    /// <summary>Breaks the stream because the other side aborted it.</summary>
    public void BreakFromOutside() => Break("the peer aborted the connection");

    /// <summary>Receives a batch.</summary>
    /// <returns>True once there is capacity for more, or false if the stream has ended.</returns>
    public async ValueTask<bool> ReceiveAsync(StreamBatch batch)
    {
        // The pipe allows one writer at a time. Every batch that waits here counts against its sender's limit.
        await _receiving.WaitAsync();
        try
        {
            if (_isBroken != 0 || batch.Sequence < _nextReceived || _early.Count >= MaxEarly * AcknowledgementSchedule.MaxBatches
                || _earlyBytes >= (long)MaxEarly * MaxBatchBytes || !_early.TryAdd(batch.Sequence, batch))
            {
                Break("the peer sent an invalid batch");
                return false;
            }

            _earlyBytes += batch.Bytes.Length;
            return await DeliverAsync();
        }
        catch (OperationCanceledException)
        {
            // The stream broke while the batch was waiting for capacity.
            return false;
        }
        finally
        {
            _receiving.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (!_isEnded)
        {
            Abort();
        }

        await _input.Reader.CompleteAsync();
        await _output.Writer.CompleteAsync();
        await _pump;
        _streams.Remove(this);
    }

    private async ValueTask<bool> DeliverAsync()
    {
        while (_early.Remove(_nextReceived, out var next))
        {
            _nextReceived++;
            _earlyBytes -= next.Bytes.Length;
            _input.Writer.Write(next.Bytes);
            if (next.IsLast)
            {
                await _input.Writer.CompleteAsync();
                return true;
            }
        }

        var flushed = await _input.Writer.FlushAsync(_broken.Token);
        return !flushed.IsCompleted;
    }

    private async Task PumpAsync()
    {
        try
        {
            for (long sequence = 0; ; sequence++)
            {
                await _window.WaitAsync(_broken.Token);
                var read = await _output.Reader.ReadAsync(_broken.Token);
                var isAll = read.Buffer.Length <= MaxBatchBytes;
                var taken = isAll ? read.Buffer : read.Buffer.Slice(0, MaxBatchBytes);
                var batch = new StreamBatch(Id, _local, sequence, taken.ToArray(), IsLast: read.IsCompleted && isAll);
                _output.Reader.AdvanceTo(taken.End);
                var sending = SendAsync(batch);
                if (batch.IsLast)
                {
                    // Wait no longer than the stream exists: a call to a datacenter that is gone ends only at the response timeout.
                    await sending.WaitAsync(_broken.Token);
                    return;
                }
            }
        }
        catch (Exception reason) when (reason is OperationCanceledException or ObjectDisposedException)
        {
            // The stream broke, and its reader has the exception.
        }
        finally
        {
            await _output.Reader.CompleteAsync(new IOException("the connection is closed"));
        }
    }

    // This task never faults. A failure breaks the stream instead.
    private async Task SendAsync(StreamBatch batch)
    {
        try
        {
            if (!batch.IsLast && _acknowledgements?.IsDue(batch.Bytes.Length) == false && _gateway.TryPost(batch))
            {
                return;
            }

            _window.Take();
            var sentAt = _streams.Time.GetTimestamp();
            if (await _gateway.SendAsync(batch))
            {
                _window.Release(_streams.Time.GetElapsedTime(sentAt));
            }
            else
            {
                Break($"{Remote} does not know the connection any more");
            }
        }
        catch (Exception reason) when (RemoteGateway.IsFailure(reason))
        {
            Break(reason.Message);
        }
    }

    private bool Break(string reason)
    {
        if (Interlocked.Exchange(ref _isBroken, 1) != 0)
        {
            return false;
        }

        _ = BreakAsync(new IOException(reason));
        return true;
    }

    private async Task BreakAsync(IOException reason)
    {
        // The input pipe allows one writer at a time. Canceling the token releases a writer that is waiting for capacity.
        await _broken.CancelAsync();
        await _receiving.WaitAsync();
        await _input.Writer.CompleteAsync(reason);
        _receiving.Release();
        _streams.Remove(this);
    }
}
