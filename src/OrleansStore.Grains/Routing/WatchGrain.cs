using System.Runtime.CompilerServices;
using Orleans.Concurrency;
using Orleans.Placement;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Access;

namespace OrleansStore.Grains.Routing;

/// <summary>One watch through the router of this silo. The activation ends with the watch.</summary>
/// <remarks>An idle watch repeats its last token as a heartbeat, so that the caller can tell a frozen silo from keys that do not change.</remarks>
[Reentrant, PreferLocalPlacement, GrainType("tokenwatch")]
internal sealed class WatchGrain(IStoreRouter router, ClusterClientGate gate, TimeProvider time) : SingleCallerGrain(gate, "watch"), IWatchGrain
{
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(2);

    private int _running;

    public async IAsyncEnumerable<RouterAnswer<WatchEvent>> WatchAsync(
        SecretToken token, string keyspace, WatchRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var events = token.BindTo(router.InKeyspace(keyspace)).WatchAsync(request, end.Token).GetAsyncEnumerator(end.Token);
        var next = events.MoveNextAsync().AsTask();
        _running++;
        try
        {
            string? position = null;
            while (await next)
            {
                var answer = events.Current;
                position = answer.Result?.Token ?? position;
                yield return answer;
                if (answer.Result?.Kind == WatchEventKind.Open)
                {
                    // The first heartbeat shows the caller that this silo sends them.
                    yield return Heartbeat(position);
                }

                next = events.MoveNextAsync().AsTask();
                while (!await CompletesInTimeAsync(next))
                {
                    yield return Heartbeat(position);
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

    private static RouterAnswer<WatchEvent> Heartbeat(string? token) => new() { Result = new WatchEvent(WatchEventKind.Progress) { Token = token } };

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
