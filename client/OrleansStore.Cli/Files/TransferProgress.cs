using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Files;

/// <summary>Shows how many bytes of one file have been transferred, if standard error is a terminal.</summary>
internal sealed class TransferProgress : IProgress<long>
{
    private const int BufferBytes = 1 << 20;

    private long _bytes;

    public void Report(long value) => Interlocked.Exchange(ref _bytes, value);

    /// <summary>Shows the progress until the transfer has ended.</summary>
    /// <param name="session">The terminal.</param>
    /// <param name="path">The path of the file.</param>
    /// <param name="total">Its length; null if it is not known.</param>
    /// <param name="transfer">The transfer, which is already running.</param>
    public Task ShowAsync(CliSession session, string path, long? total, Task transfer) => new ProgressDisplay(session.Host).ShowAsync(
        TerminalText.Plain(total > 0 ? path : $"bytes of {path}"), total > 0 ? total : null, () => Interlocked.Read(ref _bytes), transfer);

    /// <summary>Copies a stream up to its end or a limit, and reports the progress.</summary>
    public async Task CopyAsync(Stream source, Stream target, long limit, CancellationToken cancellationToken)
    {
        var buffer = new byte[Math.Min(BufferBytes, limit)];
        for (var copied = 0L; copied < limit;)
        {
            // A read of standard input ignores its cancellation token once it has started.
            var reading = source.ReadAsync(buffer.AsMemory(0, (int)Math.Min(buffer.Length, limit - copied)), cancellationToken);
            if (await reading.AsTask().WaitAsync(cancellationToken) is not (> 0 and var read))
            {
                return;
            }

            await target.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
            Report(copied += read);
        }
    }
}
