using System.Runtime.CompilerServices;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Pooling;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Routing.Calls;

/// <summary>Sends attempts of a request one after another, until one is answered or the request times out.</summary>
/// <remarks>
/// At most one attempt is awaited at a time. The timeout bounds the number of attempts, because there is a pause between rounds over the replicas. The async
/// methods on the request path, here and in the router, pool their state machines, which otherwise account for a quarter of a write's allocations.
/// </remarks>
internal sealed class BucketCaller(
    IBucketClient client, Signal topologyAdopted, TimeProvider time, IRandomSource random, RouterOptions options, RouterMetrics metrics)
{
    // A replica may serve the request without the awaited change, and the request may have been abandoned.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(1);

    private readonly CommitRace _race = new(client, metrics);
    private volatile StrongBox<MonotonicTime>? _abandonedUntil;

    /// <summary>Makes the requests that have started so far fail instead of sending another attempt.</summary>
    public void AbandonWaitingRequests() => _abandonedUntil = new(client.Now);

    /// <summary>Performs a request.</summary>
    /// <param name="plan">Chooses the replica for each attempt.</param>
    /// <param name="tracker">Creates the attempts and evaluates their results.</param>
    /// <param name="context">The caller.</param>
    /// <param name="clock">The deadline of the request.</param>
    /// <returns>The result, or the best known failure if the request times out.</returns>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    /// <exception cref="BucketSplitException">The plan is outdated. The tracker can be used again with another.</exception>
    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    public async ValueTask<TResult> CallAsync<TResult>(RoutePlan plan, RequestTracker<TResult> tracker, RequestContext context, RequestClock clock)
        where TResult : class
    {
        var lacksSplit = false;
        while (true)
        {
            clock.ThrowIfCallerCancelled();
            var now = client.Now;
            if (now >= clock.LastAttempt || clock.HasEnded || (_abandonedUntil is { } abandoned && clock.Started <= abandoned.Value))
            {
                return tracker.GiveUp();
            }

            var verdict = AttemptVerdict.NotServed;
            var isReachable = (tracker.SuitsFollower && plan.TryNearby(out var hop)) || plan.TryNext(out hop);
            if (isReachable)
            {
                // The attempt is awaited here, because a method of its own would cost every request another state machine.
                var deadline = now + plan.TimeFor(hop, clock.LastAttempt - now);
                var (request, token) = (Stamp(tracker.CreateAttempt(deadline), plan, context.MovesJobs), clock.TokenFor(deadline));
                using var span = context.Trace is { } parent ? AttemptSpan.Start(parent, plan, hop, client.Local) : null;
                CallResult call;
                try
                {
                    call = await SendAsync(hop, plan, request, context with { Trace = span?.Span }, token);
                }
                catch (OperationCanceledException) when (token.IsCancellationRequested)
                {
                    // The attempt may still take effect.
                    clock.ThrowIfCallerCancelled();
                    call = new CallResult(CallStatus.Lost);
                }

                verdict = tracker.Judge(call);
                span?.Report(call, verdict);
                plan.Note(hop, verdict, new DatacenterId(call.Reply.Leader.Datacenter), usedItsTime: client.Now >= deadline);
                ThrowIfSplit(plan, request, call.Reply, verdict);
                if (verdict == AttemptVerdict.Settled)
                {
                    CountIfFollowerRead(hop, call.Reply);
                    RecordPosition(MayLag(request) && context.Seen?.Find(plan.Bucket) is null ? null : context.Seen, plan.Bucket, call.Reply);
                    return tracker.Answer!;
                }

                lacksSplit |= call.Reply.LaterSplits > plan.Splits && plan.TryLearnSplit is not null && !SplitGate.NamesNoKeys(request);
                metrics.CountRetry(verdict);
            }

            if ((!isReachable || plan.IsPauseDue || verdict == AttemptVerdict.Throttled)
                && ((lacksSplit && !await TryAwaitSplitAsync(plan, clock)) || !await TryPauseAsync(plan, tracker, verdict, clock)))
            {
                return tracker.GiveUp();
            }
        }
    }

    /// <summary>Sends one attempt of a local read to the replica in this datacenter, if that saves a long round trip. The reply is only a hint.</summary>
    /// <returns>A reply without an answer if no silo is distant, there is no such replica, or it has not answered in time.</returns>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public async ValueTask<BucketReply> PeekAsync(RoutePlan plan, BucketRequest read, RequestContext context, RequestClock clock)
    {
        if (client.Distance == TimeSpan.Zero || plan.FindNearby(leader: SiloId.None) is not { Value: > 0 } nearby)
        {
            return default;
        }

        var deadline = client.Now + client.Distance;
        var token = clock.TokenFor(deadline);
        try
        {
            return (await client.CallAsync(nearby, plan.Bucket, Stamp(read with { Deadline = deadline }, plan), context with { Trace = null }, token)).Reply;
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            clock.ThrowIfCallerCancelled();
            return default;
        }
    }

    private static void ThrowIfSplit(RoutePlan plan, BucketRequest request, in BucketReply reply, AttemptVerdict verdict)
    {
        if (reply.LaterSplits > plan.Splits && plan.TryLearnSplit?.Invoke(plan.Bucket, plan.Splits + 1) == true && !SplitGate.NamesNoKeys(request)
            && (verdict != AttemptVerdict.Settled || request is ReadRequest or PageRequest))
        {
            throw new BucketSplitException(plan.Bucket);
        }
    }

    private static BucketRequest Stamp(BucketRequest request, RoutePlan plan, bool isExempt = false)
    {
        var isOverFileQuota = plan.IsOverFileQuota
            && request is WriteRequest { Transaction.UsesFiles: true } or PartRequest { Command: PrepareCommand { Part.Transaction.UsesFiles: true } };
        var isOverQuota = plan.IsOverQuota && !isExempt && request is WriteRequest or PartRequest;
        return isOverFileQuota || isOverQuota || plan.Splits > 0
            ? request with { IsOverQuota = isOverQuota, IsOverFileQuota = isOverFileQuota, Splits = plan.Splits }
            : request;
    }

    private ValueTask<CallResult> SendAsync(RouteHop hop, RoutePlan plan, BucketRequest request, in RequestContext context, CancellationToken token)
    {
        var bucket = plan.Bucket;
        if (hop.Target != client.Local)
        {
            metrics.CountHop();
        }

        if (CommitRace.Suits(request) && plan.FindCommitter(hop) is { Value: > 0 } committer)
        {
            return _race.RunAsync(hop.Target, plan, request with { Nearby = committer }, context, token);
        }

        if (hop.Relay == DatacenterId.None)
        {
            return client.CallAsync(hop.Target, bucket, hop.IsNearby ? request with { Nearby = hop.Target } : request, context, token);
        }

        metrics.CountRelay();
        return client.RelayAsync(hop.Relay, hop.Target, bucket, request, context, token);
    }

    private void CountIfFollowerRead(RouteHop hop, in BucketReply reply)
    {
        if (hop.IsNearby && reply.Leader.Datacenter != hop.Target.Value)
        {
            metrics.CountFollowerRead();
        }
    }

    /// <summary>Whether the reply may have a lower index than the caller has seen, so that it must not list a bucket that the position has dropped.</summary>
    private static bool MayLag(BucketRequest request) => request is { IsLocalRead: true } or ReadRequest { IgnoresOtherKeys: true };

    private static void RecordPosition(StorePosition? seen, BucketId bucket, in BucketReply reply)
    {
        // A read that was not served has shown nothing.
        if (reply.Applied != LogIndex.None || reply is { Read: null, Page: null })
        {
            seen?.Note(bucket, reply.Applied);
        }
    }

    /// <returns>False if the request has ended. The split may still be unknown otherwise.</returns>
    private async ValueTask<bool> TryAwaitSplitAsync(RoutePlan plan, RequestClock clock)
    {
        try
        {
            var half = (clock.LastAttempt - client.Now) / 2;
            var wait = half < MaxSilence ? half : MaxSilence;
            await topologyAdopted.TryWaitUntilAsync(() => plan.TryLearnSplit!(plan.Bucket, plan.Splits + 1), wait, clock.Token);
            return true;
        }
        catch (OperationCanceledException) when (clock.Token.IsCancellationRequested)
        {
            clock.ThrowIfCallerCancelled();
            return false;
        }
    }

    /// <returns>False if no time would be left for another attempt, or a throttled request has used up its retries.</returns>
    private async ValueTask<bool> TryPauseAsync<TResult>(RoutePlan plan, RequestTracker<TResult> tracker, AttemptVerdict verdict, RequestClock clock)
        where TResult : class
    {
        var pause = plan.Pause(random);
        if (verdict == AttemptVerdict.Throttled)
        {
            // If an earlier attempt may be in flight, keep retrying until the deadline. Giving up would leave the outcome unknown.
            // A write that waits for capacity keeps a quarter of its time for the commit, because it could otherwise end with an unknown outcome.
            if (tracker.ThrottledCount > options.MaxThrottledRetries && !tracker.MayBeInFlight
                && (!tracker.WaitsForCapacity || clock.LastAttempt - client.Now <= (clock.LastAttempt - clock.Started) / 4))
            {
                return false;
            }

            // Wait for the delay that the replica requested, plus jitter.
            pause += tracker.RetryAfter;
        }

        if (pause >= clock.LastAttempt - client.Now)
        {
            return false;
        }

        try
        {
            await Task.Delay(pause, time, clock.Token);
            return true;
        }
        catch (OperationCanceledException) when (clock.Token.IsCancellationRequested)
        {
            clock.ThrowIfCallerCancelled();
            return false;
        }
    }
}
