using OrleansStore.Client.Files;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client;

/// <summary>A stream that becomes a file with <see cref="CommitAsync"/>. Disposing of it without a commit changes nothing. Not thread-safe.</summary>
/// <remarks>
/// The stream holds at most four parts in memory (<see cref="FileWriteOptions.PartBytes"/>). If an endpoint fails, it sends the unconfirmed parts through
/// another one. After a write has failed or was cancelled, the stream cannot be committed.
/// </remarks>
public sealed class StoreFileWriteStream : Stream
{
    private readonly FileScope _scope;
    private readonly string _path;
    private readonly FileWriteOptions _options;
    private readonly PartWriter _parts;
    private State _state = State.Open;

    /// <param name="scope">The transport and the views.</param>
    /// <param name="path">The path that the caller sees.</param>
    /// <param name="options">The caller's options.</param>
    /// <param name="length">The expected length; null if it is not known.</param>
    internal StoreFileWriteStream(FileScope scope, string path, FileWriteOptions? options, long? length)
    {
        (_scope, _path, _options) = (scope, scope.Qualify(path), scope.ForChange(options));
        _parts = new PartWriter(
            scope.Transport, _options, length, async end => ((await scope.Transport.BeginUploadAsync(_path, _options, end).ConfigureAwait(false)).Id, []));
    }

    private enum State
    {
        Open,

        // A write is under way, or has failed.
        Incomplete,
        Committing,
        Committed,
        Disposed,
    }

    /// <inheritdoc/>
    public override bool CanRead => false;

    /// <inheritdoc/>
    public override bool CanSeek => false;

    /// <inheritdoc/>
    public override bool CanWrite => _state != State.Disposed;

    /// <summary>The number of bytes written so far.</summary>
    public override long Length => _parts.Length;

    /// <summary>The number of bytes written so far. It cannot be set.</summary>
    public override long Position
    {
        get => _parts.Length;
        set => throw new NotSupportedException("The stream cannot seek.");
    }

    /// <summary>Creates or replaces the file atomically, under the condition and the locks of the stream.</summary>
    /// <remarks>After <see cref="ErrorCode.OutcomeUnknown"/>, call it again to get the result. It takes effect at most once.</remarks>
    /// <param name="cancellationToken">Stops waiting for the result. The commit may still take effect.</param>
    /// <exception cref="StoreException">As described for <see cref="StoreFiles"/>.</exception>
    /// <exception cref="InvalidOperationException">A write has failed, or the stream is already committed.</exception>
    public async ValueTask<FileWriteResult> CommitAsync(CancellationToken cancellationToken = default)
    {
        Enter(State.Committing, from: _state == State.Committing ? State.Committing : State.Open);
        var (transport, bytes) = (_scope.Transport, _parts.OnlyPart);
        var write = bytes is { } whole
            ? transport.PutAsync(_path, whole, _options, cancellationToken)
            : transport.CommitUploadAsync(await _parts.FinishAsync(cancellationToken).ConfigureAwait(_scope.KeepsContext), _options, cancellationToken);
        var result = await _scope.WriteAsync(write).ConfigureAwait(_scope.KeepsContext);
        _state = State.Committed;
        if (bytes is not null)
        {
            _options.Progress?.Report(Length);
        }

        return result;
    }

    /// <inheritdoc/>
    /// <exception cref="StoreException">The store refused a part, or no endpoint accepted it in time. Nothing was changed.</exception>
    /// <exception cref="InvalidOperationException">A write has failed, or <see cref="CommitAsync"/> was called.</exception>
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Enter(State.Incomplete, from: State.Open);
        cancellationToken.ThrowIfCancellationRequested();
        await _parts.WriteAsync(buffer, cancellationToken).ConfigureAwait(false);
        Enter(State.Open, from: State.Incomplete);
    }

    /// <inheritdoc/>
    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken)
    {
        ValidateBufferArguments(buffer, offset, count);
        return WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();
    }

    /// <summary>Writes bytes, and blocks the thread while too many parts are under way.</summary>
    /// <exception cref="InvalidOperationException">The caller is a grain that reaches the store through grains.</exception>
    public override void Write(byte[] buffer, int offset, int count) => Blocking.Run(_scope.KeepsContext, async () =>
    {
        await WriteAsync(buffer.AsMemory(offset, count), CancellationToken.None).ConfigureAwait(false);
        return count;
    });

    /// <summary>Does nothing. Only <see cref="CommitAsync"/> makes bytes visible.</summary>
    public override void Flush()
    {
    }

    /// <inheritdoc cref="Flush"/>
    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Not supported.</summary>
    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException("The stream is write-only.");

    /// <summary>Not supported.</summary>
    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException("The stream cannot seek.");

    /// <summary>Not supported.</summary>
    public override void SetLength(long value) => throw new NotSupportedException("The stream cannot seek.");

    /// <summary>Aborts the upload unless it is committed. If the store cannot be reached, the upload expires later.</summary>
    public override async ValueTask DisposeAsync()
    {
        await AbortAsync().ConfigureAwait(false);
        await base.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Writes the rest of a stream.</summary>
    internal async ValueTask WriteAsync(Stream source, CancellationToken cancellationToken)
    {
        Enter(State.Incomplete, from: State.Open);
        await _parts.WriteAsync(source, cancellationToken).ConfigureAwait(false);
        Enter(State.Open, from: State.Incomplete);
    }

    /// <summary>Starts to abort the upload unless it is committed, and does not wait for that.</summary>
    protected override void Dispose(bool disposing)
    {
        _ = AbortAsync();
        base.Dispose(disposing);
    }

    private void Enter(State next, State from)
    {
        ObjectDisposedException.ThrowIf(_state == State.Disposed, this);
        _state = _state == from ? next : throw new InvalidOperationException(_state == State.Incomplete
            ? "An earlier write has failed or is still running, so the file would be incomplete. Dispose of the stream, and write the file again."
            : $"{nameof(CommitAsync)} has been called, so the stream is finished.");
    }

    private async Task AbortAsync()
    {
        (var before, _state) = (_state, State.Disposed);
        if (before == State.Disposed)
        {
            return;
        }

        await _parts.DisposeAsync().ConfigureAwait(_scope.KeepsContext);
        try
        {
            if (before != State.Committed && _parts.UploadId is { } id)
            {
                _ = await _scope.Transport.AbortUploadAsync(id, _options.Timeout, CancellationToken.None).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is StoreException or ObjectDisposedException)
        {
            // The abort only frees the space earlier. Throwing here would hide the failure that made the caller give up.
        }
    }
}
