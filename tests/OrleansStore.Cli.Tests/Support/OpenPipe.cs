namespace OrleansStore.Cli.Tests.Support;

/// <summary>
/// Standard input from somebody who has written something, writes no more and does not close it. As on a console, a read that has begun does not look at
/// its token.
/// </summary>
internal sealed class OpenPipe(byte[] written) : MemoryStream(written)
{
    private readonly TaskCompletionSource _reading = new(TaskCreationOptions.RunContinuationsAsynchronously);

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
