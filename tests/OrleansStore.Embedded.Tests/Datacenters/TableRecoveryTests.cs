using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>A replica with tables catches up from the stored log, and is copied only if it is new or damaged.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow")]
public sealed class TableRecoveryTests : IDisposable
{
    private const int Keys = 60;
    private const int DamagedEvent = 6602;
    private const int RepairedEvent = 6603;
    private static readonly TimeSpan Often = TimeSpan.FromSeconds(3);

    private readonly Dictionary<string, string> _expected = [];
    private readonly Prng _random = new(1);
    private VirtualCluster _store = null!;
    private string _keyspace = "default";
    private int _transfers;

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void AbsentDatacenter_GetsNoSnapshot(bool othersRestart)
    {
        Create();
        _store.Kill(3);
        Fill(2 * Keys, pause: TimeSpan.FromSeconds(0.5));
        Array.ForEach(othersRestart ? [1, 2] : Array.Empty<int>(), Restart);
        Restart(3);
        _store.AwaitReady();

        AssertHasAll(3);
        Assert.Equal(0, _transfers);
    }

    [Fact]
    public void ReplacedDatacenter_GetsOneSnapshotOfEachBucket_WhileWritesContinue()
    {
        Create(copyBytesPerSecond: 1 << 20);
        Fill(4 * Keys);
        _store.Replace(3);
        CountTransfers(3);
        while (_store[3].Store.NotReadyReason is not null)
        {
            Fill(1);
            Assert.InRange(_expected.Count, 0, 2000);
        }

        AssertHasAll(3);
        Assert.Equal(2, _transfers);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void Read_NeverReturnsAFlippedBit_AndRepairsOneBucket(int damaged, bool isSlow)
    {
        Create(isSlow: isSlow);
        Flip(damaged);
        AssertHasAll(damaged);

        AwaitRepair(damaged);
        Assert.Equal(1, _transfers);
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 3)]
    [InlineData(3, 1)]
    public void Scrub_RepairsTwoReplicasOfASleepingGroup(int first, int second)
    {
        Create(scrubInterval: Often);
        _store.World.RunFor(TimeSpan.FromSeconds(15));
        Flip(first);
        Flip(second);

        AwaitRepair(first);
        AwaitRepair(second);
        Assert.Equal(2, _transfers);
    }

    [Fact]
    public void MissingTable_IsRepairedAfterAStart()
    {
        Create();
        var path = FindTable(2).Path;
        _store.Run(2, () => _store.DiskOf(2).DeleteAsync(path).AsTask());
        Restart(2);
        Fill(10);

        AwaitRepair(2);
        Assert.Equal(1, _transfers);
    }

    [Fact]
    public void MissingTablesOfASleepingBucket_AreFoundAtTheStart_AndForbidStoppingTheLastCopy()
    {
        Create();
        _store.World.RunFor(TimeSpan.FromSeconds(30));
        foreach (var number in (int[])[2, 3])
        {
            _store.Run(number, () => _store.DiskOf(number).DeleteAsync(FindTable(number).Path).AsTask());
            _store.DiskOf(number).LacksRoom = operation => operation.Path.EndsWith(".part", StringComparison.Ordinal);
        }

        _store.Stop();
        _store.Numbers.ToList().ForEach(Restart);
        _store.RunUntil(() => WarningOf(2) is not null && WarningOf(3) is not null, Often);
        _store.World.RunFor(Often);
        Assert.False(_store.AdviseStop(1).IsSafe);

        _store.DiskOf(2).LacksRoom = _store.DiskOf(3).LacksRoom = null;
        AwaitRepair(2);
        AwaitRepair(3);
    }

    [Fact]
    public void MissingTable_IsReported_WhileItsBucketWaitsToBeLoaded()
    {
        // Once a folder has been replaced, every start loads all buckets.
        Create();
        _store.Wipe(3);
        _store.AwaitReady();
        _store.Run(2, () => _store.DiskOf(2).DeleteAsync(FindTable(2).Path).AsTask());
        _store.Kill(2, CrashLoss.Nothing);
        _store.Start(2);
        var reads = new TaskCompletionSource();
        _store.DiskOf(2).Latency = operation =>
            Path.GetExtension(operation.Path) is ".snap" or ".wal" && _store.Find(2)?.Buckets.GatherFacts().IsStorageOpen == true ? new(reads.Task) : default;

        _store.RunUntil(() => _store.Find(2) is not null && WarningOf(2) is not null);

        Assert.False(_store.AdviseStop(1).IsSafe);
        reads.SetResult();
    }

    [Fact]
    public void DamagedReplica_KeepsItsVote_AndForbidsStoppingAnother_AlsoAfterARestart()
    {
        Create(scrubInterval: Often);
        _store.DiskOf(3).LacksRoom = operation => operation.Path.Contains("snap", StringComparison.Ordinal);
        Flip(3);
        _store.RunUntil(() => WarningOf(3) is not null);
        _store.World.RunFor(Often);
        Assert.Equal((false, true), (_store.AdviseStop(1).IsSafe, _store.AdviseStop(3).IsSafe));

        // Orleans may deactivate a grain at any time.
        _store[3].Buckets.Placement.AllBuckets.ToList().ForEach(bucket => _store.Run(3, async () => await _store[3].Buckets.CloseAsync(bucket)));
        Assert.NotNull(WarningOf(3));

        _store.Kill(2);
        Fill(10);
        Assert.Contains("is copied from another datacenter", WarningOf(3), StringComparison.Ordinal);
        _store.Kill(3);
        _store.DiskOf(3).LacksRoom = null;
        Restart(3);
        AwaitRepair(3);
    }

    [Fact]
    public void DamagedReplica_IsReported_UntilItsBucketHasMovedAway()
    {
        Create(datacenters: 4, scrubInterval: Often);
        _store.DiskOf(3).LacksRoom = operation => operation.Path.Contains("snap", StringComparison.Ordinal);
        Flip(3);
        _store.RunUntil(() => WarningOf(3) is not null);
        var (silo, epoch) = (_store[3].Buckets, _store[3].Buckets.Placement.Topology.Epoch);
        Change(_store, 3, new DatacenterChange(DatacenterChangeKind.Drain, "dc3"));
        _store.RunUntil(() => silo.Placement.Topology.Epoch > epoch);

        // The drain could still be cancelled, and the replica would then count as a copy again.
        silo.Placement.AllBuckets.ToList().ForEach(bucket => _store.Run(3, async () => await silo.CloseAsync(bucket)));
        Assert.NotNull(WarningOf(3));

        // The replica has dropped its records, but cannot store that yet.
        AwaitMoves(_store, 1);
        _store.World.RunFor(Often);
        Assert.NotNull(WarningOf(3));

        _store.DiskOf(3).LacksRoom = null;
        _store.RunUntil(() => WarningOf(3) is null && !_store.DiskOf(3).Files().Any(static file => Path.GetExtension(file.Path) == ".table"));
    }

    [Fact]
    public void DamagedReplica_WaitsForTheOtherFullCopy_BesideAWitness()
    {
        Create(scrubInterval: Often, policy: new KeyspacePolicy { Synchronous = ["dc1", "dc2"], Witness = "dc3" });
        _store.Kill(2);
        Fill(20);
        _store.World.RunFor(Often);
        Flip(1);
        _store.World.RunFor(TimeSpan.FromSeconds(20));
        Assert.NotNull(WarningOf(1));

        Restart(2);
        AwaitRepair(1);
    }

    [Fact]
    public void OnlyCopy_NamesBackups_AndServesNoDamagedRecord()
    {
        Create(datacenters: 1, scrubInterval: Often);
        Flip(1);
        _store.RunUntil(() => _store.LogOf(1).Lines.Any(static line => line.Id == DamagedEvent));

        Assert.Contains("restore its records from a backup", WarningOf(1), StringComparison.Ordinal);
        Assert.Contains(nameof(ReadStatus.Unavailable), Assert.Throws<Xunit.Sdk.ContainsException>(() => AssertHasAll(1)).Message, StringComparison.Ordinal);
        Assert.Single(_store.LogOf(1).Lines, static line => line.Id == DamagedEvent);
    }

    private void Create(
        int datacenters = 3, TimeSpan? scrubInterval = null, bool isSlow = false, long? copyBytesPerSecond = null, KeyspacePolicy? policy = null)
    {
        var options = new SiloOptions
        {
            ScrubInterval = scrubInterval ?? TimeSpan.FromDays(1),
            MinSnapshotLogBytes = 16_384,
            TrailingLogBytes = 1024,
            CopyBytesPerSecond = copyBytesPerSecond,
            Tables = new() { ChangeBytes = 32_768, CacheBytes = 0, IsSlow = isSlow },
        };
        _store = new VirtualCluster(new() { Datacenters = datacenters, Seed = 7, BucketCount = 2, Buckets = options });
        if (policy is not null)
        {
            Put(_store, 1, new KeyspaceWish(_keyspace = "orders") { Buckets = 1, Policy = policy });
        }

        Fill(Keys, pause: TimeSpan.FromMilliseconds(20));
        _store.World.RunFor(Often);
        _store.Numbers.ToList().ForEach(CountTransfers);
    }

    private void Fill(int count, TimeSpan pause = default)
    {
        for (var i = 0; i < count; i++)
        {
            var key = $"key-{_expected.Count}";
            Write(_store, 1, _keyspace, key, _expected[key] = Convert.ToBase64String(_random.NextBytes(1500)));
            _store.World.RunFor(pause);
        }
    }

    private void CountTransfers(int number)
    {
        _store.RunUntil(() => _store.Find(number) is not null);
        _store.DiskOf(number).Fails = operation =>
        {
            _transfers += operation.Kind == DiskOperationKind.Rename && Path.GetExtension(operation.Path) == ".part" ? 1 : 0;
            return false;
        };
    }

    private void Restart(int number)
    {
        if (_store.Find(number) is not null)
        {
            _store.Kill(number, CrashLoss.Nothing);
        }

        _store.Start(number);
        CountTransfers(number);
    }

    // The oldest table of the first bucket. It begins with records.
    private (string Path, long Bytes) FindTable(int number) =>
        _store.DiskOf(number).Files().Where(static file => Path.GetExtension(file.Path) == ".table").MinBy(static file => file.Path, StringComparer.Ordinal);

    private void Flip(int number) => _store.DiskOf(number).FlipBit(FindTable(number).Path, 8 * 1000);

    private string? WarningOf(int number) =>
        _store[number].Store.Readiness.Reasons.FirstOrDefault(static reason => reason.Code == ReadinessCodes.RecordsDamaged)?.Text;

    private void AwaitRepair(int number)
    {
        _store.RunUntil(() => _store.LogOf(number).Lines.Any(static line => line.Id == RepairedEvent));
        AssertHasAll(number);
        Assert.Null(WarningOf(number));
        Assert.False(_store[number].Completion.IsCompleted);
        Assert.Single(_store.LogOf(number).Lines, static line => line.Id == RepairedEvent);
    }

    private void AssertHasAll(int number)
    {
        _store.World.RunFor(Often);
        foreach (var (key, value) in _expected)
        {
            Assert.Equal(value, Read(_store, number, _keyspace, key, ReadConsistency.Eventual));
        }
    }
}
