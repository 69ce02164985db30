using OrleansStore.Consensus;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Folders;
using OrleansStore.Storage.Log;
using OrleansStore.Storage.Testing;
using OrleansStore.Storage.Tests.Durability;
using static OrleansStore.Storage.Tests.Contract.StorageContract;

namespace OrleansStore.Storage.Tests.Encryption;

/// <summary>Encrypted folders that are copied, cut, altered or set aside.</summary>
[Trait("Category", "Durability")]
public sealed class EncryptedFolderTests
{
    private const string Keyring = $"{StorageHost.FolderPath}/KEYRING";
    private const int Header = EncryptedFile.HeaderBytes;
    private const int Frame = EncryptedFile.FrameBytes;
    private static readonly BucketId Bucket = new(1);
    private static readonly MasterKeys Keys = TestKeys.Of(1);
    private static readonly byte[] Content = new Prng(1).NextBytes(200_000);

    [Fact]
    public async Task SaltAndNonce_NeverRepeat_WhenAFolderIsCopiedItsTailIsTornAndATransferResumes()
    {
        var (disk, sent) = (new MemoryDisk(seed: 1), StoredSnapshots.Encode(Bucket, new Revision(9), At(9), Content));
        var host = StorageHost.Open(disk, keys: Keys);
        var log = host.OpenReplica(Bucket).Log;
        host.Append(log, Entries(1, 3));
        host.Pump.Run(async () =>
        {
            await using var receiver = await host.Storage.Snapshots.ReceiveAsync(sent.Descriptor, CancellationToken.None);
            for (var offset = 0; offset < 150_000; offset += 50_000)
            {
                await receiver.TryWriteAsync(offset, sent.Bytes.AsMemory(offset, 50_000), CancellationToken.None);
            }
        });
        host.Append(log, Entries(4, 3, bytes: 300));
        var before = await ReadEnvelopesAsync(disk);
        var segment = disk.Files().Single(file => file.Path.EndsWith(".wal", StringComparison.Ordinal)).Path;
        disk.Put(segment, disk.Content(segment).AsSpan(0, 1024));

        List<byte[]> added = [];
        foreach (var copy in (MemoryDisk[])[disk.Clone(), disk.Clone()])
        {
            var next = StorageHost.Open(copy, keys: Keys);
            Assert.NotNull(next.Storage.TornTail);
            next.Append(next.OpenReplica(Bucket).Log, Entries(4, 3, bytes: 300));
            Assert.Equal(Content, next.ReadSnapshot(next.Pump.Run(() => StoredSnapshots.SendAsync(next.Storage.Snapshots, sent, 50_000))));
            added.AddRange((await ReadEnvelopesAsync(copy)).Where(envelope => !before.Any(envelope.SequenceEqual)));
        }

        // Each copy kept the first frame, and wrote three entries and three frames with the same content as the other copy.
        Assert.Equal((8, 12), (before.Count, added.Count));
        Assert.Equal(20, before.Concat(added).Select(envelope => Convert.ToHexString(envelope[20..32])).Distinct().Count());
        Assert.Equal(6, before.Concat(added).Select(envelope => Convert.ToHexString(envelope[4..20])).Distinct().Count());
    }

    [Fact]
    public void Snapshot_IsRefused_WhenFramesAreSwappedDroppedCutOrTakenFromAnotherFile()
    {
        var disk = Fill(Keys);
        var path = SnapshotOf(disk);
        var (good, twin) = (disk.Content(path), disk.Clone());
        disk.Put(path, []);
        var other = StorageHost.Open(twin, keys: Keys);
        other.TakeSnapshot(Bucket, new Revision(1), At(2, term: 1), Content);
        byte[][] changes =
        [
            [.. good[..(Header + Frame)], .. FrameOf(good, 2), .. FrameOf(good, 1), .. good[(Header + (3 * Frame))..]],
            [.. good[..(Header + Frame)], .. good[(Header + (2 * Frame))..]],
            [.. good[..(Header + Frame)], .. FrameOf(twin.Content(path), 1), .. good[(Header + (2 * Frame))..]],
            good[..(Header + (3 * Frame))], good[..(Header + (3 * Frame) + 1)], good[..^1], good[..Header], good[..5], [], [.. good, 0],
            .. ((int[])[0, 8, Header, Header + 4, Header + 20, Header + Frame + 100, good.Length - 1]).Select(
                offset => (byte[])[.. good[..offset], (byte)(good[offset] ^ 4), .. good[(offset + 1)..]]),
        ];

        Assert.All(changes, changed => Assert.Throws<CorruptionException>(() => Read(changed)));
        Assert.Equal(Content, Read(good));

        byte[] Read(byte[] stored)
        {
            var copy = disk.Clone();
            copy.Put(path, stored);
            var host = StorageHost.Open(copy, keys: Keys);
            return host.ReadSnapshot(host.Storage.Snapshots.Newest(Bucket)!);
        }

        static byte[] FrameOf(byte[] file, int number) => file[(Header + (number * Frame))..(Header + ((number + 1) * Frame))];
    }

    [Fact]
    public void Plaintext_IsRefused_OnceTheKeyringRecordsThatNoneIsLeft()
    {
        var plain = Fill(keys: null);
        var encrypted = plain.Clone();
        var host = StorageHost.Open(encrypted, keys: Keys);
        Assert.True(host.Pump.Run(host.Storage.Encryption!.RunAsync).IsComplete);
        host.Close();
        var (oldLog, oldSnapshot) = (plain.Clone(), encrypted.Clone());
        oldLog.Put(Keyring, encrypted.Content(Keyring));
        oldLog.Put(SnapshotOf(plain), encrypted.Content(SnapshotOf(plain)));
        oldSnapshot.Put(SnapshotOf(plain), plain.Content(SnapshotOf(plain)));

        Assert.All([oldLog, oldSnapshot], disk => Assert.Contains(
            "no plaintext is left",
            Assert.Throws<CorruptionException>(() => StorageHost.Open(disk, keys: Keys).OpenReplica(Bucket)).Message,
            StringComparison.Ordinal));
    }

    [Fact]
    public async Task Start_ReportsDamageAndCreatesNoKeyring_WhenTheKeyringWasDeleted()
    {
        var disk = Fill(Keys);
        await disk.DeleteAsync(Keyring);

        Assert.Contains("keyring", Assert.Throws<CorruptionException>(() => StorageHost.Open(disk, keys: Keys)).Message, StringComparison.Ordinal);
        Assert.Throws<CorruptionException>(() => StorageHost.Open(disk));
        Assert.DoesNotContain(disk.Files(), file => file.Path == Keyring);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task SetAsideData_CountsAsTheOldestKey_AndIsDeletedWithIt(bool wasEncrypted)
    {
        var disk = Fill(wasEncrypted ? Keys : null);
        await using (var folder = await DataFolder.OpenAsync(disk, StorageHost.FolderPath))
        {
            await folder.SetAsideAsync(1, new byte[1]);
        }

        var host = StorageHost.Open(disk, keys: Keys);
        var encryption = host.Storage.Encryption!;
        var before = host.Pump.Run(() => encryption.DropUnusedKeysAsync(CancellationToken.None));
        Assert.True(before.PendingBytes > Content.Length && !before.IsComplete);

        Assert.True(host.Pump.Run(encryption.RunAsync).IsComplete);
        disk.Crash(CrashLoss.All);
        Assert.DoesNotContain(disk.Files(), file => file.Path.Contains(".1", StringComparison.Ordinal));
        Assert.Throws<MasterKeyException>(() => StorageHost.Open(disk));
    }

    [Fact]
    public void Snapshot_StaysRemoved_WhenItsBucketIsRemovedDuringAnyStepOfItsRewrite()
    {
        var original = Fill(keys: null);
        for (var (step, isReached) = (1, true); isReached; step++)
        {
            var disk = original.Clone();
            var host = StorageHost.Open(disk, keys: Keys);
            var (seen, paused) = (0, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            disk.Latency = operation =>
                operation.Path.Contains("snapshots", StringComparison.Ordinal) && ++seen == step ? new ValueTask(paused.Task) : ValueTask.CompletedTask;
            var rewrite = Start(host, async () => await host.Storage.Encryption!.RunAsync());
            isReached = !rewrite.IsCompleted;

            // The removal stops between deleting the snapshot and deleting the copy, until the rewrite has gone on.
            var resumed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            disk.Latency = operation => operation.Kind == DiskOperationKind.Delete && operation.Path.EndsWith(".tmp", StringComparison.Ordinal)
                ? new ValueTask(resumed.Task)
                : ValueTask.CompletedTask;

            host.Append(host.OpenReplica(Bucket).Log, new LogAppend { RemovesBucket = true });
            var removal = Start(host, async () => await host.Storage.Snapshots.RemoveAsync(Bucket));
            paused.SetResult();
            host.Pump.RunAll();
            resumed.SetResult();

            // The snapshot store's semaphore resumes a waiter through the thread pool.
            Assert.True(SpinWait.SpinUntil(() => !host.Pump.RunOne() && rewrite.IsCompleted && removal.IsCompleted, TimeSpan.FromMinutes(1)));
            Assert.Equal((null, null), (rewrite.Exception, removal.Exception));
            Assert.DoesNotContain(disk.Files(), file => file.Path.Contains("snapshots", StringComparison.Ordinal));
            Assert.True(host.Pump.Run(host.Storage.Encryption!.RunAsync).IsComplete, $"step {step}");
        }
    }

    [Fact]
    public void Snapshot_IsNotListed_WhenItsBucketIsRemovedDuringItsCommit()
    {
        var host = StorageHost.Open(Fill(keys: null));
        var paused = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        host.Disk.Latency = operation => operation.Kind == DiskOperationKind.SyncDirectory ? new ValueTask(paused.Task) : ValueTask.CompletedTask;
        var commit = Start(host, async () =>
        {
            await using var writer = await host.Storage.Snapshots.CreateAsync(Bucket, new Revision(9), At(900, term: 1), CancellationToken.None);
            await writer.CommitAsync();
        });
        var removal = Start(host, async () => await host.Storage.Snapshots.RemoveAsync(Bucket));
        paused.SetResult();

        Assert.True(SpinWait.SpinUntil(() => !host.Pump.RunOne() && commit.IsCompleted && removal.IsCompleted, TimeSpan.FromMinutes(1)));
        Assert.Equal((null, null, null), (commit.Exception, removal.Exception, host.Storage.Snapshots.Newest(Bucket)));
    }

    private static Task Start(StorageHost host, Func<Task> action)
    {
        var task = Task.Factory.StartNew(action, CancellationToken.None, TaskCreationOptions.None, host.Pump).Unwrap();
        host.Pump.RunAll();
        return task;
    }

    private static MemoryDisk Fill(MasterKeys? keys)
    {
        var disk = new MemoryDisk(seed: 1);
        var host = StorageHost.Open(disk, keys: keys);
        host.Append(host.OpenReplica(Bucket).Log, Entries(1, 3));
        host.TakeSnapshot(Bucket, new Revision(1), At(1, term: 1), Content);
        host.Close();
        return disk;
    }

    private static string SnapshotOf(MemoryDisk disk) => disk.Files().Single(file => file.Path.EndsWith(".snap", StringComparison.Ordinal)).Path;

    private static async Task<List<byte[]>> ReadEnvelopesAsync(MemoryDisk disk)
    {
        List<byte[]> frames = [];
        List<Entry> entries = [];
        foreach (var (path, bytes) in disk.Files())
        {
            if (path.Contains("snapshots", StringComparison.Ordinal))
            {
                frames.AddRange(disk.Content(path)[Header..].Chunk(Frame));
            }
            else if (SegmentFile.TryParseName(Path.GetFileName(path), out var number))
            {
                var segment = await new SegmentFactory(disk, $"{StorageHost.FolderPath}/wal", StorageHost.Identity).OpenAsync(number);
                await SegmentScan.WalkAsync(new SegmentReader(segment.File, bytes), segment.Header, (in _, payload) =>
                {
                    for (; RecordView.TryRead(payload, verify: true, out var record); payload = payload[record.TotalBytes..])
                    {
                        Assert.True(RecordFormat.TryReadEntries(record.Payload.ToArray(), LogIndex.None, new LogIndex(99), isEncrypted: true, entries));
                    }
                });
            }
        }

        return [.. frames, .. entries.Select(entry => entry.Data.ToArray())];
    }
}
