using Microsoft.Extensions.Logging;
using OrleansStore.Files.Keeping.Hosting;
using OrleansStore.Grains.Buckets;

namespace OrleansStore.Grains.Keepers;

/// <summary>Runs the keepers of this silo's buckets in their grains. Safe for concurrent use.</summary>
internal sealed partial class KeeperGrains(IGrainFactory grains, ILogger<KeeperGrains> logger) : IKeeperActors
{
    public async Task StartAsync(BucketId bucket)
    {
        try
        {
            await grains.GetGrain<IKeeperGrain>((long)bucket.Packed).StartAsync();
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
