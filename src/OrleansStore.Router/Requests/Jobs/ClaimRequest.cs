using OrleansStore.Contract;
using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Routing.Jobs;

namespace OrleansStore.Service.Requests.Jobs;

/// <summary>Starts attempts at due jobs, and waits for one if the caller allows that.</summary>
internal sealed class ClaimRequest(QueueCall call, RequestIdentity identity) : QueueRequest(call, identity)
{
    public override bool MayWaitLong => Call.Wait > TimeSpan.Zero;

    public override bool IsLockWaiter => MayWaitLong;

    protected override async Task<object> RunAsync(QueueSteps steps, CancellationToken cancellationToken)
    {
        var claim = (ClaimBody)Call.Body;
        _ = ClaimTerms.Of(claim, WallTime.Zero);
        _ = StrictBody.CheckRange(Call.Wait, TimeSpan.Zero, QueueLimits.MaxWait, "/wait");
        if (claim.Limit is < 0 or > QueueLimits.MaxClaimedJobs)
        {
            throw new MalformedJsonException($"The value must be a whole number from 0 to {QueueLimits.MaxClaimedJobs}.", "/limit");
        }

        var own = new JobClaim(claim, FindIntent());
        var answer = await (MayWaitLong
            ? Router.QueueWatches.Open(Keys).ClaimAsync(own, () => CreateSteps(cancellationToken), cancellationToken)
            : JobDispatcher.For(Keys, claim).TryClaimAsync(steps, own, await steps.ReadClockAsync()));

        // An earlier attempt may have taken the jobs that this one has not found.
        return answer is { Drain: false } ? answer : await own.RecallAsync(CreateSteps(cancellationToken)) ?? answer ?? new ClaimAnswer([]);
    }
}
