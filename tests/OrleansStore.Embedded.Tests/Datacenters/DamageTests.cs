using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Datacenters.Damage;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;
using OrleansStore.Service.Work;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>A datacenter whose log or snapshot is damaged copies its records from the others, but never while a bucket needs it.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow")]
public sealed class DamageTests
{
    private const string Default = "default";
    private static readonly TimeSpan Often = TimeSpan.FromSeconds(5);
    private static readonly string Value = new('v', 20_000);
    private static readonly string[] Keys = [.. Enumerable.Range(0, 20).Select(static i => $"key-{i}")];

    [Theory]
    [InlineData(".wal", false)]
    [InlineData(".snap", false)]
    [InlineData(".wal", true)]
    [InlineData(".snap", true)]
    public void Datacenter_IsRefilled_AfterAScrub_AStart_OrAnActivation(string extension, bool restarts)
    {
        using var store = Create(3, restarts ? TimeSpan.FromDays(1) : Often);
        Flip(store, 3, extension);
        if (restarts)
        {
            Restart(store, 3);

            // These writes load the buckets.
            Array.ForEach(Keys[..4], key => Write(store, 1, Default, key, Value));
        }

        Supervise(store, 3);

        store.Kill(1, CrashLoss.All);
        Assert.All(Keys, key => Assert.Equal(Value, Read(store, 3, Default, key, ReadConsistency.Eventual)));
        Write(store, 3, Default, "later", "1");
    }

    [Fact]
    public void Datacenter_IsRefilled_IfItsLogHasBlocksOfAFormerIncarnation()
    {
        using var store = Create(3, Often);
        var segment = store.DiskOf(3).Files().First(static file => Path.GetExtension(file.Path) == ".wal").Path;
        var former = store.DiskOf(3).Content(segment);
        Flip(store, 3, ".wal");
        Supervise(store, 3);
        store.Kill(3, CrashLoss.Nothing);

        store.DiskOf(3).Put(segment, former);
        Restart(store, 3);

        Supervise(store, 3);
        Assert.All(Keys, key => Assert.Equal(Value, Read(store, 3, Default, key, ReadConsistency.Eventual)));
    }

    [Fact]
    public void Datacenter_KeepsServing_WhileAnotherIsDown()
    {
        using var store = Create(3, Often);
        store.Kill(2, CrashLoss.All);
        Flip(store, 3, ".wal");
        store.World.RunFor(TimeSpan.FromSeconds(20));

        Assert.Contains("dc2 cannot be reached", WarningOf(store, 3), StringComparison.Ordinal);
        Write(store, 3, Default, "meanwhile", "1");
        store.Start(2);
        Supervise(store, 3);
        store.Kill(1, CrashLoss.All);
        Assert.Equal("1", Read(store, 2, Default, "meanwhile"));
    }

    // The one that stays may lead a bucket whose snapshot it cannot read.
    [Fact]
    public void TwoDamagedDatacenters_AreRefilledOneAfterTheOther()
    {
        using var store = Create(3, Often);
        foreach (var disk in (MemoryDisk[])[store.DiskOf(2), store.DiskOf(3)])
        {
            Assert.All(disk.Files().Where(static file => Path.GetExtension(file.Path) == ".snap"), file => disk.FlipBit(file.Path, 8 * 10_000));
        }

        store.World.RunUntil(() => store[2].Completion.IsFaulted || store[3].Completion.IsFaulted, TimeSpan.FromSeconds(30));
        var (first, second) = store[2].Completion.IsFaulted ? (2, 3) : (3, 2);
        store.Kill(first, CrashLoss.Nothing);
        store.World.RunFor(TimeSpan.FromSeconds(10));
        Assert.False(store[second].Completion.IsCompleted);
        Write(store, second, Default, "meanwhile", "1");
        Restart(store, first);
        Supervise(store, first, restarts: 1);
        Supervise(store, second);

        store.Kill(1, CrashLoss.All);
        Assert.All(Keys, key => Assert.Equal(Value, Read(store, 2, Default, key)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Datacenter_WithTheOnlyCopyOfAKeyspace_KeepsItsData(int count)
    {
        using var store = Create(count, Often);
        Put(store, 1, new KeyspaceWish("local") { Buckets = 1, Policy = new KeyspacePolicy { Synchronous = ["dc1"] } });
        Write(store, 1, "local", "a", "1");
        Flip(store, 1, ".wal");
        store.World.RunFor(TimeSpan.FromSeconds(20));

        Assert.Contains(".wal is damaged at offset", WarningOf(store, 1), StringComparison.Ordinal);
        Assert.Equal("1", Read(store, 1, "local", "a"));
        Restart(store, 1);
        store.World.RunUntil(() => store.Failure is not null, TimeSpan.FromSeconds(10));
        Assert.IsType<CorruptionException>(store.Failure!.GetBaseException());
    }

    [Fact]
    public void Scrubber_KeepsItsRate_AndReportsOnlyWhatItFindsTwice()
    {
        using var world = new VirtualWorld();
        var process = world.CreateProcess("dc1");
        var unreadable = new IOException("EIO", hresult: 5);
        Queue<Exception?> outcomes = new([new CorruptionException("once"), null, new IOException("busy"), unreadable, unreadable]);
        var work = new WorkGroup(new Supervisor(process.Time, NullLogger.Instance), process.Time, process.Scheduler);
        string? found = null;
        var started = world.NowTicks;

        new RecordScrubber("dc1", ScrubAsync, damage => found = damage, work).Start(Often);
        world.RunUntil(() => found is not null, TimeSpan.FromMinutes(5));

        // Each pass takes 10 s. Three pauses are intervals, and two lead to a second look.
        Assert.Equal(("EIO", 0), (found, outcomes.Count));
        Assert.InRange(new TimeSpan(world.NowTicks - started).TotalSeconds, 66.5, 67.5);

        async Task ScrubAsync(Storage.ScrubPace pace)
        {
            await pace(10 * RecordScrubber.BytesPerSecond);
            if (outcomes.Dequeue() is { } failure)
            {
                throw failure;
            }
        }
    }

    private static VirtualCluster Create(int count, TimeSpan scrubInterval)
    {
        var settings = new SiloOptions { ScrubInterval = scrubInterval, MinSnapshotLogBytes = 65_536 };
        var store = new VirtualCluster(new() { Datacenters = count, Seed = 7, BucketCount = 2, Buckets = settings });
        Array.ForEach(Keys, key => Write(store, 1, Default, key, Value));
        store.World.RunFor(TimeSpan.FromSeconds(7));
        Assert.Null(WarningOf(store, count));
        return store;
    }

    private static void Flip(VirtualCluster store, int number, string extension) =>
        store.DiskOf(number).FlipBit(store.DiskOf(number).Files().First(file => Path.GetExtension(file.Path) == extension).Path, 8 * 10_000);

    private static string? WarningOf(VirtualCluster store, int number) =>
        store[number].Store.Readiness.Reasons.FirstOrDefault(static reason => reason.Code == ReadinessCodes.RecordsDamaged)?.Text;

    private static void Restart(VirtualCluster store, int number)
    {
        if (store.Find(number) is not null)
        {
            store.Kill(number, CrashLoss.Nothing);
        }

        store.Start(number);
        store.World.RunUntil(() => store.Find(number) is not null, TimeSpan.FromSeconds(10));
        store.World.RunFor(TimeSpan.FromSeconds(0.1));
    }

    // The program restarts such a datacenter twice: to set its data aside, and to join with an empty folder.
    private static void Supervise(VirtualCluster store, int number, int restarts = 2)
    {
        for (var start = 0; start < restarts; start++)
        {
            store.World.RunUntil(() => store[number].Completion.IsFaulted, TimeSpan.FromSeconds(30));
            Assert.Equal(ErrorCode.DataOutdated, Assert.IsType<StoreException>(store[number].Completion.Exception!.GetBaseException()).Code);
            Restart(store, number);
        }

        store.World.RunUntil(() => store[number].Store.NotReadyReason is null, TimeSpan.FromSeconds(30));
        Assert.Null(WarningOf(store, number));
    }
}
