using OrleansStore.Client.Retries;
using OrleansStore.Grains.Abstractions.Requests;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Finds out how a keyspace groups puts. Safe for concurrent use.</summary>
internal sealed class StoreProbe(RouterSource routers, RetryLoop retries)
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    private volatile Answer? _last;

    /// <summary>Returns the number of groups of the keyspace, or 0 if the store does not answer.</summary>
    public async ValueTask<int> FindGroupCountAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        if (_last is { } last && retries.Time.GetElapsedTime(last.Time) < Lifetime)
        {
            return last.GroupCount;
        }

        // One attempt is enough, because the single puts that follow a failure are retried and report its cause.
        var limit = TimeSpan.FromTicks(Math.Min(retries.Options.AttemptTimeout.Ticks, (timeout ?? retries.Options.Timeout).Ticks));
        var attempt = await new GrainAttempts<GetGrouping, Grouping, int>(
            routers, new(), static (router, request, time) => router.ExecuteAsync(request, time),
            static (_, grouping) => Attempt<int>.Answered(grouping.Count), Seen: null, Ticket: null).SendAsync(limit, limit, cancellationToken);
        _last = new(attempt.Answer, retries.Time.GetTimestamp());
        return attempt.Answer;
    }

    /// <summary>Makes the next call ask again.</summary>
    public void Forget() => _last = null;

    private sealed record Answer(int GroupCount, long Time);
}
