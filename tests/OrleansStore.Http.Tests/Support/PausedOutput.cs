using System.IO.Pipelines;

namespace OrleansStore.Http.Tests.Support;

/// <summary>
/// Makes a caller look slow to the server: once a connection has sent <see cref="Allowance"/> bytes, its flushes wait for <see cref="Resume"/>.
/// </summary>
/// <remarks>A client that merely stops reading is not enough, because the kernel may buffer a whole response.</remarks>
internal sealed class PausedOutput
{
    private const int Allowance = 16 * 1024;

    private readonly TaskCompletionSource _resumed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Lets the server send the rest.</summary>
    public void Resume() => _resumed.SetResult();

    /// <summary>Wraps the server's end of a connection.</summary>
    public IDuplexPipe Wrap(IDuplexPipe transport) => new Transport(transport.Input, new Writer(transport.Output, _resumed.Task));

    private sealed record Transport(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class Writer(PipeWriter inner, Task resumed) : PipeWriter
    {
        private long _written;

        public override bool CanGetUnflushedBytes => inner.CanGetUnflushedBytes;

        public override long UnflushedBytes => inner.UnflushedBytes;

        public override void Advance(int bytes)
        {
            _written += bytes;
            inner.Advance(bytes);
        }

        public override async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            var result = await inner.FlushAsync(cancellationToken);
            if (_written > Allowance)
            {
                await resumed.WaitAsync(cancellationToken);
            }

            return result;
        }

        public override Memory<byte> GetMemory(int sizeHint = 0) => inner.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => inner.GetSpan(sizeHint);

        public override void CancelPendingFlush() => inner.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => inner.Complete(exception);
    }
}
