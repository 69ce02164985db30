namespace OrleansStore.Grains.Placement;

/// <summary>
/// The bucket count that the placement director uses. It is the default count until this silo's store is known, which at worst places a bucket on a different
/// silo than it would later.
/// </summary>
internal sealed class StoreTopologyHint
{
    private volatile int _bucketCount = OrleansStore.Placement.BucketCount.Default.Value;

    public int BucketCount
    {
        get => _bucketCount;
        set => _bucketCount = value;
    }
}
