using OrleansStore.Cli.Files;

namespace OrleansStore.Cli.Tests;

public sealed class DirectoryRunTests
{
    [Theory]
    [InlineData(4 << 10, 64)]
    [InlineData(1L << 40, 8)]
    public async Task FilesInFlight_AreBoundedByTheirSizes_AndAFailureEndsTheRun(long size, int expected)
    {
        var (full, started) = (new TaskCompletionSource(), 0);

        var run = DirectoryRun.ForEachAsync(Enumerable.Repeat(size, 200).ToAsyncEnumerable(), static bytes => bytes, FailWhenFullAsync, default);

        await Assert.ThrowsAsync<IOException>(() => run.WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Equal(expected, started);

        async ValueTask FailWhenFullAsync(long bytes, CancellationToken end)
        {
            if (Interlocked.Increment(ref started) == expected)
            {
                full.SetException(new IOException());
            }

            await full.Task;
        }
    }
}
