using OrleansStore.Service.Engine;

namespace OrleansStore.Grains.Buckets;

/// <summary>Sends the operations of an operator to the grain of a bucket, on any silo of the cluster.</summary>
internal sealed class GrainAdministration(IBucketReplicaGrain grain, BucketId bucket) : IBucketAdministration
{
    public Task<BucketDetails> GetStatusAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        CallAsync(() => grain.GetStatusAsync(timeout), ErrorCode.Unavailable, timeout, cancellationToken);

    public Task<BucketDetails> TakeSnapshotAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        CallAsync(() => grain.TakeSnapshotAsync(timeout), ErrorCode.OutcomeUnknown, timeout, cancellationToken);

    public Task<BucketDetails> TransferLeadershipAsync(string datacenter, TimeSpan timeout, CancellationToken cancellationToken) =>
        CallAsync(() => grain.TransferLeadershipAsync(datacenter, timeout), ErrorCode.OutcomeUnknown, timeout, cancellationToken);

    private async Task<BucketDetails> CallAsync(Func<Task<byte[]>> call, ErrorCode codeOfFailedCall, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            return AdministrationReply.Decode(await call().WaitAsync(timeout, cancellationToken));
        }
        catch (Exception reason) when (reason is not StoreException && !cancellationToken.IsCancellationRequested)
        {
            throw new StoreException(
                codeOfFailedCall, $"The call to the grain of bucket {bucket.Number} failed. Try again. The cause: {reason.Message}", isTransient: true, reason);
        }
    }
}
