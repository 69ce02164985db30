using System.Buffers;
using System.IO.Pipelines;
using OrleansStore.Datacenters.Links;
using OrleansStore.Service.Peers;

namespace OrleansStore.Embedded.Testing;

/// <summary>One direction of a connection: a pipe at the sender, segments in flight, and a pipe at the receiver.</summary>
/// <remarks>As in TCP, segments arrive in order, and the sender continues without waiting for them until its window is full.</remarks>
internal sealed class MemoryWire
{
    private const int BufferBytes = 64 << 10;

    private readonly MemoryPeerNetwork _network;
    private readonly (DatacenterId From, DatacenterId To, LinkClass LinkClass) _line;
    private readonly Pipe _sending;
    private readonly Pipe _receiving;
    private readonly Queue<(TimeSpan Arrival, byte[] Bytes, bool IsLast)> _inFlight = new();
    private TaskCompletionSource? _windowOpened;
    private TimeSpan _busyUntil;
    private long _bytesInFlight;
    private bool _isReceiverFull;
    private bool _isAborted;
    private bool _isClosed;

    public MemoryWire(MemoryPeerNetwork network, DatacenterId from, DatacenterId to, LinkClass linkClass, VirtualProcess sender, VirtualProcess receiver)
    {
        _network = network;
        _line = (from, to, linkClass);
        var outside = new TaskPipeScheduler(network.World.Outside.Scheduler);
        _sending = new Pipe(Options(outside, new TaskPipeScheduler(sender.Scheduler)));
        _receiving = new Pipe(Options(new TaskPipeScheduler(receiver.Scheduler), outside));
        network.Add(this);
        _ = network.World.Outside.Start(SendAsync);
    }

    public PipeReader Reader => _receiving.Reader;

    public PipeWriter Writer => _sending.Writer;

    private VirtualWorld World => _network.World;

    public bool Touches(DatacenterId datacenter) => _line.From == datacenter || _line.To == datacenter;

    /// <summary>The line may be alive again.</summary>
    public void Wake() => World.After(TimeSpan.Zero, Deliver);

    /// <summary>The sender gives the connection up: the receiver gets a reset, when the line carries it.</summary>
    public void AbortWriting()
    {
        if (!_isAborted)
        {
            _isAborted = true;
            _sending.Writer.CancelPendingFlush();
            StopSending();
            Transmit([], isLast: true);
        }
    }

    /// <summary>The receiver gives the connection up: its own reads end at once.</summary>
    public void AbortReading() => Close(new IOException("the connection was aborted"));

    private static PipeOptions Options(PipeScheduler reader, PipeScheduler writer) =>
        new(MemoryPool<byte>.Shared, reader, writer, BufferBytes, BufferBytes / 2, useSynchronizationContext: false);

    private async Task SendAsync()
    {
        for (var isLast = false; !isLast;)
        {
            var read = await _sending.Reader.ReadAsync().Stay();
            if (_isAborted || _isClosed)
            {
                break;
            }

            isLast = read.IsCompleted;
            Transmit(read.Buffer.ToArray(), isLast);
            if (_bytesInFlight >= _network.WindowBytes)
            {
                _windowOpened = new TaskCompletionSource();
                await _windowOpened.Task;
            }

            _sending.Reader.AdvanceTo(read.Buffer.End);
        }

        await _sending.Reader.CompleteAsync();
    }

    private void Transmit(byte[] bytes, bool isLast)
    {
        _busyUntil = (_busyUntil > World.Time ? _busyUntil : World.Time) + _network.SendingTime(_line.From, _line.To, _line.LinkClass, bytes.Length);
        var arrival = _busyUntil + _network.Latency;
        _inFlight.Enqueue((arrival, bytes, isLast));
        _bytesInFlight += bytes.Length;
        World.After(arrival - World.Time, Deliver);
    }

    private void Deliver()
    {
        while (!_isClosed && (!_isReceiverFull || _isAborted) && !_network.IsDead(_line.From, _line.To, _line.LinkClass)
            && _inFlight.TryPeek(out var segment) && segment.Arrival <= World.Time)
        {
            _inFlight.Dequeue();
            if (_isAborted)
            {
                Close(new IOException("the peer reset the connection"));
                return;
            }

            Receive(segment.Bytes);
            if (segment.IsLast)
            {
                Close(error: null);
            }
        }
    }

    private void Receive(byte[] bytes)
    {
        // The contents are not observed, because keys and tokens do not follow from the seed.
        World.Observe((ulong)bytes.Length);
        _network.DeliveredBytes += bytes.Length;
        _bytesInFlight -= bytes.Length;
        if (_bytesInFlight < _network.WindowBytes)
        {
            _windowOpened?.TrySetResult();
        }

        _receiving.Writer.Write(bytes);
        if (_receiving.Writer.FlushAsync().AsTask() is { IsCompleted: false } flushing)
        {
            _isReceiverFull = true;
            _ = World.Outside.Start(async () =>
            {
                await flushing;
                _isReceiverFull = false;
                Deliver();
            });
        }
    }

    private void Close(Exception? error)
    {
        _isClosed = true;
        _receiving.Writer.Complete(error);
        _network.Remove(this);
        StopSending();
    }

    private void StopSending()
    {
        _inFlight.Clear();
        _busyUntil = TimeSpan.Zero;
        _sending.Reader.CancelPendingRead();
        _windowOpened?.TrySetResult();
    }
}
