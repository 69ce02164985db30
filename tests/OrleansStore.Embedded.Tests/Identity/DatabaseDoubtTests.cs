using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Peers;
using OrleansStore.Storage.Databases;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Identity;

/// <summary>Datacenters whose databases are upgraded, restored or unavailable.</summary>
[Trait("Category", "Simulation")]
public sealed class DatabaseDoubtTests
{
    private const int CheckUnavailableEvent = 24;
    private const int OutdatedEvent = 6104;
    private const int CompleteEvent = 6107;
    private const int AcceptedEvent = 6113;

    [Theory]
    [InlineData(3, 3, 0)]
    [InlineData(3, 3, 20)]
    [InlineData(3, 2, 0)]
    [InlineData(3, 2, 20)]
    [InlineData(5, 5, 0)]
    [InlineData(5, 2, 20)]
    public void Store_WaitsForAnOperator_WhenTooManyDatabasesWereUpgradedToReplaceThem(int count, int upgraded, int secondsBetweenStarts)
    {
        using var store = Formed(count);
        var before = Incarnations(store);
        KillAll(store);
        foreach (var node in store.Nodes)
        {
            node.Database = node.Number <= upgraded ? Upgrade(node.Database!) : node.Database;
        }

        foreach (var node in store.Nodes)
        {
            store.Start(node);
            RunFor(store, secondsBetweenStarts);
        }

        RunFor(store, 30);
        Assert.DoesNotContain(store.Nodes[..upgraded], HasLink);

        AcceptAndRestart(store, store.Nodes[..upgraded]);

        RunUntil(store, () => AllUp(store));
        Assert.Equal(before, Incarnations(store));
    }

    [Fact]
    public void Databases_AreKept_WhenTheyAreUpgradedInTurnAfterCleanStops()
    {
        using var store = Formed();
        var before = Incarnations(store);
        foreach (var node in store.Nodes)
        {
            Run(store, node, async () =>
            {
                var home = new DatabaseFormationStorage(node.Home!, retry: null);
                await home.WriteHistoryAsync((await home.ReadHistoryAsync())!.ToClosed());
            });
            store.Kill(node);
            node.Database = Upgrade(node.Database!);
            store.Start(node);
            RunUntil(store, () => AllUp(store));
            Assert.Equal(1, Count(node, CompleteEvent));
        }

        Assert.Equal(before, Incarnations(store));
    }

    // It may lack writes that followed its last restore marker, and the only other datacenter that has them may be the unreachable one.
    [Fact]
    public void FailedOverDatabase_IsNeverUsed_WhileTheOthersCanReplaceIt()
    {
        using var store = Formed();
        var old = store[1].Formation!.Own.Incarnation;
        store.Kill(store[1]);
        store.Kill(store[2]);
        store[1].Database!.Origin = store[1].Database!.Origin!.Value with { Timeline = 2 };
        store.Start(store[1]);

        RunFor(store, 30);
        Assert.False(store[1].Formation!.Formed.IsCompleted);
        Assert.False(HasLink(store[1]) || HasLink(store[3]));

        store.Start(store[2]);
        RunUntil(store, () => AllUp(store));
        Assert.NotEqual(old, store[1].Formation!.Own.Incarnation);
    }

    [Fact]
    public void OlderCopy_IsReplaced_WhenTheOtherDatabasesWereUpgradedAtTheSameTime()
    {
        using var store = Formed();
        var before = Incarnations(store);
        var older = Upgrade(store[3].Database!);
        Mark(store, store[3]);
        KillAll(store);
        (store[1].Database, store[2].Database, store[3].Database) = (Upgrade(store[1].Database!), Upgrade(store[2].Database!), older);

        store.StartAll();
        RunFor(store, 30);
        AcceptAndRestart(store, store.Nodes[..2]);

        RunUntil(store, () => AllUp(store));
        Assert.Equal(before[..2], Incarnations(store)[..2]);
        Assert.NotEqual(before[2], Incarnations(store)[2]);
    }

    [Fact]
    public void CopiesOfDifferentTimes_StaySilent_UntilAnOperatorAcceptsThem()
    {
        using var store = Formed();
        var before = Incarnations(store);
        List<MemoryDatabase> copies = [];
        foreach (var node in store.Nodes)
        {
            copies.Add(Upgrade(node.Database!));
            Mark(store, node);
        }

        KillAll(store);
        (store[1].Database, store[2].Database, store[3].Database) = (copies[0], copies[1], copies[2]);
        store.StartAll();
        RunFor(store, 30);
        Assert.DoesNotContain(store.Nodes, HasLink);
        Assert.Equal((1, 1), (Count(store[1], OutdatedEvent), Count(store[2], OutdatedEvent)));

        AcceptAndRestart(store, store.Nodes);

        RunUntil(store, () => AllUp(store));
        Assert.Equal(before, Incarnations(store));
        Assert.All(store.Nodes, static node => Assert.Equal(1, Count(node, AcceptedEvent)));
    }

    [Fact]
    public void UpgradedDatabases_WaitForALostDatacenter_UntilAnOperatorAcceptsThem()
    {
        using var store = Formed();
        KillAll(store);
        foreach (var node in store.Nodes[..2])
        {
            node.Database = Upgrade(node.Database!);
            store.Start(node);
        }

        RunFor(store, 30);
        Assert.DoesNotContain(store.Nodes[..2], static node => node.Formation!.Formed.IsCompleted);

        AcceptAndRestart(store, store.Nodes[..2]);

        RunUntil(store, () => store.Nodes[..2].All(HasLink));
    }

    [Fact]
    public void Datacenter_WaitsForItsDatabase_WhenAMarkerIsDueDuringAnOutage()
    {
        using var store = Formed();
        var peer = store[2].Formation!.Own;
        var before = store[1].Formation!.HistoryFor(peer)!.Own;
        store[1].Connection!.IsCut = true;
        Mark(store, store[1]);

        RunFor(store, 120);
        Assert.False(store[1].Formation!.HasFailed);
        Assert.Equal(before, store[1].Formation!.HistoryFor(peer)!.Own);

        store[1].Connection!.IsCut = false;
        RunUntil(store, () => store[1].Formation!.HistoryFor(peer)!.Own == before with { Count = before.Count + 1 } && AllUp(store));
    }

    [Fact]
    public void Datacenter_LogsTheMissingCheck_WhenItsServerReportsNoTimeline()
    {
        using var store = Formed();
        store.Kill(store[1]);
        store[1].Database!.Origin = store[1].Database!.Origin!.Value with { Timeline = DatabaseOrigin.Unknown };

        store.Start(store[1]);

        RunUntil(store, () => AllUp(store));
        Assert.Contains("timeline", Assert.Single(store[1].Logger.Lines, static line => line.Id == CheckUnavailableEvent).Text, StringComparison.Ordinal);
    }

    private static VirtualStore Formed(int count = 3)
    {
        var store = new VirtualStore(count);
        foreach (var node in store.Nodes)
        {
            node.Database = new MemoryDatabase(() => new TimeSpan(store.World.NowTicks));
        }

        store.StartAll();
        RunUntil(store, () => AllUp(store));
        RunFor(store, 1);
        return store;
    }

    /// <summary>Copies a database to another server, as pg_upgrade or a dump and restore does.</summary>
    private static MemoryDatabase Upgrade(MemoryDatabase database)
    {
        var copy = database.Clone();
        copy.Origin = database.Origin!.Value with { System = database.Origin.Value.System + 1 };
        return copy;
    }

    private static void Mark(VirtualStore store, VirtualStore.Node node)
    {
        Run(store, node, () =>
        {
            node.Formation!.RequestRestoreMarker();
            return Task.CompletedTask;
        });
        RunFor(store, 1);
    }

    private static void AcceptAndRestart(VirtualStore store, VirtualStore.Node[] nodes)
    {
        foreach (var node in nodes)
        {
            Run(store, node, () => node.Home!.AcceptAsync().AsTask());
            store.Kill(node);
        }

        Array.ForEach(nodes, node => store.Start(node));
    }

    private static void Run(VirtualStore store, VirtualStore.Node node, Func<Task> work)
    {
        var task = node.Process!.Start(work);
        RunUntil(store, () => task.IsCompleted);
        Assert.Null(task.Exception);
    }

    private static void RunFor(VirtualStore store, int seconds)
    {
        var end = store.World.NowTicks + TimeSpan.FromSeconds(seconds).Ticks;
        RunUntil(store, () => store.World.NowTicks >= end, seconds + 10);
    }

    /// <summary>Runs until the condition holds, and restarts datacenters whose data are outdated, as the program does.</summary>
    private static void RunUntil(VirtualStore store, Func<bool> condition, int seconds = 60)
    {
        while (true)
        {
            store.World.RunUntil(() => condition() || store.Nodes.Any(MustRestart), TimeSpan.FromSeconds(seconds));
            if (store.Nodes.FirstOrDefault(MustRestart) is not { } node)
            {
                return;
            }

            store.Kill(node);
            store.Start(node);
        }
    }

    private static void KillAll(VirtualStore store) => Array.ForEach(store.Nodes, store.Kill);

    private static bool MustRestart(VirtualStore.Node node) =>
        node.Links?.Completion.Exception?.GetBaseException() is StoreException { Code: ErrorCode.DataOutdated };

    private static bool AllUp(VirtualStore store) =>
        store.Nodes.All(static node => node.Links?.Status().All(static link => link.State == LinkState.Up) == true);

    private static bool HasLink(VirtualStore.Node node) => node.Links?.Status().Any(static link => link.State == LinkState.Up) == true;

    private static ulong[] Incarnations(VirtualStore store) => [.. store.Nodes.Select(static node => node.Formation!.Own.Incarnation)];

    private static int Count(VirtualStore.Node node, int eventId) => node.Logger.Lines.Count(line => line.Id == eventId);
}
