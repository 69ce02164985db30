using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Space;
using OrleansStore.Storage.Testing;
using OrleansStore.Storage.Tests.Durability;

namespace OrleansStore.Storage.Tests.Space;

/// <summary>Invariant "a failed fsync is final": out of space is foreseen, not met.</summary>
public sealed class DiskSpaceTests
{
    private const long MiB = 1 << 20;

    [Fact, Trait("Category", "Unit")]
    public void Monitor_ChangesWithHysteresis_WhenRoomShrinksAndGrows()
    {
        // 5 % of 10,000 MiB are 500 MiB; a quarter of that is critical; each is left an eighth above.
        var monitor = new DiskSpaceMonitor(5, 256 * MiB);
        DiskSpaceState Update(long mebibytes) => monitor.Update(new DiskSpace(mebibytes * MiB, 10_000 * MiB));

        Assert.Equal(DiskSpaceState.Ample, Update(500));
        Assert.Equal(DiskSpaceState.Low, Update(499));
        Assert.Equal(DiskSpaceState.Low, Update(560));
        Assert.Equal(DiskSpaceState.Critical, Update(124));
        Assert.Equal(DiskSpaceState.Critical, Update(139));
        Assert.Equal(DiskSpaceState.Low, Update(141));
        Assert.Equal(DiskSpaceState.Ample, Update(563));
    }

    [Fact, Trait("Category", "Unit")]
    public void Monitor_ReservesTheMinimum_WhenTheVolumeIsSmall()
    {
        Assert.Equal(256 * MiB, new DiskSpaceMonitor(5, 256 * MiB).ReserveBytes(1000 * MiB));
        Assert.Equal(DiskSpaceState.Critical, new DiskSpaceMonitor(5, 256 * MiB).Update(new DiskSpace(0, 100 * MiB)));
    }

    [Theory, Trait("Category", "Unit")]
    [InlineData(100, 25)]
    [InlineData(1_000, 250)]
    [InlineData(2_000, 256)]
    [InlineData(20_000, 1_000)]
    [InlineData(10_000_000, 4_096)]
    public void Reserve_FitsTheVolume_ByDefault(long volume, long reserve) =>
        Assert.Equal(reserve * MiB, new DiskSpaceMonitor(new StorageOptions()).ReserveBytes(volume * MiB));

    [Fact, Trait("Category", "Unit")]
    public void Reserve_HoldsTheNextSnapshotOfTheLargestBucket()
    {
        var monitor = new DiskSpaceMonitor(new StorageOptions());
        var space = new DiskSpace(1_400 * MiB, 10_000 * MiB);
        Assert.Equal(DiskSpaceState.Ample, monitor.Update(space, 900 * MiB));
        Assert.Equal(DiskSpaceState.Low, monitor.Update(space, 1_000 * MiB));
        Assert.Equal(1_500 * MiB, monitor.Report.ReserveBytes);
        Assert.True(monitor.RoomForSnapshot(promisedBytes: 0) >= 1_000 * MiB);
        Assert.True(monitor.RoomForSnapshot(promisedBytes: 1_000 * MiB) < 1_000 * MiB);
    }

    // The volume has room, and the user's quota has none.
    [Fact, Trait("Category", "Unit")]
    public void Monitor_BelievesARefusal_AndCountsWhatIsFreedFromThenOn()
    {
        var monitor = new DiskSpaceMonitor(5, 256 * MiB);
        Assert.Equal(DiskSpaceState.Ample, monitor.Update(new DiskSpace(5_000 * MiB, 10_000 * MiB)));
        monitor.NoteRefusal(new DiskSpace(5_000 * MiB, 10_000 * MiB));
        Assert.Equal(DiskSpaceState.Critical, monitor.Update(new DiskSpace(5_000 * MiB, 10_000 * MiB)));
        Assert.Equal(DiskSpaceState.Low, monitor.Update(new DiskSpace(5_300 * MiB, 10_000 * MiB)));
        Assert.Equal(DiskSpaceState.Ample, monitor.Update(new DiskSpace(5_600 * MiB, 10_000 * MiB)));
    }

    // A volume can have room for bytes and for no more files.
    [Fact, Trait("Category", "Durability")]
    public void Room_ShowsAgain_OnceAFileCanBeCreated()
    {
        var disk = new MemoryDisk(seed: 1) { CapacityBytes = 16 * MiB };
        var host = StorageHost.Open(disk, StorageHost.SmallOptions);
        var log = host.OpenReplica(new BucketId(1)).Log;
        disk.LacksRoom = static operation => operation.Kind == DiskOperationKind.Create;
        for (var index = 1UL; host.Storage.Impediment is null; index++)
        {
            Assert.True(index < 100, "No segment was full.");
            Assert.Equal(AppendStatus.Queued, host.Append(log, Entry(index), index));
        }

        Advance();
        Assert.Equal(DiskSpaceState.Critical, host.Storage.Space);

        disk.LacksRoom = null;
        Advance();
        Assert.Null(host.Storage.Impediment);
        Assert.Equal(DiskSpaceState.Ample, host.Storage.Space);

        void Advance()
        {
            for (var i = 0; i < 10; i++)
            {
                host.Time.Advance(TimeSpan.FromMilliseconds(200));
                host.Pump.RunAll();
            }
        }
    }

    // A full volume often reports some free bytes that no write can use.
    [Fact, Trait("Category", "Durability")]
    public void Space_ThatIsFreedBetweenTwoRetries_IsUsed()
    {
        var disk = new MemoryDisk(seed: 1) { CapacityBytes = 16 * MiB };
        var host = StorageHost.Open(disk, StorageHost.SmallOptions);
        var log = host.OpenReplica(new BucketId(1)).Log;
        (disk.ForeignBytes, disk.LacksRoom) = (15 * MiB, static operation => operation.Kind == DiskOperationKind.Write);
        host.Append(log, Entry(1));
        Advance();
        Assert.NotNull(host.Storage.Impediment);

        (disk.ForeignBytes, disk.LacksRoom) = (0, null);
        Advance();

        Assert.Equal(DiskSpaceState.Ample, host.Storage.Space);

        void Advance()
        {
            // The third failure makes the log distrust its measurement.
            for (var i = 0; i < 2; i++)
            {
                host.Time.Advance(TimeSpan.FromMilliseconds(200));
                host.Pump.RunAll();
            }
        }
    }

    // File systems that copy on write may need room to forget a name.
    [Fact, Trait("Category", "Durability")]
    public void Segment_IsDeletedLater_WhenItsFileCouldNotBe()
    {
        var disk = new MemoryDisk(seed: 1);
        var host = StorageHost.Open(disk, StorageHost.SmallOptions);
        var bucket = new BucketId(1);
        var log = host.OpenReplica(bucket).Log;
        disk.LacksRoom = static operation => operation.Kind == DiskOperationKind.Delete;
        for (var index = 1UL; index <= 30; index++)
        {
            host.Append(log, Entry(index));
        }

        host.TakeSnapshot(bucket, new Revision(30), At(30), new byte[100]);
        host.Append(log, new LogAppend { CompactedTo = At(30).LastEntry });
        host.Idle();
        Assert.True(Segments() > 10, $"{Segments()} segments are left");

        disk.LacksRoom = null;
        for (var i = 0; i < 50; i++)
        {
            host.Time.Advance(TimeSpan.FromSeconds(2));
            host.Append(log, new LogAppend { HardState = new HardState(new Term((ulong)i + 2), ReplicaId.None, new LogIndex(30)) });
        }

        Assert.InRange(Segments(), 1, 3);

        int Segments() => disk.Files().Count(static file => file.Path.EndsWith(".wal", StringComparison.Ordinal));
    }

    [Fact, Trait("Category", "Durability")]
    public void Snapshot_IsNotBegun_WhenThereIsNoRoomForAllOfIt()
    {
        var disk = new MemoryDisk(seed: 1) { CapacityBytes = 16 * MiB };
        var host = StorageHost.Open(disk, new StorageOptions { ZeroAheadBytes = 0 });
        var (one, other) = (new BucketId(1), new BucketId(2));
        host.Append(host.OpenReplica(one).Log, Entry(1));
        var used = disk.UsedBytes;

        Assert.False(host.Storage.Snapshots.HasRoomFor(16 * MiB));
        Assert.Equal(ErrorCode.DiskFull, Assert.Throws<StoreException>(() => Begin(one, 16 * MiB)).Code);
        Assert.Equal(used, disk.UsedBytes);

        // What is under way counts as written.
        var writer = Begin(one, 10 * MiB);
        Assert.Equal(ErrorCode.DiskFull, Assert.Throws<StoreException>(() => Begin(other, 10 * MiB)).Code);
        host.Pump.Run(async () =>
        {
            await writer.DisposeAsync();
            return true;
        });
        Assert.NotNull(Begin(other, 10 * MiB));

        ISnapshotWriter Begin(BucketId bucket, long bytes) =>
            host.Pump.Run(() => host.Storage.Snapshots.CreateAsync(bucket, new Revision(1), At(1), bytes, CancellationToken.None));
    }

    [Theory, Trait("Category", "Durability")]
    [InlineData(false), InlineData(true)]
    public void RemovedBucket_LeavesNoDirectory_AndNeedsNoReserve(bool crashes)
    {
        var disk = new MemoryDisk(seed: 1) { CapacityBytes = MiB };
        var host = StorageHost.Open(disk, new StorageOptions());
        host.TakeSnapshot(new BucketId(1), new Revision(1), At(1), new byte[MiB / 2]);

        host.Pump.Run(async () =>
        {
            await host.Storage.Snapshots.RemoveAsync(new BucketId(1));
            return await host.Storage.CheckSpaceAsync();
        });
        if (crashes)
        {
            disk.Crash(CrashLoss.All);
            host = StorageHost.Open(disk, new StorageOptions());
        }

        Assert.Empty(host.Pump.Run(() => disk.ListAsync($"{StorageHost.FolderPath}/snapshots")));
        Assert.Equal(MiB / 4, host.Storage.Statistics.Space.ReserveBytes);
    }

    [Fact, Trait("Category", "Durability")]
    public void Shortage_NamesWhatTakesTheSpace()
    {
        var disk = new MemoryDisk(seed: 1) { CapacityBytes = 10_000_000, ForeignBytes = 8_000_000 };
        var host = StorageHost.Open(disk, new StorageOptions { ZeroAheadBytes = 0 });
        host.Append(host.OpenReplica(new BucketId(1)).Log, Entry(1));
        host.TakeSnapshot(new BucketId(1), new Revision(1), At(1), new byte[1_000_000]);
        host.Pump.Run(host.Storage.CheckSpaceAsync);

        Assert.Matches(@"history take 1 MB, the log 3\.\d+ kB, and files and other programs 8 MB$", host.Storage.Shortage);
    }

    // After everything was deleted: nothing is written any more, and the log still holds what nobody needs.
    [Fact, Trait("Category", "Durability")]
    public void Log_GivesRoomBack_WhenItIsShort_ThoughNobodyWrites()
    {
        var disk = new MemoryDisk(seed: 1) { CapacityBytes = 4 * MiB };
        var options = new StorageOptions
        {
            SegmentBytes = 32 << 10, MinRetainedBytes = 2 * MiB, ZeroAheadBytes = 0, MinReserveBytes = 0, ReservePercent = 50, MaxReservePercent = 50,
            MaxBatchBytes = 16 << 10, CopyBudgetBytes = 4096,
        };
        var host = StorageHost.Open(disk, options);
        var (idle, busy) = (host.OpenReplica(new BucketId(1)).Log, host.OpenReplica(new BucketId(2)).Log);
        host.Append(idle, Entry(1));
        for (var index = 1UL; index <= 500; index++)
        {
            host.Append(busy, Entry(index));
        }

        host.TakeSnapshot(new BucketId(2), new Revision(500), At(500), new byte[100]);
        host.Append(busy, new LogAppend { CompactedTo = At(500).LastEntry });
        host.Pump.RunAll();
        Assert.True(disk.UsedBytes > MiB, $"{disk.UsedBytes} bytes are used while there is room");

        disk.CapacityBytes = disk.UsedBytes + MiB;
        host.Pump.Run(host.Storage.CheckSpaceAsync);
        host.Pump.RunAll();
        Assert.True(disk.UsedBytes < 200_000, $"{disk.UsedBytes} bytes");
        Assert.Equal(DiskSpaceState.Ample, host.Pump.Run(host.Storage.CheckSpaceAsync));
    }

    [Fact, Trait("Category", "Durability")]
    public void ShortLog_GivesItsDeadRecordsBack_WhenHalfOfTheReserveIsUsed()
    {
        var disk = new MemoryDisk(seed: 1) { CapacityBytes = 4 * MiB };
        var host = StorageHost.Open(disk, new StorageOptions { SegmentBytes = 64 << 10, ZeroAheadBytes = 0, MinReserveBytes = 0 });
        var (idle, busy) = (host.OpenReplica(new BucketId(1)).Log, host.OpenReplica(new BucketId(2)).Log);
        host.Append(idle, Entry(1));
        for (var index = 1UL; index <= 25; index++)
        {
            host.Append(busy, Entry(index));
        }

        host.TakeSnapshot(new BucketId(2), new Revision(25), At(25), new byte[100]);
        host.Append(busy, new LogAppend { CompactedTo = At(25).LastEntry });
        host.Pump.RunAll();
        var before = disk.UsedBytes;

        disk.ForeignBytes = disk.CapacityBytes - before - 40_000;
        host.Pump.Run(host.Storage.CheckSpaceAsync);
        host.Pump.RunAll();

        Assert.InRange(before - disk.UsedBytes, 50_000, before);
    }

    [Fact, Trait("Category", "Durability")]
    public void Log_RefusesEntriesOnlyAndHeals_WhenTheDiskIsNearlyFull()
    {
        var disk = new MemoryDisk(seed: 1) { CapacityBytes = 1 * MiB };
        var options = new StorageOptions
        {
            SegmentBytes = 4096,
            MinRetainedBytes = 8192,
            ZeroAheadBytes = 0,
            ReservePercent = 0,
            MinReserveBytes = 400_000,
            MaxBatchBytes = 32 << 10,
            CopyBudgetBytes = 4096,
        };
        var host = StorageHost.Open(disk, options);
        var bucket = new BucketId(1);
        var log = host.OpenReplica(bucket).Log;
        Assert.Equal(DiskSpaceState.Ample, host.Storage.Space);

        var seen = new List<DiskSpaceState>();
        var last = 0UL;
        while (host.Append(log, Entry(last + 1)) == AppendStatus.Queued)
        {
            last++;
            host.Time.Advance(TimeSpan.FromSeconds(2));
            host.Pump.RunAll();
            seen.Add(host.Storage.Space);
        }

        Assert.Equal([DiskSpaceState.Ample, DiskSpaceState.Low, DiskSpaceState.Critical], seen.Append(host.Storage.Space).Distinct());
        Assert.Equal(AppendStatus.DiskFull, log.TryAppend(Entry(last + 1), 0));
        Assert.Equal(AppendStatus.Queued, host.Append(log, new LogAppend { HardState = new HardState(new Term(1), ReplicaId.None, new LogIndex(last)) }));
        Assert.Null(host.Storage.Failure);

        var metadata = At(last);
        host.TakeSnapshot(bucket, new Revision(last), metadata, new byte[100]);
        Assert.Equal(AppendStatus.Queued, host.Append(log, new LogAppend { CompactedTo = metadata.LastEntry }));
        Assert.Equal(DiskSpaceState.Ample, host.Pump.Run(host.Storage.CheckSpaceAsync));
        Assert.Equal(AppendStatus.Queued, host.Append(log, Entry(last + 1)));
        Assert.True(disk.UsedBytes < 100_000, $"{disk.UsedBytes} bytes");
    }

    // The clock does not advance, which models a very fast disk.
    [Theory, Trait("Category", "Durability")]
    [InlineData(false)]
    [InlineData(true)]
    public void Log_NeverUsesItsWholeReserve(bool makesRoom)
    {
        var disk = new MemoryDisk(seed: 1) { CapacityBytes = 4 * MiB };
        var host = StorageHost.Open(disk, new StorageOptions());
        var (busy, leaving) = (host.OpenReplica(new BucketId(1)).Log, host.OpenReplica(new BucketId(2)).Log);

        for (var index = 1UL; host.Append(busy, Entry(index) with { MakesRoom = makesRoom }) == AppendStatus.Queued; index++)
        {
            Assert.Null(host.Storage.Impediment);
        }

        Assert.Equal(AppendStatus.Queued, host.Append(leaving, Entry(1) with { IsMembership = true }));
        Assert.InRange(disk.CapacityBytes - disk.UsedBytes, MiB / 32, MiB / 3);
    }

    // A leader offers a snapshot again and again: what did not fit must not fill up what is left.
    [Fact, Trait("Category", "Durability")]
    public void Reception_LeavesTheReserveAlone_HoweverOftenItIsTried()
    {
        const int room = 16 << 20;
        var snapshot = StoredSnapshots.Encode(new BucketId(1), new Revision(5), At(5), new byte[20 << 20]);
        var disk = new MemoryDisk(seed: 1) { CapacityBytes = room };
        var host = StorageHost.Open(disk, new StorageOptions { ZeroAheadBytes = 0 });
        host.Append(host.OpenReplica(new BucketId(1)).Log, Entry(1));
        var used = disk.UsedBytes;

        for (var attempt = 1; attempt <= 5; attempt++)
        {
            var refusal = Assert.Throws<StoreException>(
                () => host.Pump.Run(() => StoredSnapshots.SendAsync(host.Storage.Snapshots, snapshot, ISnapshotReceiver.MaxChunkBytes)));
            Assert.Equal((ErrorCode.DiskFull, true), (refusal.Code, refusal.IsTransient));
            Assert.InRange(disk.UsedBytes, used, used + 1000);
        }

        disk.CapacityBytes = 1L << 30;
        host.Pump.Run(host.Storage.CheckSpaceAsync);
        Assert.Equal(snapshot.Descriptor, host.Pump.Run(() => StoredSnapshots.SendAsync(host.Storage.Snapshots, snapshot, ISnapshotReceiver.MaxChunkBytes)));
    }

    // Somebody else takes the rest of the room at once, before the reserve is seen to be gone.
    [Theory, Trait("Category", "Durability")]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Log_WaitsForRoomAndLosesNothing_WhenTheDiskIsFullToTheLastByte(ulong before)
    {
        var disk = new MemoryDisk(seed: 1);
        var host = StorageHost.Open(disk, StorageHost.SmallOptions);
        var bucket = new BucketId(1);
        var log = host.OpenReplica(bucket).Log;
        for (var index = 1UL; index <= before; index++)
        {
            host.Append(log, Entry(index), index);
        }

        disk.CapacityBytes = disk.UsedBytes;
        Assert.Equal(AppendStatus.Queued, host.Append(log, Entry(before + 1), before + 1));
        host.Time.Advance(TimeSpan.FromSeconds(5));
        host.Pump.RunAll();
        Assert.Equal(before, (ulong)host.Recorder.Completions.Count);
        Assert.Contains("full", host.Storage.Impediment, StringComparison.Ordinal);
        Assert.Null(host.Storage.Failure);

        disk.CapacityBytes = 1 << 20;
        host.Time.Advance(TimeSpan.FromSeconds(1));
        host.Pump.RunAll();
        Assert.Equal(before + 1, host.Recorder.Completions[^1].Token);
        Assert.Null(host.Storage.Impediment);

        disk.Crash(CrashLoss.All);
        Assert.Equal(new LogIndex(before + 1), StorageHost.Open(disk, StorageHost.SmallOptions).OpenReplica(bucket).State.Entries[^1].Index);
    }

    // Connections of clients can take every descriptor of the process (etcd-io/etcd#2477, hashicorp/consul#3886). That passes, and must stop no bucket for
    // good.
    [Fact, Trait("Category", "Durability")]
    public void Log_WaitsForFileHandlesAndLosesNothing_WhenThereAreNone()
    {
        var disk = new MemoryDisk(seed: 1);
        var host = StorageHost.Open(disk, StorageHost.SmallOptions);
        var bucket = new BucketId(1);
        var log = host.OpenReplica(bucket).Log;
        disk.IsOutOfHandles = true;
        var last = 0UL;
        while (host.Storage.Impediment is null)
        {
            // At the latest where the segment is full a file has to be opened.
            Assert.True(last < 100, "No segment was full.");
            last++;
            Assert.Equal(AppendStatus.Queued, host.Append(log, Entry(last), last));
            host.Pump.RunAll();
        }

        host.Time.Advance(TimeSpan.FromMinutes(5));
        host.Pump.RunAll();
        Assert.Contains("file handles", host.Storage.Impediment, StringComparison.Ordinal);
        Assert.Null(host.Storage.Failure);

        disk.IsOutOfHandles = false;
        host.Time.Advance(TimeSpan.FromSeconds(1));
        host.Pump.RunAll();
        Assert.Equal(last, host.Recorder.Completions[^1].Token);
        Assert.Null(host.Storage.Impediment);
        disk.Crash(CrashLoss.All);
        Assert.Equal(new LogIndex(last), StorageHost.Open(disk, StorageHost.SmallOptions).OpenReplica(bucket).State.Entries[^1].Index);
    }

    [Fact, Trait("Category", "Durability")]
    public void Snapshot_IsRefusedForNow_WhenThereAreNoFileHandles()
    {
        var disk = new MemoryDisk(seed: 1);
        var host = StorageHost.Open(disk, StorageHost.SmallOptions);
        var bucket = new BucketId(1);
        host.Append(host.OpenReplica(bucket).Log, Entry(1));
        var snapshot = host.TakeSnapshot(bucket, new Revision(1), At(1), new byte[100]);

        disk.IsOutOfHandles = true;
        Assert.True(Assert.Throws<StoreException>(() => host.TakeSnapshot(bucket, new Revision(2), At(2), new byte[100])).IsTransient);
        Assert.True(Assert.Throws<StoreException>(() => host.Pump.Run(() => host.Storage.Snapshots.OpenAsync(snapshot, CancellationToken.None))).IsTransient);
        Assert.Null(host.Storage.Failure);

        disk.IsOutOfHandles = false;
        host.TakeSnapshot(bucket, new Revision(2), At(2), new byte[100]);
    }

    // Its name may have replaced an older one of the same revision already.
    [Fact, Trait("Category", "Durability")]
    public void Snapshot_IsKnown_ThoughTheFileHandlesRanOutWhenItWasRenamed()
    {
        var disk = new MemoryDisk(seed: 1);
        var host = StorageHost.Open(disk, StorageHost.SmallOptions);
        var bucket = new BucketId(1);
        var log = host.OpenReplica(bucket).Log;
        host.Append(log, Entry(1));
        host.Append(log, Entry(2));
        host.TakeSnapshot(bucket, new Revision(1), At(1), new byte[100]);
        disk.Fails = operation =>
        {
            disk.IsOutOfHandles |= operation.Kind == DiskOperationKind.Rename;
            return false;
        };

        var taking = Task.Factory.StartNew(
            async () =>
            {
                await using var writer = await host.Storage.Snapshots.CreateAsync(bucket, new Revision(1), At(2), CancellationToken.None);
                await writer.WriteAsync(new byte[200], CancellationToken.None);
                return await writer.CommitAsync();
            },
            CancellationToken.None,
            TaskCreationOptions.DenyChildAttach,
            host.Pump).Unwrap();
        host.Pump.RunAll();
        Assert.True(disk.IsOutOfHandles);
        Assert.False(taking.IsCompleted);

        (disk.Fails, disk.IsOutOfHandles) = (null, false);
        host.Time.Advance(TimeSpan.FromSeconds(1));
        host.Pump.RunAll();
        Assert.True(taking.IsCompletedSuccessfully);
        Assert.Equal(new byte[200], host.ReadSnapshot(host.Storage.Snapshots.Newest(bucket)!));
    }

    [Fact, Trait("Category", "Durability")]
    public void Log_Ends_WhenItIsClosedWhileItWaitsForRoom()
    {
        var disk = new MemoryDisk(seed: 1);
        var host = StorageHost.Open(disk, StorageHost.SmallOptions);
        var log = host.OpenReplica(new BucketId(1)).Log;
        disk.CapacityBytes = disk.UsedBytes;
        host.Append(log, Entry(1), token: 7);

        var closing = host.Storage.DisposeAsync().AsTask();
        host.Time.Advance(TimeSpan.FromSeconds(1));

        // The end of the wait comes by way of the thread pool.
        Assert.True(SpinWait.SpinUntil(
            () =>
            {
                host.Pump.RunAll();
                return closing.IsCompleted;
            },
            TimeSpan.FromSeconds(30)));
        Assert.True(closing.IsCompletedSuccessfully);
        Assert.NotNull(host.Recorder.Completions.Single().Failure);
    }

    [FullDeviceFact, Trait("Category", "Unit")]
    public async Task LocalFile_TellsAFullDiskFromOneThatFailed()
    {
        // A device that is always full.
        await using var file = await new LocalFileSystem().OpenAsync("/dev/full", FileOpenMode.ReadWrite);
        await Assert.ThrowsAsync<DiskFullException>(async () => await file.WriteAsync(0, new byte[1]));
    }

    private static SnapshotMetadata At(ulong index) => new(new LogIndex(index), new Term(1), GroupConfig.Create([ReplicaId.Create(1, 1)]));

    private static LogAppend Entry(ulong index) => new()
    {
        Entries = new[] { new Entry(new Term(1), new LogIndex(index), EntryType.Normal, new byte[3000]) },
    };
}
