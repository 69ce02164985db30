using OrleansStore.Client.Pipeline;
using OrleansStore.Grains.Abstractions.Files;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>The bytes of one version of a file: from the answer itself, from the store of this silo, or from a download grain.</summary>
internal sealed class GrainDownload(FileContent content) : IFileDownload
{
    private readonly IAsyncEnumerator<ReadOnlyMemory<byte>> _pieces = content.Rest ?? content.Pieces.ToAsyncEnumerable().GetAsyncEnumerator();
    private Task<bool> _step = Task.FromResult(true);
    private ReadOnlyMemory<byte> _rest;

    public StoreFileInfo File { get; } = content.File!.ToInfo();

    public async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (_rest.IsEmpty && await MoveNextAsync(cancellationToken))
        {
            _rest = _pieces.Current;
        }

        var count = Math.Min(_rest.Length, buffer.Length);
        _rest[..count].CopyTo(buffer);
        _rest = _rest[count..];
        return count;
    }

    // A failure to close means that the silo is gone, or that it will close the file after a timeout of its own.
    public void Dispose() => _ = CloseAsync().ContinueWith(static closed => closed.Exception, TaskScheduler.Default);

    private async ValueTask<bool> MoveNextAsync(CancellationToken cancellationToken)
    {
        try
        {
            _step = _pieces.MoveNextAsync().AsTask();
            return await _step.WaitAsync(cancellationToken);
        }
        catch (Exception reason) when (reason is not StoreException { IsTransient: false } && !cancellationToken.IsCancellationRequested)
        {
            // Orleans reports a lost silo with many exception types. The bytes so far are valid, and the caller can continue after them.
            throw new IOException($"The download broke off: {reason.Message}", reason);
        }
    }

    private async Task CloseAsync()
    {
        // An enumerator cannot be disposed during a step.
        await ((Task)_step).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await _pieces.DisposeAsync();
    }
}
