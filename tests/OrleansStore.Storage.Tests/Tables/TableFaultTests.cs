using System.Text;
using OrleansStore.Storage.Testing;
using OrleansStore.Storage.Tests.Encryption;

namespace OrleansStore.Storage.Tests.Tables;

[Trait("Category", "Durability")]
public sealed class TableFaultTests
{
    [Theory]
    [InlineData(false, CrashLoss.All)]
    [InlineData(false, CrashLoss.Random)]
    [InlineData(true, CrashLoss.Random)]
    [InlineData(false, CrashLoss.Random, true)]
    [InlineData(true, CrashLoss.All, true)]
    public void Crash_AtAnyFileCall_LosesNoCommittedSnapshot(bool isEncrypted, CrashLoss loss, bool separates = false)
    {
        for (var call = 1; ; call++)
        {
            var rig = new TableRig(isEncrypted, diskSeed: (ulong)call, separates: separates);
            rig.Disk.CrashAt = rig.Disk.OperationCount + call;
            var failure = Record.Exception(() => Work(rig));
            if (rig.Disk.OperationCount < rig.Disk.CrashAt)
            {
                Assert.Null(failure);
                Assert.True(call > 40, $"the work has only {call} calls");
                return;
            }

            Assert.True(failure is null or StoreException, failure?.ToString());
            rig.Restart(loss);
            rig.Load();
            rig.Bucket.Verify();
            Assert.Equal(rig.Bucket.NeededTables, rig.Files.Count);
        }
    }

    [Fact, Trait("Category", "Slow")]
    public void Failure_OfAnyFileCall_LosesNothing_AndIsFinalOnlyForASync()
    {
        for (var call = 1; ; call++)
        {
            var (rig, calls) = (new TableRig(diskSeed: (ulong)call), 0);
            DiskOperationKind? failed = null;
            rig.Disk.Fails = operation => operation.Path.Contains("snapshots", StringComparison.Ordinal) && ++calls == call && (failed = operation.Kind) >= 0;
            var failure = Record.Exception(() => Work(rig));
            if (failed is null)
            {
                Assert.Null(failure);
                Assert.True(call > 40, $"the work has only {call} calls");
                return;
            }

            var isFinal = failed is DiskOperationKind.Sync or DiskOperationKind.SyncDirectory;
            Assert.True(failure is null or StoreException, failure?.ToString());
            Assert.Equal(isFinal, rig.Host.Storage.Failure is not null);
            Assert.Equal(isFinal, Record.Exception(() => rig.Save(5)) is not null);

            // A snapshot whose sync has failed may still be durable, so its tables must survive their release.
            rig.Bucket.MoveTo(null);
            Assert.True(Record.Exception(rig.Maintain) is null || isFinal);
            rig.Restart(CrashLoss.Nothing);
            rig.Load();
            rig.Bucket.Verify();
            Assert.Empty(rig.Bucket.Damage);
        }
    }

    [Theory, Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    [InlineData(false, true)]
    public void FlippedBit_InAnyPartOfATable_IsNeverReturned_AndFoundByTheScrub(bool isEncrypted, bool separates = false)
    {
        var rig = new TableRig(isEncrypted, separates: separates);
        rig.Save(12);
        var path = Assert.Single(rig.Files);

        // The step is shorter than a checksum, and reaches every position within a byte.
        for (var bit = 0; bit < rig.Disk.Content(path).Length * 8; bit += 31)
        {
            rig.Disk.FlipBit(path, bit);
            rig.Restart();
            Assert.Equal(path, Assert.Throws<CorruptionException>(() => LoadAndVerify(rig)).File);
            rig.Restart();
            Assert.Equal(path, Assert.Single(rig.Scrub()).File);
            rig.Disk.FlipBit(path, bit);
        }

        rig.Restart();
        LoadAndVerify(rig);
        Assert.Empty(rig.Scrub());
    }

    [Theory]
    [InlineData("missing")]
    [InlineData("empty")]
    [InlineData("cut")]
    [InlineData("extended")]
    [InlineData("another table")]
    public void LostTable_KeepsTheOthers_UntilAFullSnapshotReplacesThem(string damage)
    {
        var rig = new TableRig();
        Array.ForEach([20, 20, 20], rig.Save);
        var (path, bytes) = (rig.Files[1], rig.Disk.Content(rig.Files[1]));
        rig.Disk.Put(path, damage switch { "cut" => bytes[..^1], "extended" => [0, .. bytes], "another table" => rig.Disk.Content(rig.Files[0]), _ => [] });
        rig.Run(() => damage == "missing" ? rig.Disk.DeleteAsync(path) : default);
        var files = rig.Files;
        Assert.Single(rig.Scrub());

        rig.Restart(CrashLoss.Nothing);
        Assert.Throws<CorruptionException>(rig.Load);
        rig.Maintain();
        Assert.Single(rig.Scrub());
        Assert.Equal(files, rig.Files);

        rig.Host.TakeSnapshot(ModelBucket.Id, rig.Bucket.Snapshot!.Revision, rig.Bucket.Snapshot.Metadata, "all records"u8.ToArray());
        rig.Maintain();
        Assert.Empty(rig.Files);
        Assert.Empty(rig.Scrub());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Merge_ThatFindsDamage_ReportsItOnce_AndKeepsItsInputs(bool isBadSector)
    {
        const int deviceError = 5;
        var rig = new TableRig();
        Array.ForEach([20, 20, 20], rig.Save);
        var files = rig.Files;
        if (isBadSector)
        {
            rig.Disk.Fails = operation => operation.Path == files[0] ? throw new IOException("Input/output error", deviceError) : false;
            Assert.True(Assert.Throws<StoreException>(rig.Maintain).IsTransient);
            Assert.True(Assert.Throws<StoreException>(rig.Maintain).IsTransient);
        }
        else
        {
            rig.Disk.FlipBit(files[0], 80);
        }

        rig.Maintain();
        rig.Maintain();

        Assert.Single(rig.Bucket.Damage);
        Assert.Equal(files, rig.Files);
    }

    [Fact]
    public void FullDisk_DiscardsAFlush_ButRemovalsFreeItsSpace_EvenIfTheBucketIsNotLoaded()
    {
        var rig = new TableRig(options: new StorageOptions { ZeroAheadBytes = 0, MinReserveBytes = 0 });
        rig.Save(ModelBucket.Numbered(0, 500, new byte[1000]));
        rig.Disk.CapacityBytes = rig.Disk.UsedBytes + 100_000;
        rig.Maintain();
        Assert.Equal(DiskSpaceState.Low, rig.Host.Storage.Space);
        Assert.Equal(ErrorCode.DiskFull, Assert.Throws<StoreException>(() => rig.Save(ModelBucket.Numbered(500, 200, new byte[1000]))).Code);
        rig.Disk.LacksRoom = operation => operation.Kind == DiskOperationKind.Write;
        Assert.Equal(ErrorCode.DiskFull, Assert.Throws<StoreException>(() => rig.Save(5)).Code);
        Assert.Single(rig.Files);

        rig.Disk.LacksRoom = null;
        rig.Save(ModelBucket.Numbered(0, 450, value: null));
        rig.Restart();
        while (rig.Host.Pump.Run(() => rig.Host.Storage.Tables!.MaintainAsync(CancellationToken.None)))
        {
        }

        Assert.Equal(DiskSpaceState.Ample, rig.Host.Storage.Space);
        LoadAndVerify(rig);
        Assert.InRange(rig.Bucket.Store.Statistics.DiskBytes, 50_000, 60_000);
    }

    [Fact]
    public void Encryption_OfExistingTables_WaitsForTheirPins_AndLeavesNoKeyOrValueReadable()
    {
        var rig = new TableRig();
        rig.Save([("r-secret-key", "secret-value"u8.ToArray())]);
        Assert.True(HasSecret());
        rig.Keys = TestKeys.Of(1);
        rig.Restart();
        rig.Load();
        var encryption = rig.Host.Storage.Encryption!;

        for (var rotation = 0; rotation < 2; rotation++)
        {
            Assert.Equal(rig.Bucket.Store.Statistics.DiskBytes, rig.Host.Pump.Run(encryption.RunAsync).PendingBytes);
            rig.Bucket.Verify();
            rig.Bucket.MoveTo(rig.Bucket.Set.PinMerged());
            Assert.True(rig.Host.Pump.Run(encryption.RunAsync).IsComplete);
            rig.Host.Pump.Run(encryption.AddKeyAsync);
        }

        rig.Disk.Crash(CrashLoss.All);
        Assert.False(HasSecret());
        rig.Restart();
        LoadAndVerify(rig);

        bool HasSecret() => rig.Disk.Files().Any(file => Encoding.Latin1.GetString(rig.Disk.Content(file.Path)).Contains("secret", StringComparison.Ordinal));
    }

    private static void LoadAndVerify(TableRig rig)
    {
        rig.Load();
        rig.Bucket.Verify();
    }

    private static void Work(TableRig rig)
    {
        foreach (var changes in (int[])[10, 20, 3, 3])
        {
            rig.Save(changes);
            rig.Maintain();
        }

        if (rig.Host.Storage.Encryption is { } encryption)
        {
            rig.Bucket.MoveTo(null);
            rig.Host.Pump.Run(encryption.AddKeyAsync);
            rig.Host.Pump.Run(encryption.RunAsync);
        }
    }
}
