using System.Buffers;
using OrleansStore.Service.Work;

namespace OrleansStore.Files.Channels;

/// <summary>Carries many streams over one connection. The side that dialled opens streams, and the other side serves them. Safe for concurrent use.</summary>
/// <remarks>The streams take turns, one message each, so a small request never waits for a whole block.</remarks>
/// <param name="connection">The connection, which the channel owns.</param>
/// <param name="remote">The other side, as the subject of a sentence.</param>
/// <param name="time">The clock.</param>
/// <param name="serve">Takes over a stream that the other side has opened, with its request, and must not block. Null on the side that dialled.</param>
internal sealed class BlockChannel(IBlockConnection connection, string remote, TimeProvider time, Action<BlockStream, byte[]>? serve)
{
    private const int MaxStreams = 8192;
    private const int MaxFlushBytes = 256 << 10;

    // These count calls of Tick instead of seconds, so that a pause of this process is not taken for silence of the other side.
    private const int IdleTicksBeforePing = 3;
    private const int MaxSilentTicks = 10;

    private readonly Lock _gate = new();
    private readonly Dictionary<uint, BlockStream> _streams = [];
    private readonly Queue<BlockStream> _ready = new();
    private readonly Signal _work = new(time);
    private StoreException? _failure;
    private uint _lastStream;
    private int _idleTicks;
    private int _silentTicks;

    public string Remote => remote;

    public bool IsClosed => Volatile.Read(ref _failure) is not null;

    /// <summary>Opens a stream, which the caller disposes of. If the connection has broken, the stream has already failed.</summary>
    public BlockStream Open(byte[] request)
    {
        BlockStream stream;
        lock (_gate)
        {
            stream = new BlockStream(this, unchecked(++_lastStream), _gate, time);
            if (_failure is null)
            {
                _streams[stream.Id] = stream;
                stream.Send(MessageKind.Open, request);
                return stream;
            }
        }

        stream.OnEnded(_failure);
        return stream;
    }

    /// <summary>Transfers messages until the connection ends, and then disposes of it.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        using var registration = stopping.UnsafeRegister(_ => Close("this process is stopping"), null);
        var writing = GuardAsync(WriteAsync);
        try
        {
            await GuardAsync(ReadAsync);
        }
        finally
        {
            await writing;
            await connection.DisposeAsync();
        }
    }

    /// <summary>Keeps an idle connection alive, and closes a silent one. It is called every second.</summary>
    public void Tick()
    {
        if (Interlocked.Increment(ref _idleTicks) >= IdleTicksBeforePing)
        {
            _work.Set();
        }

        if (Interlocked.Increment(ref _silentTicks) > MaxSilentTicks)
        {
            Close($"nothing arrived for {MaxSilentTicks} s");
        }
    }

    /// <summary>Aborts the connection and fails all streams. Only the first reason is kept.</summary>
    public void Close(string reason)
    {
        BlockStream[] streams;
        lock (_gate)
        {
            if (_failure is not null)
            {
                return;
            }

            _failure = new StoreException(ErrorCode.Unavailable, $"{remote} cannot be reached: {reason}.", isTransient: true);
            streams = [.. _streams.Values];
            _streams.Clear();
            _ready.Clear();
        }

        connection.Abort();
        _work.Set();
        Array.ForEach(streams, stream => stream.OnEnded(_failure));
    }

    /// <summary>Gives a stream a turn to send. Only streams call this, under the gate.</summary>
    public void Schedule(BlockStream stream)
    {
        _ready.Enqueue(stream);
        _work.Set();
    }

    private async Task GuardAsync(Func<Task> loop)
    {
        try
        {
            await loop();
        }
        catch (Exception reason) when (reason is InvalidDataException || connection.IsFailure(reason))
        {
            Close(reason.Message.TrimEnd('.'));
        }
        finally
        {
            Close("the connection was closed");
        }
    }

    private async Task ReadAsync()
    {
        while (Volatile.Read(ref _failure) is null)
        {
            // A pipe resumes its caller on its own scheduler, whereas a task resumes it on the current one.
            var read = await connection.Input.ReadAsync().AsTask();
            Volatile.Write(ref _silentTicks, 0);
            var buffer = read.Buffer;
            while (Message.TryRead(ref buffer, out var kind, out var stream, out var payload))
            {
                Deliver(kind, stream, payload);
            }

            connection.Input.AdvanceTo(buffer.Start, buffer.End);
            if (read.IsCompleted || read.IsCanceled)
            {
                return;
            }

            // A busy connection would otherwise keep its thread from the heartbeats of the links.
            await Task.Yield();
        }
    }

    private void Deliver(MessageKind kind, uint id, in ReadOnlySequence<byte> payload)
    {
        var failure = kind == MessageKind.End ? Message.DecodeFailure(payload.ToArray()) : null;
        BlockStream? stream;
        lock (_gate)
        {
            if (kind == MessageKind.Open && _failure is null)
            {
                stream = new BlockStream(this, id, _gate, time);
                if (serve is null || _streams.Count >= MaxStreams || !_streams.TryAdd(id, stream))
                {
                    throw new InvalidDataException($"stream {id} cannot be opened beside {_streams.Count} others");
                }
            }
            else if (kind == MessageKind.Ping || !_streams.TryGetValue(id, out stream))
            {
                // Messages that were under way when this side ended their stream are ignored.
                return;
            }
            else if (kind == MessageKind.End)
            {
                _streams.Remove(id);
            }
            else
            {
                stream.Deliver(kind, payload);
                return;
            }
        }

        if (kind == MessageKind.Open)
        {
            serve!(stream, payload.ToArray());
        }
        else
        {
            stream.OnEnded(failure);
        }
    }

    private async Task WriteAsync()
    {
        while (true)
        {
            var next = _work.Next;
            if (Volatile.Read(ref _failure) is not null)
            {
                return;
            }

            if (!TryWriteBatch())
            {
                await next;
                continue;
            }

            if (await connection.Output.FlushAsync().AsTask() is { IsCompleted: true } or { IsCanceled: true })
            {
                return;
            }

            await Task.Yield();
        }
    }

    private bool TryWriteBatch()
    {
        var bytes = 0;
        while (bytes < MaxFlushBytes && TryDequeue(out var stream, out var message))
        {
            using var frame = message.Frame;
            message.Write(connection.Output, stream);
            bytes += Message.HeaderBytes + message.Payload.Length;
        }

        if (bytes == 0)
        {
            if (Volatile.Read(ref _idleTicks) < IdleTicksBeforePing)
            {
                return false;
            }

            new Message(MessageKind.Ping, default).Write(connection.Output, stream: 0);
        }

        Volatile.Write(ref _idleTicks, 0);
        return true;
    }

    private bool TryDequeue(out uint id, out Message message)
    {
        lock (_gate)
        {
            while (_ready.TryDequeue(out var stream))
            {
                if (stream.TryDequeue(out message))
                {
                    id = stream.Id;
                    if (message.Kind == MessageKind.End)
                    {
                        _streams.Remove(id);
                    }

                    return true;
                }
            }
        }

        (id, message) = (0, default);
        return false;
    }
}
