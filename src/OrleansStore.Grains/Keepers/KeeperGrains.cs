using Microsoft.Extensions.Logging;
using OrleansStore.Files.Keeping.Hosting;
using OrleansStore.Grains.Buckets;
using OrleansStore.Grains.Placement;

namespace OrleansStore.Grains.Keepers;

/// <summary>Runs the keepers of this silo's buckets in their grains. Safe for concurrent use.</summary>
internal sealed partial class KeeperGrains(IGrainFactory grains, SiloLocator locator, ILogger<KeeperGrains> logger) : IKeeperActors
{
    public async Task StartAsync(BucketId bucket)
    {
        try
        {
            await locator.GrainOf<IKeeperGrain>(grains, bucket).StartAsync();
        }
        catch (Exception reason)
        {
            // The host asks again at its next tick.
            LogCallFailed(BucketGrains.IsFailedCall(reason) ? LogLevel.Debug : LogLevel.Error, reason, bucket);
        }
    }

    [LoggerMessage(EventId = 1, Message = "A call to the keeper of bucket {Bucket} failed")]
    private partial void LogCallFailed(LogLevel level, Exception reason, BucketId bucket);
}
