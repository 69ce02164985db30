namespace OrleansStore.Grains.Abstractions;

/// <summary>
/// One bucket in one datacenter, as a virtual actor. The replica may be in a silo's memory only while the grain is active there, and deactivating the grain
/// closes the replica.
/// </summary>
/// <remarks>
/// Its key is the bucket's <see cref="BucketId.Packed"/>. There is one per bucket in each cluster; the same key in another cluster is that datacenter's
/// replica. If the silos of a datacenter have their own disks, this key belongs to the founding silo, and the others extend it by their names.
/// </remarks>
[Alias("orleansstore.bucket")]
public interface IBucketGrain : IGrainWithIntegerKey
{
    /// <summary>Ensures that the bucket has an activation.</summary>
    /// <returns>The silo of the activation, as the parsable string of its <see cref="Orleans.Runtime.SiloAddress"/>.</returns>
    [Alias("locate")]
    [ResponseTimeout("00:00:05")]
    ValueTask<string> LocateAsync();

    /// <summary>Wakes the bucket because its due time has come.</summary>
    [Alias("wake")]
    [ResponseTimeout("00:00:05")]
    ValueTask WakeAsync();
}
