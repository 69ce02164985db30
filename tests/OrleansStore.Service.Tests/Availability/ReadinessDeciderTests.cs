using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Tests.Availability;

/// <summary>Which datacenter gets requests, and what operators are told.</summary>
[Trait("Category", "Unit")]
public sealed class ReadinessDeciderTests
{
    private static readonly ReadinessFacts Healthy = new() { IsStorageOpen = true, Buckets = new BucketReach(64, 0, 0) };

    [Fact]
    public void Healthy_IsReady_WithNothingToSay()
    {
        Assert.Same(Readiness.Ready, ReadinessDecider.Decide(Healthy));
        Assert.Null(Readiness.Ready.NotReadyReason);
    }

    [Fact]
    public void WhatOthersDoBetter_Blocks()
    {
        AssertBlocks(ReadinessCodes.Stopping, Healthy with { IsStopping = true });
        AssertBlocks(ReadinessCodes.NotFormed, new ReadinessFacts { WaitsFor = "no hello of dc3 yet" });
        AssertBlocks(ReadinessCodes.Opening, new ReadinessFacts());
        AssertBlocks(ReadinessCodes.StorageFailed, Healthy with { StorageFailure = "A sync failed.", StorageImpediment = "It waits." });
        AssertBlocks(ReadinessCodes.StorageStalled, Healthy with { StorageImpediment = "It waits." });
        AssertBlocks(ReadinessCodes.Joining, Healthy with { Joining = new JoinProgress(48, 64) });
        AssertBlocks(ReadinessCodes.NoMajority, Healthy with { Buckets = new BucketReach(64, 33, 0) });
    }

    [Fact]
    public void WhatOthersMakeUpFor_OrAllHaveInCommon_Warns()
    {
        AssertWarns(ReadinessCodes.BucketsWithoutMajority, Healthy with { Buckets = new BucketReach(64, 32, 0) });
        AssertWarns(ReadinessCodes.DatacenterUnreachable, Healthy with { Unreachable = [new UnreachableDatacenter("dc3", "reset")] });
        AssertWarns(ReadinessCodes.ReplicasFailed, Healthy with { FailedReplicas = 2 });
        AssertWarns(ReadinessCodes.DiskFull, Healthy with { IsDiskFull = true });
        AssertWarns(ReadinessCodes.MemoryShort, Healthy with { IsMemoryShort = true });
        AssertWarns(ReadinessCodes.ClockOff, Healthy with { ClockComplaint = "It is off by 3 s." });
    }

    [Fact]
    public void LostBuckets_AreTold_BesideTheMissingMajority()
    {
        var readiness = ReadinessDecider.Decide(Healthy with { Buckets = new BucketReach(64, 64, 12) });
        Assert.Equal([ReadinessCodes.NoMajority, ReadinessCodes.BucketsLost], readiness.Reasons.Select(reason => reason.Code));
    }

    [Fact]
    public void Sentences_HaveTheFigures_AndWhyOthersAreAway()
    {
        Assert.Equal(
            "This datacenter is joining the store: 48 of 64 buckets have been copied.",
            ReadinessDecider.Decide(Healthy with { Joining = new JoinProgress(48, 64) }).NotReadyReason);
        var cut = Healthy with { Buckets = new BucketReach(64, 64, 0),
            Unreachable = [new UnreachableDatacenter("dc2", "The certificate is not trusted."), new UnreachableDatacenter("dc3", null)] };
        Assert.Equal(
            "For 64 of 64 buckets, no majority of the replicas can be reached; dc2: The certificate is not trusted; dc3: no connection.",
            ReadinessDecider.Decide(cut).NotReadyReason);
    }

    private static void AssertBlocks(string code, ReadinessFacts facts)
    {
        var readiness = ReadinessDecider.Decide(facts);
        Assert.False(readiness.IsReady);
        Assert.Equal([(code, true)], readiness.Reasons.Select(reason => (reason.Code, reason.IsBlocking)));
        Assert.Equal(readiness.Reasons[0].Text, readiness.NotReadyReason);
    }

    private static void AssertWarns(string code, ReadinessFacts facts)
    {
        var readiness = ReadinessDecider.Decide(facts);
        Assert.True(readiness.IsReady);
        Assert.Equal([(code, false)], readiness.Reasons.Select(reason => (reason.Code, reason.IsBlocking)));
        Assert.Null(readiness.NotReadyReason);
    }
}
