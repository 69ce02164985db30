using System.Collections.Concurrent;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using OrleansStore.Http.Budgets;

namespace OrleansStore.Http.Tests;

[Trait("Category", "Unit")]
public sealed class AbortedResponseTests
{
    // The caller releases its reservation when the write ends. The server frees the unsent bytes only in work that the abort has queued.
    [Fact]
    public async Task Write_EndsOnlyAfterTheQueuedWork_WhenTheClientLeaves()
    {
        using var aborted = new CancellationTokenSource();
        var http = new DefaultHttpContext { RequestAborted = aborted.Token };
        var line = new Pipe(new PipeOptions(
            writerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 1, resumeWriterThreshold: 1, useSynchronizationContext: false));
        http.Features.Set<IHttpResponseBodyFeature>(new PipeBody(line.Writer));
        var (output, queue) = (new PacedOutput(http, new AnswerBudget(1 << 20, TimeProvider.System)), new HeldWork());

        var sending = await Task.Factory.StartNew(
            () =>
            {
                SynchronizationContext.SetSynchronizationContext(queue);
                var started = output.WriteAsync(new byte[8]).AsTask();
                queue.Post(_ => Assert.False(started.IsCompleted), null);
                aborted.Cancel();
                queue.RunAll();
                return started;
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sending);
    }

    private sealed class PipeBody(PipeWriter writer) : StreamResponseBodyFeature(Stream.Null), IHttpResponseBodyFeature
    {
        PipeWriter IHttpResponseBodyFeature.Writer => writer;
    }

    private sealed class HeldWork : SynchronizationContext
    {
        private readonly ConcurrentQueue<Action> _work = new();

        public override void Post(SendOrPostCallback d, object? state) => _work.Enqueue(() => d(state));

        public void RunAll()
        {
            while (_work.TryDequeue(out var next))
            {
                next();
            }
        }
    }
}
