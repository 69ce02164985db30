namespace OrleansStore.Service.Replicas.Activation;

/// <summary>Keeps buckets from being loaded while a split creates them. Their inputs wait in their mailboxes. Safe for concurrent use.</summary>
internal sealed class LoadHolds(ActivationQueue activations)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<BucketId, ReplicaLoader?> _held = [];

    public void Hold(BucketId bucket)
    {
        lock (_gate)
        {
            _held.Add(bucket, null);
        }
    }

    /// <summary>Whether the load of a bucket waits for its release.</summary>
    public bool IsWaiting(BucketId bucket)
    {
        lock (_gate)
        {
            return _held.GetValueOrDefault(bucket) is not null;
        }
    }

    public void Enqueue(ReplicaLoader loader)
    {
        lock (_gate)
        {
            if (_held.ContainsKey(loader.Bucket))
            {
                _held[loader.Bucket] = loader;
                return;
            }
        }

        activations.Enqueue(loader);
    }

    public void Release(BucketId bucket)
    {
        ReplicaLoader? loader;
        lock (_gate)
        {
            _held.Remove(bucket, out loader);
        }

        if (loader is not null)
        {
            activations.Enqueue(loader);
        }
    }
}
