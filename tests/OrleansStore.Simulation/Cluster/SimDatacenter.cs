using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Datacenters;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Time;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing;
using OrleansStore.Storage;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Space;
using OrleansStore.Storage.Testing;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Cluster;

/// <summary>One machine of a seeded run, with the faults of its clock, disk and memory. Most of them outlast a process.</summary>
internal sealed class SimDatacenter
{
    private const long Unlimited = 1L << 40;

    private static readonly TimeSpan StartPollInterval = TimeSpan.FromMilliseconds(10);

    private readonly SimCluster _cluster;
    private readonly int _driftPerMille;
    private TimeSpan _wallOffset;

    // How far its wall clock is off, besides, until somebody sets it right.
    private TimeSpan _wallError;
    private TimeSpan _stalledUntil;
    private TimeSpan _slowUntil;
    private MemoryReading _memory = MemoryReading.Unlimited;
    private StoreRouter? _store;
    private long _capacityBytes;
    private bool _isDiskFull;
    private bool _hasFolder = true;

    public SimDatacenter(SimCluster cluster, int number)
    {
        _cluster = cluster;
        Machine = cluster.Machines.MachineOf(number);
        _driftPerMille = cluster.World.Random.Next((2 * cluster.Faults.DriftPerMille) + 1) - cluster.Faults.DriftPerMille;
        _wallOffset = cluster.World.Milliseconds(400);
        _wallError = cluster.Faults.ClocksAreFastAtFirst ? TimeSpan.FromHours(1) : TimeSpan.Zero;
        var smallest = cluster.Faults.Uses(SimFeatures.LargeValues | SimFeatures.Files) ? 16L << 20 : 2L << 20;
        _capacityBytes = cluster.Faults.Uses(SimFeatures.SmallDisks) ? smallest * (1 + cluster.World.Random.Next(4)) : Unlimited;
        SizeDisk();
    }

    /// <summary>Raised before a process starts.</summary>
    public event Action? Starting;

    /// <summary>Raised after a process has died.</summary>
    public event Action? Crashed;

    public VirtualMachine Machine { get; }

    public DatacenterId Id => Machine.Id;

    public int Number => Id.Value;

    /// <summary>The name of its datacenter.</summary>
    public string Home => Machine.Settings.Home ?? Machine.Name;

    public MemoryDisk Disk => Machine.Disk;

    public VirtualProcess Process => Machine.Process;

    /// <summary>The incarnation of the folder that it opened last.</summary>
    public ReplicaId Replica { get; private set; }

    /// <summary>Its buckets; null until they have their storage.</summary>
    public BucketSilo? Silo { get; private set; }

    /// <summary>The work keyspace; null if the silo does not know it, was removed, or may soon refuse callers because its users and roles are old.</summary>
    public StoreRouter? Store => Machine.Datacenter is { Uplink.IsRemoved: true } ? null
        : _store?.Access is { Mode: AccessMode.On } access && !(access.TableAge < AccessControl.MaxTableAge / 2) ? null : _store;

    public bool IsUp => Silo is not null;

    public bool IsStopping { get; private set; }

    public bool IsPaused => Process.IsPaused;

    /// <summary>Whether its folder was empty and not all replicas have been taken in since. This also holds while it is down.</summary>
    public bool IsJoining { get; private set; }

    /// <summary>Whether it says that it should get requests.</summary>
    public bool IsReady => IsUp && Machine.Datacenter!.Store.Readiness.IsReady;

    /// <summary>Whether its disk was made to fail and it was not restarted since.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>Whether a file of its present incarnation was damaged.</summary>
    public bool MayBeDamaged { get; private set; }

    /// <summary>The table that was damaged and is still in use.</summary>
    public TableDamage? TableDamage { get; private set; }

    /// <summary>Whether it has damage that a start does not find.</summary>
    public bool HasHiddenDamage => MayBeDamaged || TableDamage is { IsMissing: false };

    /// <summary>Whether its folder has been admitted to the store.</summary>
    public bool HoldsStore => $"data/{Home}/{FormationRecord.FileName}" is var path && Disk.Files().Any(file => file.Path == path)
        && FormationRecord.Decode(path, Disk.Content(path)).Phase != FormationPhase.Empty;

    /// <summary>Whether it has ever lost its folder.</summary>
    public bool WasEmptied { get; private set; }

    /// <summary>Whether the machine and its disk are gone for good.</summary>
    public bool IsDestroyed { get; private set; }

    /// <summary>Whether it is in an outage, during which no process starts.</summary>
    public bool IsOut { get; set; }

    /// <summary>Whether other programs have filled its disk.</summary>
    public bool IsCrowded => Disk.ForeignBytes > 0;

    /// <summary>Whether its start has failed because other programs hold all free space and the ballast is used up. The operator must then free some.</summary>
    public bool LacksSpaceToStart => IsCrowded && !IsBroken && Disk.AllocatedBytes == 0 && Machine is { Datacenter: null, Failure: DiskFullException };

    /// <summary>Whether the process or its buckets may stop.</summary>
    public bool IsFailureExpected => MayBeDamaged || IsBroken;

    public bool WasClockSetBack { get; private set; }

    /// <summary>A complaint about its clock that the links report in addition to their own.</summary>
    public string? ClockComplaint { get; set; }

    /// <summary>Starts a process, unless one runs.</summary>
    public void Start()
    {
        if (Machine.HasProcess || IsDestroyed || IsOut)
        {
            return;
        }

        if (WasEmptied && !HoldsStore && _cluster.AskForTopology() is var topology && topology.LastDatacenter.Value > _cluster.Faults.Datacenters
            && topology.FindSilo(Id) is not null)
        {
            // An empty folder gets the present members from its seed, or from the operator.
            Machine.Settings = Machine.Settings with { Join = TopologyText.Write(topology) };
        }

        Starting?.Invoke();
        Machine.Start(Machine.Settings with { AdaptEnvironment = Adapt });
        var (world, process) = (_cluster.World, Process);
        (process.DriftPerMille, process.Skew) = (_driftPerMille, _wallOffset + _wallError);
        process.WallSyncInterval = TimeSpan.FromSeconds(_cluster.Faults.ClocksAgree ? 2 : 30);
        IsBroken = _isDiskFull;
        Disk.Fails ??= FailsTableRead;
        var space = new SpaceAudit(_cluster, this);
        Disk.FoundFull = space.ObserveFull;
        Disk.Latency = operation =>
        {
            space.ObserveBegin(operation);

            // Memory peaks during a flush, which may begin and end between two periodic checks.
            if (IsUp && operation.Kind == DiskOperationKind.Sync)
            {
                _cluster.Checks.Memory.Watch(this, hasAppliedAll: false);
            }

            return new ValueTask(Hang ?? world.Delay(DrawDiskTime(), process));
        };
        _cluster.Checks.Supervise(process.Start(FollowStartAsync));
    }

    /// <summary>Begins a graceful shutdown. The process stays until <see cref="Crash"/> ends it.</summary>
    public void BeginStop(TimeSpan timeout)
    {
        IsStopping = true;
        _cluster.Checks.Supervise(Process.Start(() => Machine.Datacenter!.StopAsync(timeout)));
    }

    /// <summary>Power fails: what is not synced may be lost, and nothing of the process runs any more.</summary>
    public void Crash(CrashLoss loss)
    {
        (Silo, _store, Disk.Fails, IsStopping) = (null, null, null, false);
        Machine.Kill(loss);
        Crashed?.Invoke();
    }

    /// <summary>Gives the machine, which is down, an empty disk.</summary>
    public void Wipe()
    {
        (IsJoining, WasEmptied, MayBeDamaged, TableDamage, _hasFolder, _isDiskFull) = (true, true, false, null, false, false);
        Machine.Wipe();
        SizeDisk();
    }

    /// <summary>Gives the machine, which is down, an empty disk. The result puts the former one back, also while it is down.</summary>
    public Action SetDiskAside()
    {
        var before = (Disk, Machine.Settings.Join, IsJoining, TableDamage, _hasFolder);
        Wipe();
        return () =>
        {
            // The end of a brief shortage of space has reached only the other disk.
            (Machine.Disk, var join, IsJoining, TableDamage, _hasFolder) = before;
            Machine.Settings = Machine.Settings with { Join = join };
            (Disk.CapacityBytes, _isDiskFull) = (_capacityBytes, false);
        };
    }

    /// <summary>Ends the machine for good.</summary>
    public void Destroy()
    {
        Crash(CrashLoss.All);
        (IsDestroyed, IsBroken, MayBeDamaged, TableDamage) = (true, false, false, null);
    }

    /// <summary>Puts a new machine with an empty disk in the place of a destroyed one.</summary>
    public void Renew()
    {
        IsDestroyed = false;
        Wipe();
        Start();
    }

    /// <summary>Whether the disk has the folder of a replica, with all tables of a bucket.</summary>
    public bool Has(ReplicaId replica, BucketId bucket) =>
        !IsDestroyed && _hasFolder && Replica == replica && !(TableDamage is { IsMissing: true } damage && damage.Bucket == bucket && !damage.IsOver(Disk));

    /// <summary>Crashes the process and damages a table, if there is one.</summary>
    public bool TryDamageTable()
    {
        if (TableDamage.Choose(this, _cluster.World.Random) is not var (bucket, fileName))
        {
            return false;
        }

        Crash(CrashLoss.Nothing);
        TableDamage = TableDamage.Inflict(Disk, bucket, fileName, _cluster.World.Random);
        _cluster.Reached(TableDamage.IsMissing ? "table missing" : "table damaged");
        return true;
    }

    /// <summary>Forgets a damaged table once its bucket has been copied again or has left. Until then, a ready silo must report a missing one.</summary>
    /// <remarks>A replica that its group lists as log-only counts as no copy, so it needs no table.</remarks>
    public void ReviewTables()
    {
        if (TableDamage is not { } damage || Silo is not { } silo || silo.FailureOf(damage.Bucket) is not null)
        {
            return;
        }

        if (damage.IsOver(Disk))
        {
            _cluster.Reached("damaged table replaced");
            TableDamage = null;
        }
        else if (damage.IsMissing && IsReady && silo.Placement.Contains(damage.Bucket) && silo.Placement.IsHeldBy(damage.Bucket, Id)
            && silo.StatusOf(damage.Bucket)?.Stateless.Contains(Replica) != true
            && !Machine.Datacenter!.Store.Readiness.Reasons.Any(static each => each.Code == ReadinessCodes.RecordsDamaged))
        {
            _cluster.Checks.Report(new Violation(VerifiedProperty.Copies, $"dc{Number} is ready and reports no damage, although it lacks {damage.Path}"));
        }
    }

    /// <summary>Lets other programs take every free byte, or leave up to one and a half times the reserve.</summary>
    /// <remarks>They also leave what the ballast lacks, because a silo that has never had that space cannot hold it.</remarks>
    public void Crowd()
    {
        var reserve = Math.Max(_capacityBytes / 20, _cluster.Faults.MinReserveBytes);
        var left = Math.Max(reserve * (_cluster.World.Random.Next(100) - 25) / 50, Ballast.BaseBytesOn(_capacityBytes) - Disk.AllocatedBytes);
        Disk.ForeignBytes = Math.Max(0, _capacityBytes - Disk.UsedBytes - Math.Max(0, left));
    }

    /// <summary>Makes the disk large and removes the files of other programs.</summary>
    public void Enlarge() => (Disk.ForeignBytes, Disk.CapacityBytes, _capacityBytes) = (0, Unlimited, Unlimited);

    /// <summary>Runs a call in the present process. The call fails if the process dies, as a connection would.</summary>
    /// <param name="call">The call.</param>
    /// <param name="mayWrite">Whether the death of the process leaves the outcome unknown.</param>
    public async Task<T> CallAsync<T>(Func<IStoreService, ValueTask<T>> call, bool mayWrite = true)
    {
        var store = Machine.Datacenter?.Store ?? throw new StoreException(ErrorCode.Unavailable, $"dc{Number} does not run.", isTransient: true);
        var answer = Process.Start(async () => await call(store));
        return await Task.WhenAny(answer, Process.Death) == answer
            ? await answer
            : throw new StoreException(mayWrite ? ErrorCode.OutcomeUnknown : ErrorCode.Unavailable, $"dc{Number} died.", isTransient: true);
    }

    /// <summary>When the lease of its replica of a bucket ends, in the time of the world; the beginning of time where it holds none.</summary>
    public TimeSpan LeaseEndOf(BucketId bucket) =>
        Silo?.LeaseEndOf(bucket) is { } end ? _cluster.World.Time + ((end - Silo.Now) * (1000.0 / (1000 + _driftPerMille))) : TimeSpan.Zero;

    /// <summary>Makes its wall clock wrong by as much as a mistyped date can.</summary>
    /// <param name="error">How far it is ahead; zero sets it right.</param>
    public void SetWallError(TimeSpan error)
    {
        WasClockSetBack |= error < _wallError;
        _wallError = error;
        Machine.Process?.Skew = _wallOffset + error;
    }

    public void JumpWallClock(TimeSpan by)
    {
        if (_cluster.Faults.ClocksAreDaysOff)
        {
            var wrong = _cluster.Datacenters.FirstOrDefault(datacenter => datacenter._wallError != TimeSpan.Zero);
            (wrong ?? this).SetWallError(wrong is null ? by * 100_000 : TimeSpan.Zero);
            return;
        }

        if ((_wallOffset + by).Duration() > _cluster.Faults.MaxWallOffset)
        {
            by = -by;
        }

        _wallOffset += by;
        Process.Skew += by;
        WasClockSetBack |= by < TimeSpan.Zero;
    }

    public void SlowDisk(TimeSpan duration) => _slowUntil = _cluster.World.Time + duration;

    /// <summary>While this is set, each new disk operation waits for it.</summary>
    public Task? Hang { get; set; }

    public void StallDisk(TimeSpan duration) => _stalledUntil = _cluster.World.Time + duration;

    /// <summary>Leaves less room than the reserve, of which there is 5 % of the whole.</summary>
    public void FillDisk()
    {
        // What room is left is taken by what storage does to make room, and by what must not wait. If even that is used up the log fails as on a broken disk.
        IsBroken = _isDiskFull = true;
        Disk.CapacityBytes = Disk.ForeignBytes + (Disk.UsedBytes * 103 / 100) + 2_048;
    }

    /// <summary>Leaves its process no memory for more records, also after a start.</summary>
    /// <param name="state">How little there is.</param>
    public void FillMemory(MemoryState state) =>
        _memory = new MemoryReading(state, IsCollecting: false, new MemoryUsage(state >= MemoryState.Critical ? 90 : 75, 100));

    public void HealMemory() => _memory = MemoryReading.Unlimited;

    public void FailDisk(DiskOperationKind kind)
    {
        IsBroken = true;
        Disk.Fails = operation => operation.Kind == kind;
    }

    public void HealDisk()
    {
        _stalledUntil = _slowUntil = TimeSpan.Zero;
        (Disk.CapacityBytes, _isDiskFull) = (_capacityBytes, false);

        // A process that is starting may have met the full disk already, and tell of it only later.
        var isStarting = Silo is null && Machine.HasProcess;
        if ((Disk.Fails is null || Disk.Fails == FailsTableRead) && Machine.Failure is null && !isStarting && Silo?.StorageFailure is null)
        {
            IsBroken = false;
        }
    }

    /// <summary>Flips a bit in a log segment that is not the last one, or in a snapshot: what a torn write could not have done.</summary>
    public bool TryFlipBit()
    {
        var files = Disk.Files().Where(file => file.Bytes > 0).ToList();
        var segments = files.Where(file => file.Path.EndsWith(".wal", StringComparison.Ordinal)).ToList();
        var targets = segments.SkipLast(2).Concat(files.Where(file => file.Path.EndsWith(".snap", StringComparison.Ordinal))).ToList();
        if (targets.Count == 0)
        {
            return false;
        }

        var (path, bytes) = targets[_cluster.World.Random.Next(targets.Count)];
        Disk.FlipBit(path, _cluster.World.Random.Next((int)bytes * 8));
        return MayBeDamaged = true;
    }

    /// <summary>A write of the past went to the wrong place: in an old log segment or a snapshot stands what belongs into another one.</summary>
    public bool TryMisdirectWrite()
    {
        const int sector = 512;
        var files = Disk.Files().Where(file => file.Bytes > 0).ToList();
        var segments = files.Where(file => file.Path.EndsWith(".wal", StringComparison.Ordinal)).SkipLast(2).ToList();
        var snapshots = files.Where(file => file.Path.EndsWith(".snap", StringComparison.Ordinal)).ToList();
        var alike = snapshots.Count >= 2 && (segments.Count < 2 || _cluster.World.Random.Next(2) == 0) ? snapshots : segments;
        if (alike.Count < 2)
        {
            return false;
        }

        var place = _cluster.World.Random.Next(alike.Count);
        var (path, source) = (alike[place], alike[(place + 1 + _cluster.World.Random.Next(alike.Count - 1)) % alike.Count]);
        var length = (int)Math.Min(path.Bytes, source.Bytes);
        var isAll = _cluster.World.Random.Next(2) == 0;
        var offset = isAll ? 0 : _cluster.World.Random.Next((length + sector - 1) / sector) * sector;
        Disk.Misdirect(path.Path, source.Path, offset, isAll ? length : Math.Min(sector * (1 + _cluster.World.Random.Next(8)), length - offset));
        return MayBeDamaged = true;
    }

    public IEnumerable<string> Describe() =>
    [
        $"dc{Number}: {Replica}, {Disk.UsedBytes} + {Disk.ForeignBytes} of {Disk.CapacityBytes} bytes, {TableDamage} "
        + $"{string.Join(' ', Machine.Datacenter?.Store.Readiness.Reasons.Select(static each => each.Text) ?? ["down"])}",
        $"  formation: epoch {Machine.Datacenter?.Uplink.Topology.Epoch}, acceptors {string.Join(' ', Machine.Datacenter?.Uplink.Acceptors ?? [])}",
        .. Machine.Log.Lines.Where(static line => line.Level >= LogLevel.Warning).TakeLast(3).Select(static line => $"  log: {line.Text}"),
        .. IsCrowded || TableDamage is not null ? Disk.Files().Select(static file => $"  file: {file.Path} {file.Bytes}") : [],
        .. Silo?.Placement.AllBuckets.Select(Describe) ?? [],
    ];

    private string Describe(BucketId bucket) =>
        $"  bucket {bucket}: active {Silo!.IsActive(bucket)}, snapshot at {Silo.Storage.Snapshots.Newest(bucket)?.Metadata.Index}, "
        + (Silo.StatusOf(bucket) is { } status ? $"splits {status.Splits}, {status.SplitStage}, waits for {status.ApplyWaitsFor}, {status}" : "no status")
        + (Silo.ViewOf(bucket) is { } view ? DescribeOwnRecords(view) : "");

    // These are what keeps a bucket awake.
    private static string DescribeOwnRecords(BucketView view)
    {
        List<PackedRecord> records = [];
        view.Records.Scan(new ScanRequest(NamespaceId.System, limit: 8), records);
        return string.Concat(records.Select(static each => $"\n    {Convert.ToHexString(each.Key.Span)} = {Convert.ToHexString(each.Value.Span)}"));
    }

    // For two seconds of ten, each datacenter at times of its own.
    private bool IsMemoryShort() => _cluster.Faults.Uses(SimFeatures.MemoryShort) && ((long)_cluster.World.Time.TotalSeconds + (Number * 3)) % 10 < 2;

    private TimeSpan DrawDiskTime()
    {
        var now = _cluster.World.Time;
        return (_stalledUntil > now ? _stalledUntil - now : TimeSpan.Zero) + _cluster.World.Milliseconds(_slowUntil > now ? 400 : _cluster.Faults.MaxDiskMs);
    }

    /// <summary>A slow disk also fails some reads of tables.</summary>
    private bool FailsTableRead(DiskOperation operation)
    {
        var fails = operation.Kind == DiskOperationKind.Read && _slowUntil > _cluster.World.Time && !_cluster.Checks.IsReadingState
            && operation.Path.EndsWith(".table", StringComparison.Ordinal) && _cluster.World.Random.Next(8) == 0;
        _cluster.Reached("table read failed", fails);
        return fails;
    }

    private DatacenterEnvironment Adapt(DatacenterEnvironment environment) => environment with
    {
        // The steady clock of production would hide jumps of a few seconds for longer than a run lasts.
        Time = _cluster.Faults.ClocksAreWrong
            ? new SteadyTimeProvider(environment.Time, TimeSpan.FromSeconds(_cluster.Faults.ClocksAreFastAtFirst ? 1 : 60))
            : environment.Time,
        ReadMemory = () => _memory,
        IsMachineMemoryShort = IsMemoryShort,
        InterceptLinks = links => new LossyLinks(_cluster, this, links),
        InterceptStorage = OpenStorageAsync,
    };

    private async Task<IReplicaStorage> OpenStorageAsync(ILogCompletions completions, Func<ILogCompletions, Task<IReplicaStorage>> open)
    {
        var storage = new SimStorage(_cluster, Id, completions);
        try
        {
            storage.Inner = await open(storage);
        }
        catch (CorruptionException damage) when (!MayBeDamaged)
        {
            // The datacenter would copy its records again, and so hide the bug that has damaged them.
            _cluster.Checks.NoteFailure($"dc{Number} cannot open its log", damage);
            throw;
        }

        _cluster.Reached("damaged records copied again", MayBeDamaged && storage.Replica != Replica);
        MayBeDamaged &= storage.Replica == Replica;
        WasEmptied |= Replica != ReplicaId.None && storage.Replica != Replica;
        (Replica, IsJoining, _hasFolder) = (storage.Replica, Machine.Datacenter!.Uplink.IsJoining, true);
        return storage;
    }

    /// <summary>Publishes the parts of a starting process as they become usable.</summary>
    private async Task FollowStartAsync()
    {
        await UntilAsync(() => Machine.Datacenter is { } started && started.Buckets.StoreId != StoreId.None);
        var datacenter = Machine.Datacenter!;
        Silo = datacenter.Buckets;
        _cluster.Observe(datacenter.Uplink.Topology);
        datacenter.Uplink.TopologyChanged += (_, _) => _cluster.Observe(datacenter.Uplink.Topology);

        await UntilAsync(() => !_cluster.Buckets.IsEmpty && Silo.Placement.In(_cluster.Buckets[0].Keyspace) is not null);
        _store = (StoreRouter)await datacenter.Store.OpenKeyspaceAsync(_cluster.WorkKeyspace, CancellationToken.None);

        if (IsJoining)
        {
            await UntilAsync(() => !datacenter.Uplink.IsJoining);
            IsJoining = false;
            _cluster.Nemesis.OnJoined(this);
        }
    }

    private async Task UntilAsync(Func<bool> condition)
    {
        while (!condition())
        {
            await _cluster.World.Delay(StartPollInterval);
        }
    }

    private void SizeDisk() => (Disk.CapacityBytes, Disk.CanAllocate) = (_capacityBytes, _cluster.Faults.Uses(SimFeatures.SmallDisks));
}
