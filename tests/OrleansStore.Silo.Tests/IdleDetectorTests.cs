using OrleansStore.Service.Replicas;
using OrleansStore.Silo.Hosting;

namespace OrleansStore.Silo.Tests;

[Trait("Category", "Unit")]
public sealed class IdleDetectorTests
{
    private const long Heap = 100L << 20;

    private static readonly BucketActivity Awake = new(InMemory: 64, Awake: 1);
    private static readonly BucketActivity Asleep = new(InMemory: 64, Awake: 0);

    [Fact]
    public void Collection_IsDue_OnceTheProcessSleepsAfterItWasBusy()
    {
        var rest = new IdleDetector();
        Assert.False(rest.IsCollectionDue(Awake, IdleDetector.BusyBytes, Heap));
        for (var look = 1; look < IdleDetector.LooksAsleep; look++)
        {
            Assert.False(rest.IsCollectionDue(Asleep, IdleDetector.BusyBytes, Heap));
        }

        Assert.True(rest.IsCollectionDue(Asleep, IdleDetector.BusyBytes, Heap));
        Assert.False(rest.IsCollectionDue(Asleep, IdleDetector.BusyBytes, Heap));
    }

    // With a million keys it would stop for a second, every few minutes.
    [Fact]
    public void Collection_IsNotDue_WhileTheStoreIsUsedALittle()
    {
        var rest = new IdleDetector();
        for (var look = 1; look < 100; look++)
        {
            Assert.False(rest.IsCollectionDue(look % IdleDetector.LooksAsleep != 0 ? Asleep : Awake, look * IdleDetector.QuietBytes, Heap));
        }
    }

    // Reads of the local replica wake no bucket.
    [Fact]
    public void Collection_IsNotDue_WhileMuchIsReadFromBucketsThatSleep()
    {
        var rest = new IdleDetector();
        for (var look = 1; look < 100; look++)
        {
            Assert.False(rest.IsCollectionDue(Asleep, look * (IdleDetector.QuietBytes + 1), Heap));
        }
    }

    // What they leave behind would stay until the process is busy again.
    [Fact]
    public void Collection_IsDue_OnceReplicasHaveLeftMemory()
    {
        var rest = new IdleDetector();
        for (var look = 0; look < 2 * IdleDetector.LooksAsleep; look++)
        {
            Assert.False(rest.IsCollectionDue(Asleep, 0, Heap));
        }

        Assert.True(rest.IsCollectionDue(new BucketActivity(InMemory: 60, Awake: 0), 0, Heap));
        Assert.False(rest.IsCollectionDue(new BucketActivity(InMemory: 60, Awake: 0), 0, Heap));
    }

    [Fact]
    public void Collection_IsNotDue_WhereItWouldGiveLittleOrTakeTooLong()
    {
        var rest = new IdleDetector();
        for (var look = 0; look < IdleDetector.LooksAsleep; look++)
        {
            Assert.False(rest.IsCollectionDue(Asleep, IdleDetector.BusyBytes - 1, Heap));
        }

        Assert.False(rest.IsCollectionDue(Asleep, IdleDetector.BusyBytes, IdleDetector.MaxHeapBytes + 1));
        Assert.True(rest.IsCollectionDue(Asleep, IdleDetector.BusyBytes, IdleDetector.MaxHeapBytes));
    }
}
