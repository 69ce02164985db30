using System.Runtime.CompilerServices;
using Orleans.Concurrency;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Routing;

/// <summary>One watch through the router of this silo. The activation ends with the watch.</summary>
/// <remarks>An idle watch repeats its last token as a heartbeat, so that the caller can tell a frozen silo from keys that do not change.</remarks>
[Reentrant]
internal sealed class WatchGrain(IStoreRouter router, TimeProvider time) : Grain, IWatchGrain
{
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(2);

    public IAsyncEnumerable<RouterAnswer<WatchEvent>> WatchAsync(WatchRequest request, CancellationToken cancellationToken) =>
        WatchAsync(router, request, cancellationToken);

    public IAsyncEnumerable<RouterAnswer<WatchEvent>> WatchInAsync(string keyspace, WatchRequest request, CancellationToken cancellationToken) =>
        WatchAsync(router.InKeyspace(keyspace), request, cancellationToken);

    private static RouterAnswer<WatchEvent> Heartbeat(string? token) => new() { Result = new WatchEvent(WatchEventKind.Progress) { Token = token } };

    private async IAsyncEnumerable<RouterAnswer<WatchEvent>> WatchAsync(
        IStoreRouter own, WatchRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var events = own.WatchAsync(request, end.Token).GetAsyncEnumerator(end.Token);
        var next = events.MoveNextAsync().AsTask();
        try
        {
            string? token = null;
            while (await next)
            {
                var answer = events.Current;
                token = answer.Result?.Token ?? token;
                yield return answer;
                if (answer.Result?.Kind == WatchEventKind.Open)
                {
                    // The first heartbeat shows the caller that this silo sends them.
                    yield return Heartbeat(token);
                }

                next = events.MoveNextAsync().AsTask();
                while (!await CompletesInTimeAsync(next))
                {
                    yield return Heartbeat(token);
                }
            }
        }
        finally
        {
            DeactivateOnIdle();

            // The enumerator cannot be disposed during a step. If that step fails, the caller meets the same failure when it resumes.
            await end.CancelAsync();
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    private async ValueTask<bool> CompletesInTimeAsync(Task step)
    {
        if (!step.IsCompleted)
        {
            // The caller awaits the step itself, and so sees its failure.
            var timed = step.WaitAsync(HeartbeatInterval, time);
            await timed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        return step.IsCompleted;
    }
}
