using OrleansStore.Service.Engine;

namespace OrleansStore.Grains.Buckets;

/// <summary>One activation of a bucket grain in this silo. It tracks whether the replica was loaded under this activation.</summary>
internal sealed class BucketActivation(BucketId bucket, IGrainContext grain) : IBucketActivation
{
    private static readonly DeactivationReason Asleep = new(DeactivationReasonCode.ApplicationRequested, "The bucket is not in memory any more.");

    private readonly Lock _gate = new();
    private bool _isEntered;
    private bool _isOver;

    public BucketId Bucket => bucket;

    /// <summary>Admits the replica into memory under this activation.</summary>
    /// <returns>False once the grain is deactivating. Another activation then admits the replica, or already has.</returns>
    public bool TryEnter()
    {
        lock (_gate)
        {
            _isEntered = !_isOver;
            return _isEntered;
        }
    }

    /// <summary>Ends the activation, so that it admits no replica any more.</summary>
    /// <returns>Whether the replica is in memory under this activation and must be closed first.</returns>
    public bool End()
    {
        lock (_gate)
        {
            _isOver = true;
            return _isEntered;
        }
    }

    /// <inheritdoc/>
    public void Leave()
    {
        lock (_gate)
        {
            // Stop admitting requests before deactivating the grain. A request that arrives in between gets the next activation.
            (_isEntered, _isOver) = (false, true);
        }

        grain.Deactivate(Asleep, CancellationToken.None);
    }
}
