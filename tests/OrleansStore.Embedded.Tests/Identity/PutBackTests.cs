using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Peers;
using OrleansStore.Storage.Folders;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Identity;

/// <summary>Data folders that are put back to an earlier time: noticed by what the other datacenters remember, and by nothing else taken for it.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow")]
public sealed class PutBackTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    [Fact]
    public void OlderFolder_IsNoticed_SetAside_AndJoinsAnew()
    {
        using var store = Formed();
        var old = store[3].Formation!.Own.Incarnation;
        PutBack(store, 3);

        RunOn(store, () => store[3].Formation?.Own.Phase == FormationPhase.Joining && AllUp(store));

        Assert.NotEqual(old, store[3].Formation!.Own.Incarnation);
        Assert.Contains(store[3].Logger.Lines, line => line.Id == 6104);
        Assert.Contains(store[3].Disk.Files(), file => file.Path == $"data/dc3/store.json.{old}");
        Assert.Contains(store[3].Disk.Files(), file => file.Path.StartsWith($"data/dc3/wal.{old}/", StringComparison.Ordinal));
    }

    [Fact]
    public void OlderFolder_StaysSilent_UntilEveryoneElseIsThere()
    {
        using var store = Formed();
        var old = store[3].Formation!.Own.Incarnation;
        store.Kill(store[3]);
        var copy = store[3].Disk.Clone();
        StartAndAwaitLinks(store, 3);
        store.Kill(store[3]);
        store.Kill(store[2]);
        store[3].Disk = copy;
        store.Start(store[3]);

        RunOn(store, () => store[3].Formation is { Formed.IsCompleted: false, WaitsFor.Length: > 0 });
        store.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(old, store[3].Formation!.Own.Incarnation);
        Assert.All(store[3].Links!.Status(), status => Assert.NotEqual(LinkState.Up, status.State));
        Assert.Contains(
            "dc3 was or may have been restored from an older copy", store[1].Links!.Status().Single(status => status.Peer == Identities.Dc(3)).Reason,
            StringComparison.Ordinal);

        store.Start(store[2]);
        RunOn(store, () => store[3].Formation?.Own.Phase == FormationPhase.Joining && AllUp(store));
    }

    [Fact]
    public void CopyOfARunningFolder_IsNoticed_WhenAMarkWasMadeSince()
    {
        using var store = Formed();
        var copy = store[3].Disk.Clone();
        store[3].Process!.Start(() =>
        {
            store[3].Formation!.RequestRestoreMarker();
            return Task.CompletedTask;
        });
        store.World.RunFor(TimeSpan.FromSeconds(1));
        store.Kill(store[3]);
        store[3].Disk = copy;
        store.Start(store[3]);

        RunOn(store, () => store[3].Formation?.Own.Phase == FormationPhase.Joining && AllUp(store));
    }

    [Fact]
    public void WholeStore_Starts_WhenAllFoldersArePutBackTogether()
    {
        using var store = Formed();
        var copies = store.Nodes.Select(node => node.Disk.Clone()).ToList();
        var before = store.Nodes.Select(node => node.Formation!.Own).ToList();
        for (var number = 1; number <= 3; number++)
        {
            store.Kill(store[number]);
            StartAndAwaitLinks(store, number);
        }

        store.Nodes.ToList().ForEach(store.Kill);
        foreach (var (node, copy) in store.Nodes.Zip(copies))
        {
            node.Disk = copy;
        }

        store.StartAll();
        store.World.RunUntil(() => AllUp(store), Patience);
        Assert.Equal(before, store.Nodes.Select(node => node.Formation!.Own));
    }

    [Fact]
    public void NobodyGivesItsDataUp_WhenMostFoldersArePutBackToDifferentTimes()
    {
        using var store = Formed();
        var copies = new List<MemoryDisk>();
        for (var number = 1; number <= 3; number++)
        {
            store.Kill(store[number]);
            copies.Add(store[number].Disk.Clone());
            StartAndAwaitLinks(store, number);
        }

        var before = store.Nodes.Select(node => node.Formation!.Own).ToList();
        store.Nodes.ToList().ForEach(store.Kill);
        foreach (var (node, copy) in store.Nodes.Zip(copies))
        {
            node.Disk = copy;
        }

        store.StartAll();
        var end = store.World.NowTicks + TimeSpan.FromSeconds(30).Ticks;
        RunOn(store, () => store.World.NowTicks >= end);

        // Two of three have forgotten something. Without them there is no majority that could take anybody in.
        Assert.Equal(before, store.Nodes.Select(node => node.Formation!.Own));
        Assert.True(store.Nodes.Count(node => !node.Formation!.Formed.IsCompleted) >= 2);
        Assert.DoesNotContain(store.Nodes, node => node.Links!.Status().Any(status => status.State == LinkState.Up));
    }

    [Fact]
    public void StoreOfTwo_GoesOn_WithAnOlderFolder()
    {
        using var store = Formed(2);
        PutBack(store, 2);
        store.World.RunUntil(() => AllUp(store), Patience);
        Assert.Single(store[2].Logger.Lines, line => line.Id == 6108);
    }

    [Fact]
    public void StoreOfTwo_StartsAgain_WhenItsStorageForgetsSomething()
    {
        using var store = Formed(2);
        var before = store[2].Formation!.Own;
        store[2].Process!.Start(() =>
        {
            store[2].Formation!.ReportForgotten("its server failed over");
            return Task.CompletedTask;
        });
        store.World.RunUntil(() => MustStartAnew(store[2]), Patience);

        // Nobody could take it in anew, so it goes on with what it has.
        RunOn(store, () => AllUp(store));
        Assert.Equal(before, store[2].Formation!.Own);
        Assert.Single(store[2].Logger.Lines, line => line.Id == 6108);
    }

    [Fact]
    public void ForgetfulData_AreSilentAtOnce_AndStartAnew_ThoughTheDiskIsSlowOrFull()
    {
        using var store = Formed();
        var (disk, process) = (store[3].Disk, store[3].Process!);
        disk.Latency = operation => operation.Kind == DiskOperationKind.Read ? default : new ValueTask(Task.Delay(TimeSpan.FromSeconds(5), process.Time));
        disk.CapacityBytes = disk.UsedBytes;
        process.Start(() =>
        {
            store[3].Formation!.ReportForgotten("its server failed over");
            return Task.CompletedTask;
        });

        // Nothing of it is written yet.
        store.World.RunFor(TimeSpan.FromMilliseconds(100));
        Assert.DoesNotContain(store[3].Links!.Status(), status => status.State == LinkState.Up);
        Assert.False(store[3].Links!.Completion.IsCompleted);
        store.World.RunUntil(() => MustStartAnew(store[3]), Patience);
    }

    // The settings of the next start need not say again with how many buckets the store was created, wherever power failed.
    [Theory, Trait("Category", "Durability")]
    [InlineData(CrashLoss.All)]
    [InlineData(CrashLoss.Random)]
    [InlineData(CrashLoss.Nothing)]
    public async Task EmptiedFolder_KnowsItsStore_WhereverTheSettingAsideWasCutShort(CrashLoss loss)
    {
        var store = Formed();
        store.Kill(store[3]);
        var outcomes = new HashSet<bool>();
        for (var (operation, isWhole) = (1, false); !isWhole; operation++)
        {
            var disk = store[3].Disk.Clone();
            FormationRecord before, next;
            await using (var folder = await DataFolder.OpenAsync(disk, "data/dc3"))
            {
                var home = new FolderFormationStorage(disk, folder);
                before = (await home.ReadAsync())!;
                next = new FormationRecord { Datacenter = before.Datacenter, Incarnation = 7, Phase = FormationPhase.Empty, Topology = before.Topology,
                    Known = before.Known };
                disk.CrashAt = disk.OperationCount + operation;
                isWhole = await Record.ExceptionAsync(() => home.StartAnewAsync(next).AsTask()) is null;
            }

            disk.Crash(loss);
            await using var reopened = await DataFolder.OpenAsync(disk, "data/dc3");
            var found = await new FolderFormationStorage(disk, reopened).ReadAsync();
            var isEmptied = reopened.Identity is null;
            Assert.Equal((isEmptied ? next : before).Encode(), found?.Encode());
            Assert.True(isEmptied || !isWhole, $"operation {operation}");
            outcomes.Add(isEmptied);
        }

        Assert.Equal(2, outcomes.Count);
    }

    [Fact]
    public async Task OlderData_AreKeptOnAShortDisk_IfAnotherCopyWasLost()
    {
        var store = Formed();
        store.Kill(store[3]);
        var disk = store[3].Disk.Clone();
        disk.Put("data/dc3/snapshots/1/00000000000000000001.snap", new byte[1 << 20]);
        disk.CapacityBytes = disk.UsedBytes + (1 << 20);
        await using var folder = await DataFolder.OpenAsync(disk, "data/dc3");
        var home = new FolderFormationStorage(disk, folder);
        var old = (await home.ReadAsync())!;

        await home.StartAnewAsync(
            new() { Datacenter = old.Datacenter, Incarnation = 7, Phase = FormationPhase.Empty, Topology = old.Topology, Known = old.Known },
            mayBeNeeded: true);

        Assert.True(await folder.MeasureAsideAsync() > 1 << 20);
    }

    [Fact]
    public void OlderData_AreDeleted_WhereTheDiskHasNoRoomForThemBesideTheNewOnes()
    {
        using var store = Formed();
        var old = store[3].Formation!.Own.Incarnation;
        store[3].Disk.Put("data/dc3/snapshots/1/00000000000000000001.snap", new byte[1 << 20]);
        PutBack(store, 3);
        store[3].Disk.CapacityBytes = store[3].Disk.UsedBytes + (1 << 20);

        RunOn(store, () => store[3].Formation?.Own.Phase == FormationPhase.Joining && AllUp(store));

        Assert.DoesNotContain(store[3].Disk.Files(), file => file.Path.Contains($".{old}", StringComparison.Ordinal));
        Assert.Contains(store[3].Logger.Lines, line => line.Id == 6105 && line.Text.Contains("disk has no space", StringComparison.Ordinal));
    }

    [Theory, Trait("Category", "Durability")]
    [InlineData(CrashLoss.All)]
    [InlineData(CrashLoss.Random)]
    [InlineData(CrashLoss.Nothing)]
    public void PowerFailure_IsNeverTakenForAnOlderFolder(CrashLoss loss)
    {
        for (var operation = 1; operation <= 60; operation++)
        {
            using var store = Formed(seed: (ulong)operation);
            var before = store.Nodes.Select(node => node.Formation!.Own).ToList();
            var victim = store[(operation % 3) + 1];

            // It dies while starts and marks are written down: its own, and those of the others.
            store.Kill(victim);
            victim.Disk.CrashAt = victim.Disk.OperationCount + operation;
            store.Start(victim);
            for (var round = 0; round < 6; round++)
            {
                store.World.RunFor(TimeSpan.FromMilliseconds(200));
                foreach (var node in store.Nodes.Where(node => node.Formation is not null))
                {
                    node.Process!.Start(() =>
                    {
                        node.Formation!.RequestRestoreMarker();
                        return Task.CompletedTask;
                    });
                }
            }

            store.Kill(victim);
            victim.Disk.Crash(loss);
            store.Start(victim);
            store.World.RunUntil(() => AllUp(store), Patience);
            Assert.Equal(before, store.Nodes.Select(node => node.Formation!.Own));
            Assert.DoesNotContain(store.Nodes, node => node.Logger.Lines.Any(line => line.Id == 6104));
        }
    }

    private static VirtualStore Formed(int count = 3, ulong seed = 1)
    {
        var store = new VirtualStore(count, seed);
        store.StartAll();
        store.RunUntilFormed();
        store.World.RunUntil(() => AllUp(store), Patience);
        return store;
    }

    private static bool AllUp(VirtualStore store) =>
        store.Nodes.All(node => node.Links is { } links && links.Status().All(status => status.State == LinkState.Up));

    private static void StartAndAwaitLinks(VirtualStore store, int number)
    {
        store.Start(store[number]);
        store.World.RunUntil(() => AllUp(store), Patience);
    }

    /// <summary>Has a datacenter start once more than its disk will remember.</summary>
    private static void PutBack(VirtualStore store, int number)
    {
        store.Kill(store[number]);
        var copy = store[number].Disk.Clone();
        StartAndAwaitLinks(store, number);
        store.Kill(store[number]);
        store[number].Disk = copy;
        store.Start(store[number]);
    }

    /// <summary>Runs until something is so, and starts anew what asks for it, as the program does.</summary>
    private static void RunOn(VirtualStore store, Func<bool> condition)
    {
        while (true)
        {
            store.World.RunUntil(() => condition() || store.Nodes.Any(MustStartAnew), TimeSpan.FromSeconds(60));
            if (store.Nodes.FirstOrDefault(MustStartAnew) is not { } node)
            {
                return;
            }

            store.Kill(node);
            store.Start(node);
        }
    }

    private static bool MustStartAnew(VirtualStore.Node node) =>
        node.Links?.Completion.Exception?.GetBaseException() is StoreException { Code: ErrorCode.DataOutdated };
}
