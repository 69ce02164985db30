namespace OrleansStore.Cli.Tests.Support;

/// <summary>
/// Standard input whose writer has sent some bytes and then keeps it open. As on a console, a pending read ignores its cancellation token.
/// </summary>
internal sealed class OpenPipe(byte[] written) : MemoryStream(written)
{
    private readonly TaskCompletionSource _reading = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public override bool CanSeek => false;

    /// <summary>Completes when a read waits for more.</summary>
    public Task Waiting => _reading.Task;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (await base.ReadAsync(buffer, CancellationToken.None) is var read and > 0)
        {
            return read;
        }

        _reading.TrySetResult();
        await Task.Delay(Timeout.Infinite, CancellationToken.None);
        return 0;
    }
}
