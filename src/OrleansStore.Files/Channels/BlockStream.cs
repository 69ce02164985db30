using System.Buffers;
using System.Buffers.Binary;
using OrleansStore.Files.Blocks;
using OrleansStore.Service.Work;

namespace OrleansStore.Files.Channels;

/// <summary>One request on a <see cref="BlockChannel"/>, with its frames and results. No method waits. Safe for concurrent use.</summary>
/// <remarks>
/// A frame is accepted only if the receiver has offered a buffer for it. So the channel can always deliver what arrives, and a slow stream never holds up
/// another.
/// </remarks>
internal sealed class BlockStream(BlockChannel channel, uint id, Lock gate, TimeProvider time) : IDisposable
{
    private const int MaxResults = 1024;

    private static readonly StoreException Abandoned = new(ErrorCode.Unavailable, "The transfer was abandoned.", isTransient: true);

    // It has no timer, so it holds no resources. It is not disposed of, because late callers may still read its token.
    private readonly CancellationTokenSource _ended = new();
    private readonly Queue<Message> _outbox = new();
    private readonly Queue<Frame> _offered = new();
    private readonly Queue<Frame> _frames = new();
    private readonly Queue<byte[]> _results = new();
    private long _credit;
    private long _progressAt = time.GetTimestamp();
    private bool _isScheduled;
    private bool _isClosed;

    public uint Id => id;

    /// <summary>Is set when a frame or a result arrives, and when the stream ends.</summary>
    public Signal Changed { get; } = new(time);

    /// <summary>Is cancelled when the other side has ended the stream or the connection has broken. What arrived before can still be taken.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>The reason of the end; null if the request succeeded.</summary>
    public StoreException? Failure { get; private set; }

    /// <summary>The time since a message was last sent or received, or since the present messages began to wait.</summary>
    public TimeSpan IdleTime => time.GetElapsedTime(Volatile.Read(ref _progressAt));

    /// <summary>Whether messages wait to be sent.</summary>
    public bool HasBacklog
    {
        get
        {
            lock (gate)
            {
                return _outbox.Count > 0;
            }
        }
    }

    /// <summary>Queues a message that is not a frame. It is dropped if the stream has ended.</summary>
    public void Send(MessageKind kind, byte[] payload) => Enqueue(new Message(kind, payload));

    /// <summary>Queues a frame, of which the stream is an owner until it is sent.</summary>
    public void Send(Frame frame) => Enqueue(new Message(MessageKind.Frame, frame.Bytes, frame.Retain()));

    /// <summary>Lets frames be sent before their credit arrives. The request must announce them, so that the receiver offers buffers or refuses.</summary>
    public void AssumeCredit(int frames)
    {
        lock (gate)
        {
            _credit += frames;
            Schedule();
        }
    }

    /// <summary>Lets the other side fill empty frames. The stream is an owner of each until <see cref="TryTakeFrame"/> returns it.</summary>
    public void Offer(ReadOnlySpan<Frame> frames)
    {
        var count = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(count, frames.Length);
        lock (gate)
        {
            if (_isClosed || frames.IsEmpty)
            {
                return;
            }

            foreach (var frame in frames)
            {
                _offered.Enqueue(frame.Retain());
            }

            Send(MessageKind.Credit, count);
        }
    }

    /// <summary>Returns the next frame that has arrived, which the caller disposes of.</summary>
    public Frame? TryTakeFrame()
    {
        lock (gate)
        {
            return _frames.TryDequeue(out var frame) ? frame : null;
        }
    }

    public byte[]? TryTakeResult()
    {
        lock (gate)
        {
            return _results.TryDequeue(out var result) ? result : null;
        }
    }

    /// <summary>Waits for the next result.</summary>
    /// <returns>Null if the stream has ended well.</returns>
    /// <exception cref="StoreException">The stream has failed, or was idle for the timeout.</exception>
    public async ValueTask<byte[]?> ReceiveAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (next, isEnded) = (Changed.Next, Ended.IsCancellationRequested);
            if (TryTakeResult() is { } result)
            {
                return result;
            }

            if (isEnded)
            {
                return Failure is { } failure ? throw new StoreException(failure.Code, failure.Message, failure.IsTransient) : null;
            }

            if (IdleTime >= timeout)
            {
                throw new StoreException(ErrorCode.Unavailable, $"{channel.Remote} did not answer within {timeout.Value.TotalSeconds:0} s.", isTransient: true);
            }

            await Changed.WaitAsync(next, timeout - IdleTime, cancellationToken);
        }
    }

    /// <summary>Ends the stream after the queued messages.</summary>
    public void End(StoreException? failure)
    {
        lock (gate)
        {
            Send(MessageKind.End, Message.EncodeFailure(failure));
            _isClosed = true;
        }
    }

    /// <summary>Frees the frames that were not taken. If the stream has not ended, it ends at once and its queued messages are dropped.</summary>
    public void Dispose()
    {
        lock (gate)
        {
            if (!_isClosed)
            {
                ClearOutbox();
                End(Abandoned);
            }

            Release(_offered);
            Release(_frames);
        }
    }

    /// <summary>Takes the next message to send, unless it lacks credit. Only the channel calls this, under the gate.</summary>
    public bool TryDequeue(out Message message)
    {
        _isScheduled = false;
        if (!CanSend())
        {
            message = default;
            return false;
        }

        message = _outbox.Dequeue();
        _credit -= message.Kind == MessageKind.Frame ? 1 : 0;
        _progressAt = time.GetTimestamp();
        Schedule();
        return true;
    }

    /// <summary>Handles a frame, a credit or a result. Only the channel calls this, under the gate.</summary>
    /// <exception cref="InvalidDataException">The other side breaks the protocol.</exception>
    public void Deliver(MessageKind kind, in ReadOnlySequence<byte> payload)
    {
        _progressAt = time.GetTimestamp();
        if (kind == MessageKind.Credit)
        {
            var reader = new SequenceReader<byte>(payload);
            _credit += reader.TryReadLittleEndian(out int count) ? count : throw new InvalidDataException("a credit is too short");
            Schedule();
        }
        else if (!_isClosed)
        {
            if (kind == MessageKind.Frame && _offered.TryDequeue(out var frame))
            {
                payload.CopyTo(frame.Buffer);
                frame.Length = (int)payload.Length;
                _frames.Enqueue(frame);
            }
            else
            {
                _results.Enqueue(kind == MessageKind.Result && _results.Count < MaxResults
                    ? payload.ToArray()
                    : throw new InvalidDataException($"a message of kind {kind} exceeds the limit of its stream"));
            }

            Changed.Set();
        }
    }

    /// <summary>Handles the end from the other side. Only the channel calls this, once and outside the gate.</summary>
    public void OnEnded(StoreException? failure)
    {
        lock (gate)
        {
            (_isClosed, Failure) = (true, failure);
            ClearOutbox();
            Release(_offered);
        }

        _ended.Cancel();
        Changed.Set();
    }

    private static void Release(Queue<Frame> frames)
    {
        while (frames.TryDequeue(out var frame))
        {
            frame.Dispose();
        }
    }

    private void Enqueue(Message message)
    {
        lock (gate)
        {
            if (_isClosed)
            {
                message.Frame?.Dispose();
                return;
            }

            _progressAt = _outbox.Count == 0 ? time.GetTimestamp() : _progressAt;
            _outbox.Enqueue(message);
            Schedule();
        }
    }

    private bool CanSend() => _outbox.TryPeek(out var head) && (head.Kind != MessageKind.Frame || _credit > 0);

    private void Schedule()
    {
        if (!_isScheduled && CanSend())
        {
            _isScheduled = true;
            channel.Schedule(this);
        }
    }

    private void ClearOutbox()
    {
        while (_outbox.TryDequeue(out var message))
        {
            message.Frame?.Dispose();
        }
    }
}
