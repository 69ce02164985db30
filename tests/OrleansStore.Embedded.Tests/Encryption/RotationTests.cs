using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Encryption.EncryptionCalls;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Encryption;

/// <summary>Data keys and master keys change in a running datacenter. It is the only one, so no other can make up for lost data.</summary>
[Trait("Category", "Simulation")]
public sealed class RotationTests : IDisposable
{
    private const int Records = 6;

    private static readonly TimeSpan KeyFileDelay = TimeSpan.FromSeconds(5);

    private readonly TestKeyFile _key = new();

    public void Dispose() => _key.Dispose();

    [Fact]
    public void Rotation_RewritesAllData_AndWakesNoBucket()
    {
        using var store = Create(_key.Options);
        var first = AwaitEncrypted(store).Keys[0];
        store.World.RunUntil(() => store[1].Buckets.Activity.Awake == 0, EncryptionCalls.Timeout);

        var rotated = Rotate(store);
        var last = AwaitEncrypted(store).Keys[0];

        Assert.Equal((EncryptionState.Rotating, first.Id, last.Id), (rotated.State, rotated.Keys[0].Id, rotated.Keys[1].Id));
        Assert.InRange(last.Bytes, 1, long.MaxValue);
        Assert.Equal(0, store[1].Buckets.Activity.Awake);
        Restart(store, 1, _key.Options);
        AssertSecrets(store, 1, Records);
    }

    [Fact]
    public void DataKey_IsReplacedAfterThirtyDays_AlsoAfterARestart()
    {
        using var store = Create(_key.Options);
        var first = AwaitEncrypted(store);
        Assert.Equal(first.Keys[0].Created.AddDays(30), first.NextRotation);
        Restart(store, 1, _key.Options);

        Assert.Equal(first.Keys[0].Id, KeyAfter(TimeSpan.FromDays(29.9)));
        Assert.Equal(first.Keys[0].Id + 1, KeyAfter(TimeSpan.FromDays(30.1)));
        Assert.Equal(first.Keys[0].Id + 1, KeyAfter(TimeSpan.FromDays(59)));
        Assert.Equal(first.Keys[0].Id + 2, KeyAfter(TimeSpan.FromDays(61)));

        uint KeyAfter(TimeSpan age)
        {
            store.ProcessOf(1).Skew = age;
            store.World.RunFor(TimeSpan.FromSeconds(2));
            return AwaitEncrypted(store).Keys[0].Id;
        }
    }

    [Fact]
    public void Rewriting_KeepsToItsRate()
    {
        using var store = new VirtualCluster(
            new() { Datacenters = 1, BucketCount = 4, Encryption = new() { KeyFile = _key.Path, RewriteBytesPerSecond = 64 * 1024 } });
        WriteSecrets(store, 16, bytes: 64 * 1024);
        AwaitEncrypted(store);

        Rotate(store);

        Assert.InRange(TimeOf(store, () => AwaitEncrypted(store)).TotalSeconds, 16, 40);
    }

    [Theory, Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public void PowerLoss_AtAnyDiskOperation_LosesNothing_AndTheJobContinues(bool isFirstKey)
    {
        using var store = Create(isFirstKey ? new EncryptionOptions() : _key.Options);
        store.World.RunFor(TimeSpan.FromSeconds(2));
        store.Kill(1, CrashLoss.Nothing);
        store.Configure(1, own => own with { Encryption = _key.Options });
        var original = store.DiskOf(1).Clone();
        var crashes = 0;
        while (CrashesAt(crashes + 1))
        {
            crashes++;
            Restart(store, 1, _key.Options);
            AwaitEncrypted(store);
            Assert.Empty(FindSecrets(store.DiskOf(1)));
            Restart(store, 1, _key.Options);
            AssertSecrets(store, 1, Records);
            store.Kill(1, CrashLoss.Nothing);
        }

        Assert.InRange(crashes, 10, 200);

        bool CrashesAt(int operation)
        {
            var disk = original.Clone();
            store.MachineOf(1).Disk = disk;
            store.Start(1);
            if (!isFirstKey)
            {
                store.AwaitReady();
            }

            // The operation never begins, so the process stops exactly before it.
            var (count, hasCrashed) = (0, false);
            disk.Latency = each => (hasCrashed |= each.Number > 0 && ++count == operation) ? new(new TaskCompletionSource().Task) : ValueTask.CompletedTask;
            if (!isFirstKey)
            {
                // The key becomes due, so the job rotates it.
                store.ProcessOf(1).Skew = TimeSpan.FromDays(31);
            }

            var since = store.LogOf(1).Lines.Length;
            store.World.RunUntil(
                () => hasCrashed || store.LogOf(1).Lines.Skip(since).Any(static line => line.Text.StartsWith("All records", StringComparison.Ordinal)),
                EncryptionCalls.Timeout);
            return hasCrashed;
        }
    }

    [Fact]
    public void FullDisk_StallsTheRotation_UntilThereIsSpace()
    {
        using var store = Create(_key.Options);
        AwaitEncrypted(store);
        var disk = store.DiskOf(1);

        Rotate(store);
        disk.CapacityBytes = disk.UsedBytes;
        store.World.RunUntil(() => Warning(store) is not null, EncryptionCalls.Timeout);

        Assert.Equal((EncryptionState.Rotating, Warning(store)), (Status(store).State, Status(store).Problem));
        Assert.Equal(ErrorCode.DiskFull, Refuse(() => Rotate(store)));
        disk.CapacityBytes = 1L << 40;
        AwaitEncrypted(store);
        Assert.Null(Warning(store));
        Assert.Null(store.Failure);
        Restart(store, 1, _key.Options);
        AssertSecrets(store, 1, Records);
    }

    [Fact]
    public void NewMasterKey_OnlyRewrapsTheKeyring_WithoutARestart()
    {
        using var store = Create(_key.Options);
        var (before, next) = (AwaitEncrypted(store), MasterKeys.NewKey());

        _key.Write(next, _key.First);
        store.World.RunFor(KeyFileDelay);

        var after = Status(store);
        Assert.Equal((TestKeyFile.IdOf(next), EncryptionState.Encrypted, before.Keys[0].Id), (after.MasterKey, after.State, after.Keys[0].Id));
        _key.Write(next);
        Restart(store, 1, _key.Options);
        AssertSecrets(store, 1, Records);
    }

    [Theory]
    [InlineData("replaced")]
    [InlineData("emptied")]
    [InlineData("deleted")]
    public void BrokenKeyFile_RaisesAWarning_AndTheOldKeyStaysValid(string mistake)
    {
        using var store = Create(_key.Options);
        _key.Write(mistake == "replaced" ? MasterKeys.NewKey() : string.Empty);
        if (mistake == "deleted")
        {
            File.Delete(_key.Path);
        }

        store.World.RunFor(KeyFileDelay);

        Assert.Contains($"keeps using master key {TestKeyFile.IdOf(_key.First)}", Warning(store));
        Assert.Equal(ErrorCode.PreconditionFailed, Refuse(() => Rotate(store)));
        Assert.Single(store.LogOf(1).Lines, static line => line.Level > LogLevel.Debug && line.Text.Contains("keeps using", StringComparison.Ordinal));
        AssertSecrets(store, 1, Records);
        _key.Write(_key.First);
        store.World.RunFor(KeyFileDelay);
        Assert.Null(Warning(store));
        Restart(store, 1, _key.Options);
    }

    private static VirtualCluster Create(EncryptionOptions options)
    {
        var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = 2, Encryption = options });
        WriteSecrets(store, Records);
        Snapshot(store, 1, 0);
        return store;
    }
}
