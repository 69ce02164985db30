using OrleansStore.Buckets.StateMachine;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Peers;

namespace OrleansStore.Embedded.Tests.Identity;

/// <summary>The feature level of the data rises once every datacenter runs a release that knows it, and keeps older releases away from then on.</summary>
[Trait("Category", "Simulation")]
public sealed class FloorTests
{
    private const string Record = "data/dc3/formation.bin";
    private const ushort Newest = FeatureLevels.Supported;

    private static readonly ProgramRelease Old = ProgramRelease.Oldest;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    [Fact]
    public void NewStore_IsAtTheNewestLevel_AtOnce()
    {
        using var store = Formed(ProgramRelease.Current);
        store.World.RunUntil(() => AreAt(store, ProgramRelease.Current.Supported), TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void UpgradedStore_Rises_ADayAfterTheLastDatacenterWasUpgraded()
    {
        using var store = Formed(Old);
        Restart(store, store[1], ProgramRelease.Current);
        Restart(store, store[2], ProgramRelease.Current);
        PassTime(store, TimeSpan.FromHours(48));
        Assert.True(AreAt(store, Old.Supported));

        Restart(store, store[3], ProgramRelease.Current);
        PassTime(store, TimeSpan.FromHours(23));
        Assert.True(AreAt(store, Old.Supported));

        // The release before can come back, and the wait begins anew.
        Restart(store, store[2], Old);
        Restart(store, store[2], ProgramRelease.Current);
        PassTime(store, TimeSpan.FromHours(23));
        Assert.True(AreAt(store, Old.Supported));

        PassTime(store, TimeSpan.FromHours(2));
        store.World.RunUntil(() => AreAt(store, Newest), Patience);
    }

    [Fact]
    public void UpgradedStore_Rises_WhenAnOperatorAsks_AndAllAreThere()
    {
        using var store = Formed(Old);
        Restart(store, store[1], ProgramRelease.Current);
        Restart(store, store[2], ProgramRelease.Current);
        Ask(store[1]);
        store.World.RunFor(TimeSpan.FromSeconds(2));
        Assert.True(AreAt(store, Old.Supported));

        Restart(store, store[3], ProgramRelease.Current);
        Ask(store[1]);
        store.World.RunUntil(() => AreAt(store, Newest), Patience);
        Assert.All(store.Nodes, node => Assert.Contains(node.Logger.Lines, line => line.Id == 6111));
    }

    [Fact]
    public void OlderProgram_IsRefused_AndChangesNothing_WhereTheDataHaveRisen()
    {
        using var store = Formed(ProgramRelease.Current);
        store.World.RunUntil(() => AreAt(store, Newest), Patience);
        store.Kill(store[3]);
        var before = store[3].Disk.Content(Record);
        store[3].Program = Old;
        store.Start(store[3]);
        store.World.RunUntil(() => store[3].Failure is not null, Patience);

        var failure = Assert.IsType<StoreException>(store[3].Failure);
        Assert.Equal(ErrorCode.UnsupportedFormat, failure.Code);
        Assert.Contains($"Start release {ProgramRelease.Current.Name} or a later one", failure.Message, StringComparison.Ordinal);
        Assert.Equal(before, store[3].Disk.Content(Record));

        store.Kill(store[3]);
        store[3].Program = ProgramRelease.Current;
        store.Start(store[3]);
        store.World.RunUntil(() => AreUp(store), Patience);
    }

    [Fact]
    public void EmptyDatacenter_JoinsAtTheFloorOfTheStore_AndNotWithAnOlderProgram()
    {
        using var store = Formed(ProgramRelease.Current);
        store.World.RunUntil(() => AreAt(store, Newest), Patience);
        store.Kill(store[3]);
        store[3].Disk = VirtualStore.EmptyDisk(99);
        store[3].Program = new ProgramRelease(LinkLevel: 9, Supported: 8, "0.8.0");
        store.Start(store[3]);
        store.World.RunUntil(() => store[3].Links?.Status().All(status => status.State == LinkState.Refused) == true, Patience);
        store.World.RunUntil(() => store[1].Links!.Status()[1].State == LinkState.Refused, Patience);
        Assert.All(
            store[3].Links!.Status().Append(store[1].Links!.Status()[1]),
            status => Assert.Matches(@"dc3 runs release 0\.8, but dc[12] needs peers of release 0\.9\.0 or later; stop all servers", status.Reason));
        Assert.Equal(FormationPhase.Empty, store[3].Formation!.Own.Phase);

        store.Kill(store[3]);
        store[3].Program = ProgramRelease.Current;
        store.Start(store[3]);
        store.World.RunUntil(() => store[3].Formation?.Own.Phase == FormationPhase.Joining && AreUp(store), Patience);
        Assert.True(AreAt(store, Newest));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(7, 7)]
    [InlineData(8, 7)]
    [InlineData(8, 8)]
    public void OlderData_IsRaisedToTheOldestLevel_WithoutAPeer_AndThenWaitsADay(ushort own, ushort common)
    {
        using var store = Formed(Old);
        store.Nodes.ToList().ForEach(store.Kill);
        foreach (var node in store.Nodes)
        {
            var path = $"data/dc{node.Number}/formation.bin";
            var levels = own == FeatureLevels.Initial ? MinimumFeatureLevels.Initial : new MinimumFeatureLevels(own, common, $"0.{own}.0");
            node.Disk.Put(path, (FormationRecord.Decode(path, node.Disk.Content(path)) with { MinimumLevels = levels }).Encode());
            node.Program = ProgramRelease.Current;
        }

        store.Start(store[3]);
        store.World.RunUntil(() => store[3].Formation?.Own.HoldsStore == true, Patience);
        Assert.Equal(new MinimumFeatureLevels(9, 9, "0.9.0"), FormationRecord.Decode(Record, store[3].Disk.Content(Record)).MinimumLevels);

        store.Start(store[1]);
        store.Start(store[2]);
        store.World.RunUntil(() => AreUp(store), Patience);
        PassTime(store, TimeSpan.FromHours(23));
        Assert.True(AreAt(store, Old.Supported));
    }

    [Fact]
    public void Floor_IsKnown_WhileTheOthersAreAway()
    {
        using var store = Formed(ProgramRelease.Current);
        store.World.RunUntil(() => AreAt(store, Newest), Patience);
        store.Nodes.ToList().ForEach(store.Kill);
        store.Start(store[2]);
        store.World.RunUntil(() => store[2].Formation?.Own.HoldsStore == true, Patience);
        Assert.Equal(Newest, store[2].Formation!.FeatureFloor);
    }

    [Fact]
    public void Record_OfALaterFormat_IsRefused_ByTheNameOfItsRelease()
    {
        using var store = Formed(ProgramRelease.Current);
        store.World.RunUntil(() => AreAt(store, Newest), Patience);
        var bytes = store[3].Disk.Content(Record);
        Assert.Equal(bytes, FormationRecord.Decode(Record, bytes).Encode());
        Assert.Equal(2, bytes[4]);

        bytes[4] = 9;
        BitConverter.TryWriteBytes(bytes.AsSpan(bytes.Length - 4), Storage.Checksums.Crc32C.Compute(bytes.AsSpan(0, bytes.Length - 4)));
        var failure = Assert.Throws<StoreException>(() => FormationRecord.Decode(Record, bytes));
        Assert.Equal($"{Record} has format version 9; this release reads up to 5. Start release {ProgramRelease.Current.Name} or a later one.",
            failure.Message);
    }

    private static VirtualStore Formed(ProgramRelease program)
    {
        var store = new VirtualStore(3);
        store.Nodes.ToList().ForEach(node => node.Program = program);
        store.StartAll();
        store.RunUntilFormed();
        store.World.RunUntil(() => AreUp(store), Patience);
        return store;
    }

    private static void Restart(VirtualStore store, VirtualStore.Node node, ProgramRelease program)
    {
        store.Kill(node);
        node.Program = program;
        store.Start(node);
        store.World.RunUntil(() => AreUp(store), Patience);
        store.World.RunFor(TimeSpan.FromSeconds(1));
    }

    /// <summary>Lets hours pass in which nothing runs, and then starts all anew: heartbeats of a day would take as long as a test may.</summary>
    private static void PassTime(VirtualStore store, TimeSpan time)
    {
        store.Nodes.ToList().ForEach(store.Kill);
        store.World.RunFor(time);
        store.StartAll();
        store.World.RunUntil(() => AreUp(store), Patience);
        store.World.RunFor(TimeSpan.FromSeconds(1));
    }

    private static void Ask(VirtualStore.Node node) => node.Process!.Start(() =>
    {
        node.Formation!.FinalizeUpgrade();
        return Task.CompletedTask;
    });

    private static bool AreUp(VirtualStore store) => store.Nodes.All(node => node.Links?.Status().All(status => status.State == LinkState.Up) == true);

    private static bool AreAt(VirtualStore store, int level) => store.Nodes.All(node => node.Formation!.FeatureFloor == level);
}
