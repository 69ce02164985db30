using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Grains.Buckets;

/// <summary>Connects the store in this silo to the bucket grains of the cluster, and tracks those that are active here. Safe for concurrent use.</summary>
/// <remarks>
/// To load a replica, the store calls <see cref="EnterAsync"/>, which activates the grain on some silo. If that is this silo, the replica is loaded under the
/// activation. Otherwise its requests are refused as not proposed.
/// </remarks>
internal sealed partial class BucketGrains(bool isShared, IGrainFactory grains, StoreSilos silos, ILogger<BucketGrains> logger) : IActivationGate, IBucketActors
{
    private readonly ConcurrentDictionary<BucketId, BucketGrain> _active = new();
    private volatile BucketSilo? _replicas;

    /// <summary>The runtime of this silo's replicas; null until the store has started.</summary>
    public BucketSilo? Replicas { get => _replicas; set => _replicas = value; }

    /// <summary>How many bucket grains are active in this silo.</summary>
    public int Count => _active.Count;

    public bool IsShared => isShared;

    public bool CanExecute => silos.HaveReplicaGrains;

    IBucketActors IActivationGate.Actors => this;

    public bool IsHere(BucketId bucket) => !IsShared || _active.ContainsKey(bucket);

    public async ValueTask<IBucketActivation?> EnterAsync(BucketId bucket)
    {
        // Try the local grain first. If Orleans is about to deactivate it, a new call would wait for a running call that needs the replica.
        return TryOwn() ?? (await LocateAsync(bucket) is null ? null : TryOwn());

        BucketGrain? TryOwn() => _active.TryGetValue(bucket, out var grain) && grain.TryOwnReplica() ? grain : null;
    }

    /// <summary>Activates the grain of a bucket if necessary.</summary>
    /// <returns>The address of its silo. Null if this silo is stopping or the cluster membership is changing; the next request tries again.</returns>
    public async ValueTask<string?> LocateAsync(BucketId bucket)
    {
        try
        {
            return await grains.GetGrain<IBucketGrain>((long)bucket.Packed).LocateAsync();
        }
        catch (Exception reason) when (IsFailedCall(reason))
        {
            LogCallFailed(LogLevel.Debug, reason, bucket);
            return null;
        }
    }

    public async ValueTask<bool> WakeAsync(BucketId bucket)
    {
        try
        {
            await grains.GetGrain<IBucketGrain>((long)bucket.Packed).WakeAsync();
            return true;
        }
        catch (Exception reason) when (IsFailedCall(reason))
        {
            LogCallFailed(LogLevel.Debug, reason, bucket);
            return false;
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<byte[]?> ExecuteAsync(BucketId bucket, byte[] request)
    {
        try
        {
            return await grains.GetGrain<IBucketReplicaGrain>((long)bucket.Packed).ExecuteAsync(request);
        }
        catch (Exception reason)
        {
            // Any exception leaves the outcome unknown, even a rejection: Orleans also rejects the messages that were in flight on a broken connection.
            LogCallFailed(IsFailedCall(reason) ? LogLevel.Debug : LogLevel.Error, reason, bucket);
            return null;
        }
    }

    public IBucketAdministration AdministrationOf(BucketId bucket) => IsHere(bucket) || CanExecute
        ? new GrainAdministration(grains.GetGrain<IBucketReplicaGrain>((long)bucket.Packed), bucket)
        : throw new StoreException(
            ErrorCode.NotUpgraded, "A silo of this datacenter runs an older release, or has only just joined. Try again when all its silos are upgraded.");

    public void Register(BucketId bucket, BucketGrain grain) => _active[bucket] = grain;

    public void Unregister(BucketId bucket, BucketGrain grain) => _active.TryRemove(KeyValuePair.Create(bucket, grain));

    /// <summary>Returns whether an exception indicates a failed call to another silo rather than a bug.</summary>
    public static bool IsFailedCall(Exception reason) =>
        reason is OrleansException or TimeoutException or InvalidOperationException or OperationCanceledException or StoreException;

    [LoggerMessage(EventId = 1, Message = "A call to the grain of bucket {Bucket} failed")]
    private partial void LogCallFailed(LogLevel level, Exception reason, BucketId bucket);
}
