using OrleansStore.Datacenters.Encryption;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Encryption.EncryptionCalls;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Encryption;

/// <summary>Datacenters start with a master key, on empty folders and on existing data.</summary>
[Trait("Category", "Simulation")]
public sealed class EnablingTests : IDisposable
{
    private const string Orders = "orders";

    private readonly TestKeyFile _key = new();

    public void Dispose() => _key.Dispose();

    [Fact]
    public void NewStore_WritesNoPlaintext_FromItsFirstWrite()
    {
        using var store = new VirtualCluster(new() { BucketCount = 2, Encryption = _key.Options });

        WriteSecrets(store, 4);
        Snapshot(store, 1, 0);

        Assert.All([1, 2, 3], number => Assert.Empty(FindSecrets(store.DiskOf(number))));
        Assert.Equal(TestKeyFile.IdOf(_key.First), AwaitEncrypted(store).MasterKey);
        Assert.DoesNotContain(store.LogOf(1).Lines, line => line.Text.Contains(_key.First, StringComparison.Ordinal));
    }

    [Fact]
    public void WithoutKey_TheStatusIsOff_AndRotationIsRefused()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = 2 });

        Assert.Equal(EncryptionState.Off, Status(store).State);
        Assert.Equal(ErrorCode.PreconditionFailed, Refuse(() => Rotate(store)));
    }

    [Fact]
    public void ExistingData_GetsEncrypted_InSleepingBucketsAndWitnessesToo()
    {
        using var store = new VirtualCluster(new() { Seed = 2, BucketCount = 4 });
        Put(store, 1, new KeyspaceWish(Orders) { Buckets = 2, Policy = new KeyspacePolicy { Synchronous = ["dc1", "dc2"], Witness = "dc3" } });
        AwaitMoves(store, 1);
        WriteSecrets(store, 12);
        WriteSecrets(store, 12, Orders);
        Snapshot(store, 3, 0);
        store.World.RunFor(TimeSpan.FromSeconds(30));
        for (var number = 1; number <= 3; number++)
        {
            Assert.NotEmpty(FindSecrets(store.DiskOf(number)));

            Restart(store, number, _key.Options);
            AwaitEncrypted(store, number);

            Assert.Empty(FindSecrets(store.DiskOf(number)));
        }

        Restart(store, 1, _key.Options);
        Restart(store, 3, _key.Options);
        store.Kill(2, CrashLoss.All);
        AssertSecrets(store, 3, 12);
        AssertSecrets(store, 3, 12, Orders);
    }

    [Fact, Trait("Category", "Slow")]
    public void HalfReceivedSnapshot_LeavesNoPlaintext_AndMixedDatacentersExchangeSnapshots()
    {
        using var store = new VirtualCluster(new() { Seed = 3, BucketCount = 1, Buckets = new SiloOptions { CopyBytesPerSecond = 1 << 20 } });
        WriteSecrets(store, 24, bytes: 256 * 1024);
        Array.ForEach([1, 2], number => Snapshot(store, number, 0));
        store.Replace(3);
        store.World.RunUntil(() => store.DiskOf(3).Files().Any(static file => IsPartial(file.Path) && file.Bytes > 1 << 20), EncryptionCalls.Timeout);
        store.Kill(3, CrashLoss.Nothing);
        Assert.Contains(FindSecrets(store.DiskOf(3)), IsPartial);

        // Plaintext datacenters fill an encrypted one.
        store.Configure(3, own => own with { Encryption = _key.Options });
        store.Start(3);
        AwaitJoined(store, 3);
        AwaitEncrypted(store, 3);
        Assert.Empty(FindSecrets(store.DiskOf(3)));

        // Encrypted datacenters fill a plaintext one.
        Restart(store, 2, _key.Options);
        AwaitEncrypted(store, 2);
        store.Configure(1, own => own with { Encryption = new() { AllowsPlaintext = true } });
        store.Replace(1);
        AwaitJoined(store, 1);
        Assert.NotEmpty(FindSecrets(store.DiskOf(1)));
        Assert.All([1, 3], number => AssertSecrets(store, number, 24, consistency: ReadConsistency.Eventual));

        static bool IsPartial(string path) => path.EndsWith(".part", StringComparison.Ordinal);
    }

    [Fact]
    public void MissingOrWrongKey_StopsTheStart_AndChangesNothing()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, Seed = 4, BucketCount = 2, Encryption = _key.Options });
        using var other = new TestKeyFile();
        WriteSecrets(store, 4);

        Assert.Contains("--encryption-key-file", RefuseStart(store, 1, new EncryptionOptions()));
        Assert.Contains(TestKeyFile.IdOf(_key.First), RefuseStart(store, 1, other.Options));
        Assert.Contains("it does not exist", RefuseStart(store, 1, new EncryptionOptions { KeyFile = other.Path + ".missing" }));

        Restart(store, 1, _key.Options);
        AssertSecrets(store, 1, 4);
    }

    [Fact]
    public void EmptyDatacenter_JoinsAnOlderStoreWithAKey_AndRestarts()
    {
        using var store = new VirtualCluster(new() { Seed = 6, BucketCount = 2, Program = ProgramRelease.Oldest });
        WriteSecrets(store, 4);
        store.Configure(3, own => own with { Program = ProgramRelease.Current });
        store.Configure(3, own => own with { Encryption = _key.Options });

        store.Replace(3);
        AwaitJoined(store, 3);
        Restart(store, 3, _key.Options);

        Assert.Empty(FindSecrets(store.DiskOf(3)));
        AssertSecrets(store, 3, 4, consistency: ReadConsistency.Eventual);
    }

    [Fact]
    public void NewStore_AcceptsItsKey_AfterACrashAtAnyStepOfItsCreation()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, Seed = 7, BucketCount = 2, Encryption = _key.Options });
        var hasCrashed = true;
        for (var operation = 1; hasCrashed; operation++)
        {
            store.Replace(1);
            (var count, hasCrashed) = (0, false);
            store.DiskOf(1).Latency = each => (hasCrashed |= each.Number > 0 && ++count == operation) ? new(new TaskCompletionSource().Task) : default;
            store.World.RunUntil(() => hasCrashed || store.Find(1) is { Store.NotReadyReason: null }, EncryptionCalls.Timeout);
            Assert.True(hasCrashed || operation > 10, $"The creation took only {operation} disk operations.");

            Restart(store, 1, _key.Options);

            WriteSecrets(store, 1);
            Assert.Empty(FindSecrets(store.DiskOf(1)));
        }
    }

    private static void AwaitJoined(VirtualCluster store, int number) =>
        store.World.RunUntil(() => store.Find(number) is { Uplink.IsJoining: false, Store.NotReadyReason: null }, EncryptionCalls.Timeout);

    private static string RefuseStart(VirtualCluster store, int number, EncryptionOptions options)
    {
        store.Kill(number, CrashLoss.Nothing);
        var disk = store.DiskOf(number);
        var before = Describe(disk);
        store.Configure(number, own => own with { Encryption = options });
        store.Start(number);
        store.World.RunUntil(() => store.Failure is not null, EncryptionCalls.Timeout);

        Assert.Equal(before, Describe(disk));
        return Assert.IsType<MasterKeyException>(store.Failure).Message;

        static string[] Describe(MemoryDisk disk) => [.. disk.Files().Select(file => $"{file.Path} {Convert.ToBase64String(disk.Content(file.Path))}")];
    }
}
