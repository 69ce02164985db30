using System.Buffers;
using System.IO.Pipelines;
using OrleansStore.Diagnostics;
using OrleansStore.Storage.Log;

namespace OrleansStore.Datacenters.Links;

/// <summary>The outgoing frames of one connection. It has many writers and one reader, is bounded in bytes, and allocates nothing per frame.</summary>
/// <remarks>Each frame is encoded once, on the caller's thread. The reader sees a stream of bytes that the connection may split anywhere.</remarks>
internal sealed class SendQueue : IWakeable
{
    private readonly Lock _gate = new();
    private readonly Pipe _pipe;
    private readonly IWakeable _wakeup;
    private readonly int _maxBytes;
    private long _queuedBytes;
    private bool _isClosed;

    /// <param name="maxBytes">The maximum number of queued bytes, including headers.</param>
    /// <param name="segmentBytes">The size of the memory segments.</param>
    /// <param name="wake">The scheduler that resumes the reader. It must not run the reader inline, because the writer holds the lock.</param>
    /// <param name="late">Postpones the reader while the process is busy; null to wake it at once.</param>
    public SendQueue(int maxBytes, int segmentBytes, PipeScheduler wake, LateWakeups? late = null)
    {
        _wakeup = late?.For(this) ?? this;
        _maxBytes = maxBytes;
        _pipe = new Pipe(new PipeOptions(MemoryPool<byte>.Shared, wake, PipeScheduler.Inline, 0, 0, segmentBytes, useSynchronizationContext: false));
    }

    /// <summary>The queued bytes. The single reader reports its progress with <see cref="Consume"/>.</summary>
    public PipeReader Reader => _pipe.Reader;

    /// <summary>The number of queued bytes.</summary>
    public long QueuedBytes => Interlocked.Read(ref _queuedBytes);

    /// <summary>Appends a frame. Safe for concurrent use; frames of one caller keep their order.</summary>
    /// <returns>False if the frame would exceed the limit or the queue is closed.</returns>
    public bool TryWrite(FrameType type, ReadOnlySpan<byte> payload)
    {
        // Check without the lock first, so that a full queue does not cost a checksum over megabytes.
        if (QueuedBytes + FrameFormat.HeaderBytes + payload.Length > _maxBytes)
        {
            return false;
        }

        Span<byte> header = stackalloc byte[FrameFormat.HeaderBytes];
        FrameFormat.WriteHeader(header, type, payload);
        lock (_gate)
        {
            if (_isClosed || _queuedBytes + header.Length + payload.Length > _maxBytes)
            {
                return false;
            }

            Interlocked.Add(ref _queuedBytes, header.Length + payload.Length);
            _pipe.Writer.Write(header);
            _pipe.Writer.Write(payload);
        }

        WakeupScope.Wake(_wakeup);
        return true;
    }

    /// <summary>Shows the appended frames to the reader.</summary>
    public void Wake()
    {
        lock (_gate)
        {
            if (!_isClosed)
            {
                var flushed = _pipe.Writer.FlushAsync();
                Invariant.Check(flushed.IsCompleted, "a pipe without a threshold never makes its writer wait");
            }
        }
    }

    /// <summary>Marks bytes as consumed and frees their capacity.</summary>
    /// <param name="end">The position up to which the reader has consumed.</param>
    /// <param name="bytes">The number of bytes consumed.</param>
    public void Consume(SequencePosition end, long bytes)
    {
        _pipe.Reader.AdvanceTo(end);
        Interlocked.Add(ref _queuedBytes, -bytes);
    }

    /// <summary>Declines all further frames; the reader sees the end.</summary>
    public void Close()
    {
        lock (_gate)
        {
            if (!_isClosed)
            {
                _isClosed = true;
                _pipe.Writer.Complete();
            }
        }
    }
}
