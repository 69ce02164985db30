using System.Buffers;

namespace OrleansStore.Contract.Multiplexing;

/// <summary>Collects the frames of many callers, and sends all that have accumulated with one write. Safe for concurrent use.</summary>
/// <remarks>It never waits for more frames. The callers limit <see cref="Backlog"/>.</remarks>
/// <param name="stream">The connection; not owned.</param>
/// <param name="onFailure">Called once if a write fails. Later frames are dropped.</param>
internal sealed class FrameWriter(Stream stream, Action<Exception> onFailure) : IThreadPoolWorkItem
{
    private const int MaxKeptBytes = 128 * 1024;

    private readonly Lock _lock = new();
    private ArrayBufferWriter<byte> _waiting = new();
    private ArrayBufferWriter<byte> _sending = new();
    private TaskCompletionSource? _waitingDone;
    private TaskCompletionSource? _sendingDone;
    private bool _isRunning;
    private bool _hasFailed;
    private int _backlog;
    private long _writes;

    /// <summary>The bytes that the connection has not accepted yet.</summary>
    public int Backlog => Volatile.Read(ref _backlog);

    /// <summary>The number of completed writes.</summary>
    public long Writes => Interlocked.Read(ref _writes);

    /// <summary>Adds a frame whose payload is the head followed by the body. Both are copied. Call <see cref="Flush"/> afterwards.</summary>
    public void Append(FrameKind kind, uint id, ReadOnlySpan<byte> head = default, ReadOnlySpan<byte> body = default)
    {
        var payloadBytes = head.Length + body.Length;
        ArgumentOutOfRangeException.ThrowIfGreaterThan(payloadBytes, Frame.MaxPayloadBytes);
        lock (_lock)
        {
            if (_hasFailed)
            {
                return;
            }

            var target = _waiting.GetSpan(Frame.PrefixBytes + payloadBytes);
            Frame.WritePrefix(target, kind, id, payloadBytes);
            head.CopyTo(target[Frame.PrefixBytes..]);
            body.CopyTo(target[(Frame.PrefixBytes + head.Length)..]);
            _waiting.Advance(Frame.PrefixBytes + payloadBytes);
            _backlog += Frame.PrefixBytes + payloadBytes;
        }
    }

    /// <summary>Starts to send the added frames, unless that is already under way.</summary>
    /// <param name="isAlone">
    /// Whether no other frame is likely to follow soon. The write then starts on this thread. Otherwise it is queued behind the work that the thread pool
    /// already has, which includes the other callers that are about to add frames.
    /// </param>
    public void Flush(bool isAlone)
    {
        lock (_lock)
        {
            if (_isRunning || _waiting.WrittenCount == 0)
            {
                return;
            }

            _isRunning = true;
        }

        if (isAlone)
        {
            Execute();
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    /// <summary>Returns a task that completes when the connection has accepted all frames that were flushed so far, or has failed.</summary>
    public Task WhenWritten()
    {
        lock (_lock)
        {
            return _backlog == 0 ? Task.CompletedTask
                : _waiting.WrittenCount > 0 ? (_waitingDone ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task
                : (_sendingDone ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    // The task reports its only failure through the callback.
    public void Execute() => _ = SendAsync();

    private async Task SendAsync()
    {
        lock (_lock)
        {
            (_sending, _waiting) = (_waiting, _sending);
            (_sendingDone, _waitingDone) = (_waitingDone, null);
        }

        try
        {
            await stream.WriteAsync(_sending.WrittenMemory).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or InvalidOperationException or OperationCanceledException)
        {
            Fail(e);
            return;
        }

        lock (_lock)
        {
            Interlocked.Increment(ref _writes);
            _backlog -= _sending.WrittenCount;
            _sending = _sending.Capacity > MaxKeptBytes ? new() : _sending;
            _sending.ResetWrittenCount();
            _sendingDone?.SetResult();
            (_sendingDone, _isRunning) = (null, false);
        }

        // A caller whose thread has made this write must not go on to write for others.
        Flush(isAlone: false);
    }

    private void Fail(Exception cause)
    {
        lock (_lock)
        {
            (_hasFailed, _backlog) = (true, 0);
            _sendingDone?.SetResult();
            _waitingDone?.SetResult();
        }

        onFailure(cause);
    }
}
