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

    private static readonly ProgramRelease Old = new(2, 1, "0.1.0");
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
        Assert.True(AreAt(store, 1));

        Restart(store, store[3], ProgramRelease.Current);
        PassTime(store, TimeSpan.FromHours(23));
        Assert.True(AreAt(store, 1));

        // The release before can come back, and the wait begins anew.
        Restart(store, store[2], Old);
        Restart(store, store[2], ProgramRelease.Current);
        PassTime(store, TimeSpan.FromHours(23));
        Assert.True(AreAt(store, 1));

        PassTime(store, TimeSpan.FromHours(2));
        store.World.RunUntil(() => AreAt(store, Newest), Patience);
    }

    // All at once, down and up again: no program that counts the hours has seen the one that does not.
    [Fact]
    public void UpgradedStore_WaitsForADayAnew_WhenTheFirstReleaseHasRunUnseen()
    {
        var store = Formed(Old);
        foreach (var node in store.Nodes)
        {
            Restart(store, node, ProgramRelease.Current);
        }

        PassTime(store, TimeSpan.FromHours(23));
        store.Nodes.ToList().ForEach(store.Kill);
        foreach (var node in store.Nodes)
        {
            node.Disk.Put($"data/dc{node.Number}/formation.bin", AfterAStartOfTheFirstRelease(node.Disk.Content($"data/dc{node.Number}/formation.bin")));
        }

        PassTime(store, TimeSpan.FromHours(48));
        Assert.True(AreAt(store, 1));
        PassTime(store, TimeSpan.FromHours(23));
        Assert.True(AreAt(store, 1));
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
        Assert.True(AreAt(store, 1));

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
        store[3].Program = Old;
        store.Start(store[3]);
        store.World.RunUntil(() => store[3].Links?.Status().All(status => status.State == LinkState.Refused) == true, Patience);
        Assert.All(store[3].Links!.Status(), status => Assert.Contains("start dc3 with release", status.Reason, StringComparison.Ordinal));
        Assert.Equal(FormationPhase.Empty, store[3].Formation!.Own.Phase);

        store.Kill(store[3]);
        store[3].Program = ProgramRelease.Current;
        store.Start(store[3]);
        store.World.RunUntil(() => store[3].Formation?.Own.Phase == FormationPhase.Joining && AreUp(store), Patience);
        Assert.True(AreAt(store, Newest));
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

    /// <summary>The first release finishes a set-up that it finds unfinished, and writes zeros where it knows of nothing; another record it leaves as it
    /// is.</summary>
    private static byte[] AfterAStartOfTheFirstRelease(byte[] record)
    {
        if (record[7] == 0)
        {
            record[7] = 1;
            record.AsSpan(42, 2).Clear();
            BitConverter.TryWriteBytes(record.AsSpan(record.Length - 4), Storage.Checksums.Crc32C.Compute(record.AsSpan(0, record.Length - 4)));
        }

        return record;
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
