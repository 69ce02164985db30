using System.Runtime.CompilerServices;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Access;

namespace OrleansStore.Grains.Routing;

/// <summary>The base class of the watch grains: one watch through the router of this silo. The activation ends with the watch.</summary>
/// <remarks>An idle watch repeats its last token as a heartbeat, so that the caller can tell a frozen silo from keys that do not change.</remarks>
internal abstract class WatchCalls(ClusterClientGate gate, TimeProvider time) : SingleCallerGrain(gate, "watch")
{
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(2);

    private int _running;

    private static RouterAnswer<WatchEvent> Heartbeat(string? token) => new() { Result = new WatchEvent(WatchEventKind.Progress) { Token = token } };

    protected async IAsyncEnumerable<RouterAnswer<WatchEvent>> RunAsync(
        IStoreRouter own, WatchRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var events = own.WatchAsync(request, end.Token).GetAsyncEnumerator(end.Token);
        var next = events.MoveNextAsync().AsTask();
        _running++;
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
            // The end of a second watch with the same grain key must not end the first.
            if (--_running == 0)
            {
                DeactivateOnIdle();
            }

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
