using System.Text;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>Datacenters are upgraded one after the other, go back and are upgraded again while clients write. The old program is this one with a lower level:
/// its replicas stop at what is above.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow")]
public sealed class UpgradeTests
{
    private const int Buckets = 8;

    private static readonly ProgramRelease Old = ProgramRelease.Oldest;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Dictionary<StoreKey, string> _acknowledged = [];

    [Fact]
    public void NewStore_HasItsBucketsAtTheNewestLevel_FromTheFirstWriteOn()
    {
        using var store = new VirtualCluster(new() { BucketCount = Buckets });
        Write(store, 2, "first");
        AwaitLevel(store, FeatureLevels.Supported);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Store_LosesNothing_WhenItIsUpgradedForthAndBackUnderLoad(ulong seed)
    {
        using var store = new VirtualCluster(new() { Seed = seed, BucketCount = Buckets, Program = Old });
        Upgrade(store, 1, ProgramRelease.Current);
        Upgrade(store, 2, ProgramRelease.Current);
        Upgrade(store, 1, Old);
        Upgrade(store, 3, ProgramRelease.Current);
        Upgrade(store, 1, ProgramRelease.Current);
        Upgrade(store, 2, Old);
        Upgrade(store, 2, ProgramRelease.Current);
        Assert.Equal([FeatureLevels.Oldest], LevelsOf(store).Distinct());
        Assert.Contains(store[1].Store.Readiness.Reasons, reason => reason is { Code: ReadinessCodes.UpgradePending, IsBlocking: false });

        Assert.False(Finalize(store, 3).IsPending);
        store.World.RunUntil(() => Enumerable.Range(1, 3).All(number => store[number].Uplink.FeatureFloor == FeatureLevels.Supported), Patience);

        // The restarts have put a datacenter on probation.
        store.RunUntil(() => store[1].Store.Readiness.Reasons.IsEmpty, 3 * Patience);
        WriteToAll(store);
        AwaitLevel(store, FeatureLevels.Supported);
        AssertNothingIsLost(store);
    }

    [Fact]
    public void Upgrade_IsNotFinished_WhileADatacenterRunsAnOlderRelease_OrIsAway()
    {
        using var store = new VirtualCluster(new() { Seed = 5, BucketCount = 1, Program = Old });
        store.Upgrade(1, ProgramRelease.Current);
        store.Upgrade(2, ProgramRelease.Current);
        store.AwaitReady();
        var version = store.Run(1, static (datacenter, _) => datacenter.GetVersionAsync());
        Assert.Equal(
            (FeatureLevels.Oldest, true, "dc3 runs release 0.9.0, which supports feature level 9."), (version.Level, version.CanGoBack, version.WaitsFor));
        Assert.Equal(ErrorCode.NotUpgraded, TryFinalize(store, 1));

        store.Upgrade(3, ProgramRelease.Current);
        store.AwaitReady();
        store.Kill(2, CrashLoss.Nothing);
        store.World.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(ErrorCode.NotUpgraded, TryFinalize(store, 1));
        store.Start(2);
        store.AwaitReady();
        store.World.RunUntil(() => store[1].Buckets.Links().All(link => link.State == LinkState.Up), Patience);
        store.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Null(TryFinalize(store, 1));
    }

    private static ErrorCode? TryFinalize(VirtualCluster store, int number) => store.Run(number, static async (datacenter, _) =>
    {
        try
        {
            await datacenter.FinalizeUpgradeAsync(default);
            return (ErrorCode?)null;
        }
        catch (StoreException reason)
        {
            return reason.Code;
        }
    });

    // A datacenter that comes anew has the store's floor before it has any of its data.
    [Fact]
    public void EmptyDatacenter_GetsWhatTheBucketsHold_AtTheirLevel()
    {
        using var store = new VirtualCluster(new() { Seed = 3, BucketCount = Buckets });
        WriteToAll(store);
        store.Replace(2);
        store.AwaitReady();
        Assert.Equal(FeatureLevels.Supported, store[2].Uplink.FeatureFloor);
        store.Kill(1, CrashLoss.All);
        WriteToAll(store, through: 2);
        AssertNothingIsLost(store, 2, 3);
    }

    [Fact]
    public void SleepingBucket_Rises_WithTheFirstCommandThatWakesIt()
    {
        using var store = new VirtualCluster(new() { Seed = 4, BucketCount = 1, Program = Old });
        Write(store, 1, "before");
        for (var number = 1; number <= 3; number++)
        {
            Upgrade(store, number, ProgramRelease.Current);
        }

        var bucket = new BucketId(0);
        store.World.RunUntil(() => !IsAwake(store, bucket), Patience);
        Finalize(store, 1);
        store.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.False(IsAwake(store, bucket));
        Write(store, 1, "after");
        AwaitLevel(store, FeatureLevels.Supported);
    }

    private static bool IsAwake(VirtualCluster store, BucketId bucket) => Enumerable.Range(1, 3).Any(number => store[number].Buckets.IsAwake(bucket));

    /// <summary>Stops a datacenter and starts it under another program, while the next one is written to.</summary>
    private void Upgrade(VirtualCluster store, int number, ProgramRelease program)
    {
        var (isDone, next) = (false, (number % 3) + 1);
        var caller = store[next].Store;
        var writing = store.ProcessOf(next).Start(async () =>
        {
            for (var i = 0; !isDone; i++)
            {
                await WriteAsync(caller, $"{_acknowledged.Count}-{i}");
            }
        });
        store.Upgrade(number, program);
        store.AwaitReady();
        isDone = true;
        store.World.RunUntil(() => writing.IsCompleted, Patience);
        Assert.True(writing.IsCompletedSuccessfully, $"{writing.Exception}");
        Assert.Null(store.Failure);
    }

    private static StoreVersion Finalize(VirtualCluster store, int number) =>
        store.Run(number, static (datacenter, _) => datacenter.FinalizeUpgradeAsync(default));

    private void WriteToAll(VirtualCluster store, int through = 1)
    {
        for (var i = 0; i < 8 * Buckets; i++)
        {
            Write(store, through, $"all-{_acknowledged.Count}-{i}");
        }
    }

    private void Write(VirtualCluster store, int number, string name) => store.Run(number, async (datacenter, _) =>
    {
        await WriteAsync(datacenter, name);
        return 0;
    });

    private async Task WriteAsync(Service.IStoreService store, string name)
    {
        var key = StoreKey.FromText(name);
        var written = await store.WriteAsync(
            Transaction.Of(Operation.Put(key, Encoding.UTF8.GetBytes(name))), default, VirtualCluster.Context(TimeSpan.FromSeconds(5)), default);
        if (written.Result.Status == WriteStatus.Applied)
        {
            _acknowledged[key] = name;
        }
    }

    // Followers apply a little later what was acknowledged.
    private static void AwaitLevel(VirtualCluster store, ushort level) =>
        store.World.RunUntil(() => LevelsOf(store).Distinct().SequenceEqual([level]), Patience);

    /// <summary>The levels of all buckets that are in memory, in all datacenters that hold anything of them.</summary>
    private static IEnumerable<ushort> LevelsOf(VirtualCluster store) =>
        from number in Enumerable.Range(1, store.Count)
        from bucket in Enumerable.Range(0, store[number].BucketCount)
        let view = store[number].Buckets.ViewOf(new BucketId((uint)bucket))
        where view is { Revision.Value: > 0 }
        select view.FeatureLevel;

    private void AssertNothingIsLost(VirtualCluster store, params int[] through)
    {
        Assert.InRange(_acknowledged.Count, 40, int.MaxValue);
        foreach (var number in through.Length == 0 ? [1, 2, 3] : through)
        {
            foreach (var (key, value) in _acknowledged)
            {
                var read = store.Run(number, (datacenter, context) => datacenter.ReadAsync(key, ReadConsistency.Linearizable, context, default));
                Assert.Equal((ReadStatus.Found, value), (read.Result.Status, Encoding.UTF8.GetString((read.Result.Record?.Value ?? default).Span)));
            }
        }
    }
}
