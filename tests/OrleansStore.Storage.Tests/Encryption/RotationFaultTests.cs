using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Testing;
using OrleansStore.Storage.Tests.Durability;
using static OrleansStore.Storage.Tests.Contract.StorageContract;

namespace OrleansStore.Storage.Tests.Encryption;

/// <summary>Turning encryption on, rotating the data key and changing the master key, with a fault at every disk operation.</summary>
[Trait("Category", "Durability")]
public sealed class RotationFaultTests
{
    private static readonly MasterKeys Keys = TestKeys.Of(2, 1);

    // TiKV issue 15768: after a kill, a file needed a key that was no longer in the dictionary.
    [Theory]
    [InlineData(CrashLoss.Random)]
    [InlineData(CrashLoss.All)]
    public void Rotation_LosesNothingAndContinues_WhenPowerFailsAtAnyOperation(CrashLoss loss) =>
        AtEveryOperation((disk, number) => disk.CrashAt = number, disk => disk.Crash(loss));

    // TiKV issue 9886: a full disk damaged the dictionary, and the node could not start again.
    [Fact]
    public void Rotation_LosesNothingAndContinues_WhenTheDiskIsFullAtAnyOperationOutsideTheLog() => AtEveryOperation(
        (disk, number) => disk.LacksRoom = operation => operation.Number >= number && !operation.Path.Contains("/wal", StringComparison.Ordinal),
        disk =>
        {
            disk.LacksRoom = null;
            disk.KillProcess();
        });

    [Fact]
    public void Rewrite_WaitsForSpaceAndLeavesTheLogWorking_WhenTheDiskIsNearlyFull()
    {
        var disk = new MemoryDisk(seed: 1);
        var options = new StorageOptions { MinReserveBytes = 1 << 20, ZeroAheadBytes = 0 };
        var host = StorageHost.Open(disk, options, keys: Keys);
        var (log, encryption) = (host.OpenReplica(new BucketId(1)).Log, host.Storage.Encryption!);
        host.Append(log, Entries(1, 3));
        host.Pump.Run(encryption.AddKeyAsync);
        disk.CapacityBytes = 8 << 20;
        disk.Put("other", new byte[(7 << 20) + 100_000]);

        var refusal = Assert.Throws<StoreException>(() => host.Pump.Run(encryption.RunAsync));

        Assert.Equal((ErrorCode.DiskFull, true), (refusal.Code, refusal.IsTransient));
        Assert.Equal(AppendStatus.Queued, host.Append(log, Entries(4, 1)));
        disk.Put("other", []);
        Assert.True(host.Pump.Run(encryption.RunAsync).IsComplete);
    }

    [Fact]
    public void Snapshot_FailsAloneAndNotTheStorage_WhenItsLastFrameDoesNotFit()
    {
        var disk = new MemoryDisk(seed: 1);
        var host = StorageHost.Open(disk, keys: Keys);
        disk.LacksRoom = operation => operation.Kind == DiskOperationKind.Write;

        var refusal = Assert.Throws<StoreException>(() => host.TakeSnapshot(new BucketId(1), new Revision(1), At(1), new byte[10]));

        Assert.Equal((ErrorCode.DiskFull, null), (refusal.Code, host.Storage.Failure));
    }

    [Fact]
    public void ReplacedSnapshot_DoesNotComeBack_WhenPowerFailsAfterItsKeyWasDropped()
    {
        var (disk, bucket) = (new MemoryDisk(seed: 1), new BucketId(1));
        var host = StorageHost.Open(disk, keys: Keys);
        host.Append(host.OpenReplica(bucket).Log, Entries(1, 3));
        host.TakeSnapshot(bucket, new Revision(1), At(1, term: 1), new byte[10]);
        host.Pump.Run(host.Storage.Encryption!.AddKeyAsync);
        var newer = host.TakeSnapshot(bucket, new Revision(2), At(2, term: 1), new byte[10]);
        Assert.True(host.Pump.Run(host.Storage.Encryption!.RunAsync).IsComplete);

        disk.Crash(CrashLoss.All);

        Assert.Equal(newer, StorageHost.Open(disk, keys: Keys).OpenReplica(bucket).State.Snapshot);
    }

    [Fact]
    public void Key_IsKept_WhileABatchThatUsesItIsBeingWritten()
    {
        var disk = new MemoryDisk(seed: 1);
        var host = StorageHost.Open(disk, keys: Keys);
        var (log, encryption, paused) = (host.OpenReplica(new BucketId(1)).Log, host.Storage.Encryption!, new TaskCompletionSource());
        disk.Latency = operation => operation.Path.EndsWith(".wal", StringComparison.Ordinal) ? new ValueTask(paused.Task) : ValueTask.CompletedTask;
        host.Append(log, Entries(1, 3));

        host.Pump.Run(encryption.AddKeyAsync);

        Assert.Empty(host.Recorder.Completions);
        Assert.Equal(2, host.Pump.Run(() => encryption.DropUnusedKeysAsync(CancellationToken.None)).Keys.Count);
    }

    private static void AtEveryOperation(Action<MemoryDisk, long> arm, Action<MemoryDisk> recover)
    {
        var original = new MemoryDisk(seed: 1);
        var workload = new Workload(seed: 7);
        workload.Open(original);
        Assert.True(workload.Run(25));
        workload.Host.Close();
        Assert.True(workload.Histories.Count(history => history.Snapshot is not null) >= 2, "too few snapshots");
        var undisturbed = original.Clone();
        Rotate(undisturbed);
        Assert.True(undisturbed.OperationCount > 60, $"only {undisturbed.OperationCount} operations");

        workload.Keys = Keys;
        for (var number = 1L; number <= undisturbed.OperationCount; number++)
        {
            var disk = original.Clone();
            arm(disk, number);
            var fault = Record.Exception(() => Rotate(disk));
            Assert.True(fault is null or IOException or StoreException, $"operation {number}: {fault}");
            recover(disk);

            // Opening compares every bucket with the model.
            workload.Open(disk);
            Assert.True(workload.Host.Pump.Run(workload.Host.Storage.Encryption!.RunAsync).IsComplete, $"operation {number}");
            disk.Crash(CrashLoss.All);
            workload.Open(disk);
            Assert.DoesNotContain(disk.Files(), file => disk.Content(file.Path).AsSpan().IndexOf("bucket "u8) >= 0);
        }
    }

    private static void Rotate(MemoryDisk disk)
    {
        var host = StorageHost.Open(disk, keys: TestKeys.Of(1));
        var encryption = host.Storage.Encryption!;
        host.Pump.Run(async () =>
        {
            await encryption.RunAsync();
            await encryption.AddKeyAsync();
            await encryption.ChangeMasterKeysAsync(Keys, CancellationToken.None);
            await encryption.RunAsync();
        });
    }
}
