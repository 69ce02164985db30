using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Hosting;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Grains.Buckets;

/// <summary>The bucket grains that are active in this silo. They control which replicas may be in its memory.</summary>
/// <remarks>
/// <para>Loading a replica: (1) An input needs it. (2) The gate calls its grain, which the placement director activates on some silo. (3) If that is this silo,
/// the replica is loaded under the activation. Otherwise its requests are refused as not proposed.</para> <para>Unloading a replica: (1) Its log is closed,
/// after it has slept for a while or when its grain is deactivated externally. (2) The grain is deactivated.</para>
/// </remarks>
internal sealed partial class BucketActivations(IGrainFactory grains, IOptions<OrleansStoreOptions> options, ILogger<BucketActivations> logger)
    : IActivationGate
{
    private readonly ConcurrentDictionary<BucketId, BucketActivation> _active = new();
    private volatile BucketSilo? _buckets;

    /// <summary>How many bucket grains are active in this silo.</summary>
    public int Count => _active.Count;

    /// <inheritdoc/>
    public bool IsShared { get; } = options.Value.IsShared;

    /// <inheritdoc/>
    public bool IsHere(BucketId bucket) => !IsShared || _active.ContainsKey(bucket);

    /// <summary>Sets the buckets whose replicas are closed when their grains are deactivated externally.</summary>
    public void Attach(BucketSilo buckets) => _buckets = buckets;

    /// <inheritdoc/>
    public async ValueTask<IBucketActivation?> EnterAsync(BucketId bucket)
    {
        try
        {
            await grains.GetGrain<IBucketGrain>((long)bucket.Packed).LocateAsync();
        }
        catch (Exception reason) when (reason is OrleansException or TimeoutException or ObjectDisposedException)
        {
            // The silo is stopping, or the cluster membership is changing. The next request tries again.
            LogNotEntered(reason, bucket);
            return null;
        }

        return _active.TryGetValue(bucket, out var activation) && activation.TryEnter() ? activation : null;
    }

    /// <inheritdoc/>
    public async ValueTask<bool> WakeAsync(BucketId bucket)
    {
        try
        {
            await grains.GetGrain<IBucketGrain>((long)bucket.Packed).WakeAsync();
            return true;
        }
        catch (Exception reason) when (reason is OrleansException or TimeoutException or ObjectDisposedException)
        {
            LogNotWoken(reason, bucket);
            return false;
        }
    }

    /// <summary>Wakes a bucket whose grain is active here.</summary>
    public void Wake(BucketId bucket) => _buckets?.Wake(bucket);

    /// <summary>Registers a grain that was activated in this silo.</summary>
    public BucketActivation Admit(BucketId bucket, IGrainContext grain)
    {
        var activation = new BucketActivation(bucket, grain);
        _active[bucket] = activation;
        return activation;
    }

    /// <summary>Unregisters a deactivating grain, and closes its replica if it was loaded under that activation.</summary>
    /// <param name="activation">The result of <see cref="Admit"/>.</param>
    /// <param name="cancellationToken">Cancels the wait. The replica is still closed.</param>
    public async Task DismissAsync(BucketActivation activation, CancellationToken cancellationToken)
    {
        try
        {
            if (activation.End() && _buckets is { } buckets)
            {
                await buckets.CloseAsync(activation.Bucket).WaitAsync(cancellationToken);
            }
        }
        finally
        {
            // The grain is deactivated in any case, so later inputs for the bucket belong to another silo.
            _active.TryRemove(KeyValuePair.Create(activation.Bucket, activation));
        }
    }

    [LoggerMessage(1, LogLevel.Debug, "Bucket {Bucket} did not come into memory")]
    private partial void LogNotEntered(Exception reason, BucketId bucket);

    [LoggerMessage(2, LogLevel.Debug, "Bucket {Bucket} was not woken")]
    private partial void LogNotWoken(Exception reason, BucketId bucket);
}
