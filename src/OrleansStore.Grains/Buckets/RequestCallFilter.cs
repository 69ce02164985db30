namespace OrleansStore.Grains.Buckets;

/// <summary>Delivers the requests of a call to a bucket grain at once if a filter of the application has failed or dropped it.</summary>
/// <remarks>The call is one-way, so its sender learns nothing of that. This filter must be registered before all others.</remarks>
internal sealed class RequestCallFilter : IIncomingGrainCallFilter
{
    public Task Invoke(IIncomingGrainCallContext context) =>
        context.Grain is BucketGrain grain && context.Request.GetInterfaceType() == typeof(IBucketRequestGrain) ? ServeAsync(context, grain) : context.Invoke();

    private static async Task ServeAsync(IIncomingGrainCallContext context, BucketGrain grain)
    {
        var requests = context.Request.GetArgument(0) as GatheredRequests?;
        try
        {
            await context.Invoke();
        }
        catch (Exception reason)
        {
            grain.Rescue(requests?.Batch, reason);
            throw;
        }

        grain.Rescue(requests?.Batch, reason: null);
    }
}
