using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Placement;
using OrleansStore.Placement;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Grains.Buckets;

/// <summary>Connects the store in this silo to the bucket grains of the cluster, and tracks those that are active here. Safe for concurrent use.</summary>
/// <remarks>
/// To load a replica, the store calls <see cref="EnterAsync"/>, which activates the grain on some silo. If that is this silo, the replica is loaded under the
/// activation. Otherwise its requests are refused as not proposed.
/// </remarks>
internal sealed partial class BucketGrains(SiloLocator locator, IGrainFactory grains, ILogger<BucketGrains> logger)
    : IActivationGate, IBucketActors
{
    // A sibling that has restarted is linked before the cluster knows its new generation. After a failed call, requests use the link for this long.
    private static readonly TimeSpan AvoidFor = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<SiloId, long> _failedAt = new();
    private readonly ConcurrentDictionary<BucketId, BucketGrain> _active = new();
    private volatile BucketSilo? _replicas;

    /// <summary>The runtime of this silo's replicas; null until the store has started.</summary>
    public BucketSilo? Replicas { get => _replicas; set => _replicas = value; }

    /// <summary>How many bucket grains are active in this silo.</summary>
    public int Count => _active.Count;

    public bool IsShared => locator.IsShared;

    IBucketActors IActivationGate.Actors => this;

    public bool CanReach(StoreSilo sibling) =>
        (!_failedAt.TryGetValue(sibling.Id, out var failed) || Stopwatch.GetElapsedTime(failed) > AvoidFor) && locator.Find(sibling) is not null;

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
            return await locator.GrainOf<IBucketGrain>(grains, bucket).LocateAsync();
        }
        catch (Exception reason) when (IsFailedCall(reason))
        {
            Report(reason, bucket);
            return null;
        }
    }

    public async ValueTask<bool> WakeAsync(BucketId bucket)
    {
        try
        {
            await locator.GrainOf<IBucketGrain>(grains, bucket).WakeAsync();
            return true;
        }
        catch (Exception reason) when (IsFailedCall(reason))
        {
            Report(reason, bucket);
            return false;
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<byte[]?> ExecuteAsync(StoreSilo? sibling, BucketId bucket, byte[] request)
    {
        try
        {
            return await locator.GrainOf<IBucketReplicaGrain>(grains, bucket, sibling?.Name).ExecuteAsync(request) ?? Avoid(sibling);
        }
        catch (Exception reason)
        {
            // Any exception leaves the outcome unknown, even a rejection: Orleans also rejects the messages that were in flight on a broken connection.
            Report(reason, bucket);
            return Avoid(sibling);
        }
    }

    /// <summary>Reports the failure of a one-way call. The task does not fault.</summary>
    public async Task ObserveAsync(ValueTask call, BucketId bucket)
    {
        try
        {
            await call;
        }
        catch (Exception reason)
        {
            Report(reason, bucket);
        }
    }

    public IBucketAdministration AdministrationOf(StoreSilo? sibling, BucketId bucket) =>
        new GrainAdministration(locator.GrainOf<IBucketReplicaGrain>(grains, bucket, sibling?.Name), bucket);

    public void Dismiss(BucketId bucket) => _active.GetValueOrDefault(bucket)?.LeaveUnlessOwner();

    public void Register(BucketId bucket, BucketGrain grain) => _active[bucket] = grain;

    public void Unregister(BucketId bucket, BucketGrain grain) => _active.TryRemove(KeyValuePair.Create(bucket, grain));

    /// <summary>Returns whether an exception indicates a failed call to another silo rather than a bug.</summary>
    public static bool IsFailedCall(Exception reason) =>
        reason is OrleansException or TimeoutException or InvalidOperationException or OperationCanceledException or StoreException;

    private void Report(Exception reason, BucketId bucket)
    {
        LogCallFailed(IsFailedCall(reason) ? LogLevel.Debug : LogLevel.Error, reason, bucket);
        Replicas?.ReportFailedActorCall(reason);
    }

    private byte[]? Avoid(StoreSilo? sibling)
    {
        if (sibling is not null)
        {
            _failedAt[sibling.Id] = Stopwatch.GetTimestamp();
        }

        return null;
    }

    [LoggerMessage(EventId = 1, Message = "A call to the grain of bucket {Bucket} failed")]
    private partial void LogCallFailed(LogLevel level, Exception reason, BucketId bucket);
}
