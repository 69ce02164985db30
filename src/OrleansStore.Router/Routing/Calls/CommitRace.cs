using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Engine;

namespace OrleansStore.Service.Routing.Calls;

/// <summary>Sends a write to a distant leader, and takes the result from the follower in this datacenter if that one commits it first.</summary>
internal sealed class CommitRace(IBucketClient client, RouterMetrics metrics)
{
    /// <summary>Whether a caller waits for a request, and a follower can recognize its entry.</summary>
    public static bool Suits(BucketRequest request) => request is WriteRequest { Identity.Id.Form: not RequestIdForm.None }
        or PartRequest { Command: PrepareCommand } or PartRequest { Waits: false, Command: ResolveCommand { Verdict: PartVerdict.Commit } }
        || (request is WriteRequest step && IndexStep.IsClaim(step.Transaction));

    /// <summary>Performs one attempt of a request that names its <see cref="BucketRequest.Nearby"/> replica. The slower call ends by itself.</summary>
    public async ValueTask<CallResult> RunAsync(SiloId leader, RoutePlan plan, BucketRequest request, RequestContext context, CancellationToken token)
    {
        // The entry of a request that waits for locked keys may come at any time.
        var copy = request is PartRequest { Waits: true } ? request : request with { Deadline = client.Now + plan.NearbyTimeout };
        var nearby = client.CallAsync(request.Nearby, plan.Bucket, copy, context with { Trace = null }, token).AsTask();
        var distant = client.CallAsync(leader, plan.Bucket, request, context, token).AsTask();

        // Only the results of applied entries have copies. A refusal of the follower says nothing about the write.
        if (await Task.WhenAny(distant, nearby) == nearby
            && await nearby is { Reply: { Write.DurableCopies: > 0 } or { Vote.Result.DurableCopies: > 0 } } result)
        {
            metrics.CountFollowerCommit();
            return result;
        }

        return await distant;
    }
}
