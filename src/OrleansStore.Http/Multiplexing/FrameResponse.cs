using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using OrleansStore.Contract.Multiplexing;

namespace OrleansStore.Http.Multiplexing;

/// <summary>Collects the response to a request in a frame. A long body is sent piece by piece while the handler writes it.</summary>
/// <param name="id">The id of the request.</param>
/// <param name="output">The connection.</param>
internal sealed class FrameResponse(uint id, ResponseOutput output) : PipeWriter, IHttpResponseFeature, IHttpResponseBodyFeature, IDisposable
{
    private byte[] _buffer = [];
    private int _length;
    private Stack<(Func<object, Task> Callback, object State)>? _onStarting;

    public int StatusCode { get; set; } = StatusCodes.Status200OK;

    public string? ReasonPhrase { get; set; }

    public IHeaderDictionary Headers { get; set; } = new HeaderDictionary();

    public Stream Body { get => Stream; set => throw new NotSupportedException("The body of a multiplexed response cannot be replaced."); }

    public bool HasStarted { get; private set; }

    public Stream Stream => AsStream(leaveOpen: true);

    public PipeWriter Writer => this;

    /// <summary>The part of the body that was not sent yet.</summary>
    public ReadOnlySpan<byte> Unsent => _buffer.AsSpan(0, _length);

    public void OnStarting(Func<object, Task> callback, object state) => (_onStarting ??= []).Push((callback, state));

    public void OnCompleted(Func<object, Task> callback, object state) => throw new NotSupportedException("A multiplexed response has no such callbacks.");

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("A multiplexed response cannot be a file.");

    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        while (_onStarting?.TryPop(out var next) == true)
        {
            await next.Callback(next.State);
        }

        HasStarted = true;
    }

    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        var needed = _length + Math.Max(sizeHint, 1);
        if (needed > _buffer.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(needed, 256));
            Unsent.CopyTo(larger);
            Replace(larger);
        }

        return _buffer.AsMemory(_length);
    }

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override void Advance(int bytes) => _length += bytes;

    /// <summary>Sends all whole pieces. Less than <see cref="Frame.MaxBodyBytes"/> remain.</summary>
    public override async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        await StartAsync(cancellationToken);
        while (_length >= Frame.MaxBodyBytes)
        {
            await output.SendPartAsync(id, _buffer.AsMemory(0, Frame.MaxBodyBytes), cancellationToken);
            Unsent[Frame.MaxBodyBytes..].CopyTo(_buffer);
            _length -= Frame.MaxBodyBytes;
        }

        return default;
    }

    /// <summary>Writes the status and the headers, and returns their length.</summary>
    /// <exception cref="InvalidDataException">A header cannot be sent.</exception>
    public int WriteHead(Span<byte> target)
    {
        var head = new HeadWriter(target);
        head.WriteStatus(StatusCode);
        foreach (var (name, values) in Headers)
        {
            // The frames give the length, and no cache sees them.
            if (name is not ("Content-Length" or "Cache-Control"))
            {
                head.WriteHeader(name, values.ToString());
            }
        }

        return head.TryFinish(out var length) ? length : throw new InvalidDataException("The headers of a response do not fit into a frame.");
    }

    Task IHttpResponseBodyFeature.CompleteAsync() => FlushAsync().AsTask();

    // The response ends when its handler returns, and only its token ends a flush. So these three have no effect.
    public override void Complete(Exception? exception = null)
    {
    }

    public override void CancelPendingFlush()
    {
    }

    public void DisableBuffering()
    {
    }

    public void Dispose() => Replace([]);

    private void Replace(byte[] buffer)
    {
        if (_buffer.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
        }

        _buffer = buffer;
    }
}
