using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Contract.Multiplexing;

namespace OrleansStore.Client.Http.Multiplexing;

/// <summary>One multiplexed connection. It matches responses to requests by id. Safe for concurrent use.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle, and callers may wait on it after the connection has closed.")]
internal sealed class ClientConnection
{
    // If this much waits for a slow network, further requests take plain connections, where a timeout also discards their bytes.
    private const int MaxBacklogBytes = 256 * 1024;

    // The server closes an idle connection before this time. One that is still open has lost that message, for example while the machine was suspended.
    private static readonly TimeSpan MaxIdle = TimeSpan.FromMinutes(1);

    // If a caller gives up after the server has been silent for this long, the connection may be dead without having been closed.
    private static readonly TimeSpan SuspectSilence = TimeSpan.FromMilliseconds(250);

    private readonly Stream _stream;
    private readonly TimeProvider _time;
    private readonly int _maxAnswerBytes;
    private readonly FrameWriter _writer;
    private readonly SemaphoreSlim _slots;
    private readonly TaskCompletionSource<bool> _greeted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly long _opened;
    private readonly Lock _lock = new();
    private readonly Dictionary<uint, PendingCall> _calls = [];
    private uint _lastId;
    private int _closings;
    private long _lastReceived;

    // When the first request after the last received bytes was sent; null if there was none.
    private long? _silentSince;
    private volatile bool _isRetired;

    /// <param name="stream">The upgraded connection, which this object closes.</param>
    /// <param name="authorization">The <c>Authorization</c> header of the upgrade request, which applies to all requests.</param>
    /// <param name="options">The limits.</param>
    /// <param name="time">The clock.</param>
    public ClientConnection(Stream stream, string? authorization, StoreClientOptions options, TimeProvider time)
    {
        (_stream, Authorization, _time, _maxAnswerBytes) = (stream, authorization, time, options.MaxAnswerBytes);
        _opened = _lastReceived = time.GetTimestamp();
        _writer = new FrameWriter(stream, Close);
        _slots = new SemaphoreSlim(Math.Min(options.MaxConnectionsPerEndpoint, Frame.MaxRequests));
    }

    public string? Authorization { get; }

    public bool IsUsable => !_isRetired;

    public TimeSpan Age => _time.GetElapsedTime(_opened);

    /// <summary>Starts reading, and waits for the server's greeting. Returns false, and closes the connection, if it does not arrive.</summary>
    public async Task<bool> TryStartAsync(CancellationToken cancellationToken)
    {
        // The task reports its failure to the waiting calls.
        _ = ReadAsync();
        _writer.Append(FrameKind.Hello, 0);
        _writer.Flush(isAlone: true);
        using var registration = cancellationToken.Register(() => Close(new TimeoutException()));
        return await _greeted.Task.ConfigureAwait(false);
    }

    /// <summary>Sends a request. Returns null if it provably had no effect and must be sent as plain HTTP.</summary>
    /// <exception cref="IOException">The connection broke. The request may have taken effect.</exception>
    public async ValueTask<HttpResponseMessage?> TrySendAsync(HttpRequestMessage request, ReadOnlyMemory<char> target, CancellationToken cancellationToken)
    {
        if (_isRetired || request.Content is not (null or RequestBody { Bytes.Length: <= Frame.MaxBodyBytes }) || _writer.Backlog > MaxBacklogBytes)
        {
            return null;
        }

        await _slots.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var call = new PendingCall(request, _maxAnswerBytes);
            if (!TrySend(call, request, target.Span))
            {
                return null;
            }

            using var registration = cancellationToken.UnsafeRegister((state, token) => Abandon((PendingCall)state!, token), call);
            return await call.Task.ConfigureAwait(false);
        }
        finally
        {
            _slots.Release();
        }
    }

    /// <summary>Takes no more requests, and closes the connection when those in progress have ended.</summary>
    public void Retire()
    {
        lock (_lock)
        {
            _isRetired = true;
        }

        CloseIfDone();
    }

    private bool TrySend(PendingCall call, HttpRequestMessage request, ReadOnlySpan<char> target)
    {
        var head = ArrayPool<byte>.Shared.Rent(MessageHead.MaxBytes);
        var calls = RequestFrames.TryWriteHead(request, target, head.AsSpan(0, MessageHead.MaxBytes), out var length)
            ? Append(call, head.AsSpan(0, length), request.Content as RequestBody)
            : 0;
        ArrayPool<byte>.Shared.Return(head);
        _writer.Flush(isAlone: calls == 1);
        CloseIfDone();
        return calls > 0;
    }

    /// <returns>The number of calls in progress, including this one; 0 if it was not added.</returns>
    private int Append(PendingCall call, ReadOnlySpan<byte> head, RequestBody? body)
    {
        var now = _time.GetTimestamp();
        lock (_lock)
        {
            if (_isRetired || _lastId == uint.MaxValue || _time.GetElapsedTime(_lastReceived, now) > MaxIdle)
            {
                _isRetired = true;
                return 0;
            }

            // The frame is added under this lock, so that the ids ascend on the connection.
            _calls.Add(call.Id = ++_lastId, call);
            _silentSince ??= now;
            body?.HasLeft = true;
            _writer.Append(FrameKind.Request, call.Id, head, body is null ? default : body.Bytes.Span);
            return _calls.Count;
        }
    }

    private void Abandon(PendingCall call, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (!_calls.Remove(call.Id))
            {
                return;
            }

            _isRetired |= _silentSince is { } since && _time.GetElapsedTime(since) >= SuspectSilence;
        }

        _writer.Append(FrameKind.Cancel, call.Id);
        _writer.Flush(isAlone: false);
        call.TrySetCanceled(cancellationToken);
        CloseIfDone();
    }

    private async Task ReadAsync()
    {
        var reader = new FrameReader(_stream);
        try
        {
            while (reader.Advance(await reader.FillAsync(CancellationToken.None).ConfigureAwait(false)))
            {
                lock (_lock)
                {
                    (_lastReceived, _silentSince) = (_time.GetTimestamp(), null);
                }

                while (reader.TryRead(out var frame))
                {
                    Handle(frame);
                }

                CloseIfDone();
            }

            Close(new EndOfStreamException("The server closed the connection."));
        }
        catch (Exception e)
        {
            // Any exception that ends this loop must reach the waiting calls.
            Close(e);
        }
    }

    private void Handle(in Frame frame)
    {
        switch (frame.Kind)
        {
            case FrameKind.Hello:
                _greeted.TrySetResult(true);
                break;
            case FrameKind.Part:
                Find(frame.Id)?.AddPart(frame.Payload.Span);
                break;
            case FrameKind.Response:
                // The call stays registered while the frame is parsed, so that an invalid frame fails it.
                Complete(frame.Id, Find(frame.Id)?.ReadResponse(frame.Payload.Span));
                break;
            case FrameKind.Declined:
                Complete(frame.Id, response: null);
                break;
            case FrameKind.Closing:
                RetireAbove(frame.Id).ForEach(static call => call.TrySetResult(null));
                break;
            default:
                throw new InvalidDataException($"A server cannot send a frame of kind {frame.Kind}.");
        }
    }

    // There is no call if its caller has stopped waiting.
    private PendingCall? Find(uint id)
    {
        lock (_lock)
        {
            return _calls.GetValueOrDefault(id);
        }
    }

    private void Complete(uint id, HttpResponseMessage? response)
    {
        PendingCall? call;
        lock (_lock)
        {
            _calls.Remove(id, out call);
        }

        call?.TrySetResult(response);
    }

    /// <summary>Takes no more requests, and removes and returns the calls with a higher id.</summary>
    private List<PendingCall> RetireAbove(uint id)
    {
        lock (_lock)
        {
            _isRetired = true;
            List<PendingCall> removed = [.. _calls.Values.Where(call => call.Id > id)];
            removed.ForEach(call => _calls.Remove(call.Id));
            return removed;
        }
    }

    private void CloseIfDone()
    {
        if (!_isRetired)
        {
            return;
        }

        lock (_lock)
        {
            if (_calls.Count > 0)
            {
                return;
            }
        }

        CloseStream();
    }

    private void Close(Exception cause)
    {
        RetireAbove(0).ForEach(call => call.TrySetException(new IOException("The multiplexed connection broke.", cause)));
        _greeted.TrySetResult(false);
        CloseStream();
    }

    private void CloseStream()
    {
        if (Interlocked.Exchange(ref _closings, 1) == 0)
        {
            _stream.Dispose();
        }
    }
}
