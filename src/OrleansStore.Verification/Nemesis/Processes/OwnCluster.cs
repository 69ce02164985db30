using OrleansStore.Verification.Nemesis.Faults;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>Three datacenters that this tool starts, one process per silo, connected through its own proxies so that it can inject faults.</summary>
public sealed class OwnCluster : IStartedCluster
{
    /// <summary>How many datacenters there are.</summary>
    public const int Size = 3;

    /// <summary>The most silos that a datacenter may start with. It can get one more during the run.</summary>
    internal const int MaxSilos = 8;

    /// <summary>The time after which a server that <see cref="CollectsQuickly"/> removes a copy that no record names.</summary>
    internal static readonly TimeSpan CopyDeadline = TimeSpan.FromSeconds(30);

    // One watch covers at most 2,048 buckets.
    private const int MaxBucketsBeforeSplits = 2048 >> FaultSchedule.MaxSplits;

    private const string CopyDeadlineFlag = "--copy-deadline";

    // Only a scrub finds damage in the header of a copy, because reads do not use it.
    private static readonly string[] QuickFlags =
        [CopyDeadlineFlag, $"{CopyDeadline.TotalSeconds:0}s", "--sweep-interval", "15s", "--block-scrub-interval", "45s"];

    private static readonly string[] TableFlags = ["--write-buffer", "128KiB"];

    private static readonly TimeSpan ShortestStall = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestStall = TimeSpan.FromMilliseconds(700);

    // The store rejects writes at 70 % of its heap limit. This limit leaves space for a modest number of additional records.
    private const double HeapShare = 1.6;
    private const long SpareHeapBytes = 160 << 20;

    private readonly OwnClusterOptions _options;
    private readonly TimeProvider _time;
    private readonly SplitMix64 _random;
    private readonly SmallDisk? _smallDisk;
    private readonly SiloFleet _fleet;
    private readonly SiloAdmin _admin;
    private readonly TopologyChanges _topology;
    private readonly List<Task> _refilling = [];
    private readonly CancellationTokenSource _disposing = new();
    private (Task Work, CancellationTokenSource Stop)? _stalling;
    private SlowClients? _slowClients;
    private Ballast? _ballast;

    // Whether a step was cancelled or took too long. It may have left a silo draining, so that the store never settles.
    private bool _isUnfinished;

    private OwnCluster(OwnClusterOptions options, SmallDisk? smallDisk, bool collectsQuickly, bool canSplit, SplitMix64 random, TimeProvider time)
    {
        (_options, _smallDisk, CollectsQuickly, _random, _time) = (options, smallDisk, collectsQuickly, random, time);
        _fleet = new SiloFleet(options, smallDisk, random, time) { Flags = [.. collectsQuickly ? QuickFlags : [], .. options.UsesTables ? TableFlags : []] };
        _admin = new SiloAdmin(Endpoints, options.Security, 2 * StepTimeout, time);
        _topology = new TopologyChanges(_fleet, _admin, options.Silos, random);
        Blocks = new BlockFolders(site => _fleet.At(site).Select(static silo => silo.Folder), random.Fork(), time);
        Omitted = (from kind in Enum.GetValues<FaultKind>() let reason = FindObstacle(kind, canSplit) where reason is not null select (kind, reason))
            .ToDictionary();
    }

    /// <inheritdoc/>
    public string Description => _options.Description;

    /// <inheritdoc/>
    public IReadOnlyList<Uri> Endpoints => _fleet.Endpoints;

    /// <inheritdoc/>
    public bool KeepsItsData => false;

    /// <inheritdoc/>
    public IReadOnlyDictionary<FaultKind, string> Omitted { get; }

    /// <summary>The copies of blocks in the data folders.</summary>
    internal BlockFolders Blocks { get; }

    /// <summary>Whether the servers remove abandoned copies within minutes instead of a day.</summary>
    internal bool CollectsQuickly { get; }

    // The timeout of one step of a fault. A start takes seconds on a busy machine, and catching up takes many round trips.
    private TimeSpan StepTimeout => TimeSpan.FromSeconds(60) + (1500 * _options.Links.Delay);

    /// <summary>Starts the processes on empty folders. It does not wait for them to be ready.</summary>
    /// <param name="options">The cluster settings.</param>
    /// <param name="random">For ports and jitter.</param>
    /// <param name="time">The clock.</param>
    /// <exception cref="IOException">The folder cannot be made, or there are no free ports.</exception>
    /// <exception cref="System.ComponentModel.Win32Exception">The program cannot be started.</exception>
    public static async Task<OwnCluster> StartAsync(OwnClusterOptions options, SplitMix64 random, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(random);
        ArgumentNullException.ThrowIfNull(time);
        var collectsQuickly = options.WantsQuickCollection && await SiloProcess.HasFlagAsync(options.Program, CopyDeadlineFlag, time).ConfigureAwait(false);

        // That flag came with the same release as splits.
        var canSplit = !options.WantsSplits || await SiloProcess.HasFlagAsync(options.Program, "--silo-absence", time).ConfigureAwait(false);
        var folder = Directory.CreateDirectory(options.Folder);
        var wantsImage = options.WantsHungDisk || options.FillsMemory;
        var smallDisk = options.WantsSmallDisk || options.WantsHungDisk
            ? await SmallDisk.TryMountAsync(folder.CreateSubdirectory("small-disk").FullName, wantsImage).ConfigureAwait(false)
            : null;
        OwnCluster? cluster = null;
        try
        {
            cluster = new OwnCluster(options, smallDisk, collectsQuickly, canSplit, random, time);
            await cluster._fleet.StartAllAsync().ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await (cluster?.DisposeAsync().AsTask() ?? smallDisk?.DisposeAsync().AsTask() ?? Task.CompletedTask).ConfigureAwait(false);
            throw;
        }
    }

    /// <inheritdoc/>
    public async Task InjectAsync(FaultEvent fault, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(fault);
        switch (fault.Kind)
        {
            case FaultKind.Kill:
                await KillAsync(_fleet.At(fault.Victim)).ConfigureAwait(false);
                break;
            case FaultKind.Split:
                await AdministerAsync(_admin.BeginSplitsAsync(cancellationToken)).ConfigureAwait(false);
                await KillAsync(_fleet.At(fault.Victim)).ConfigureAwait(false);
                break;
            case FaultKind.AllKilled:
                await KillAsync(_fleet.All).ConfigureAwait(false);
                break;
            case FaultKind.Stop:
                _fleet.At(fault.Victim).ForEach(static silo => silo.Process!.Stop());
                break;
            case FaultKind.Partition:
                ForEachLinkOf(fault.Victim, _fleet.Links.Cut);
                break;
            case FaultKind.OneWay when fault.IsInbound:
                ForEachLinkOf(fault.Victim, (victim, other) => _fleet.Links.Hold(other, victim));
                break;
            case FaultKind.OneWay:
                ForEachLinkOf(fault.Victim, _fleet.Links.Hold);
                break;
            case FaultKind.Pair:
                HoldBoth(fault.Victim, fault.Peer);
                break;
            case FaultKind.Blackhole:
                ForEachLinkOf(fault.Victim, HoldBoth);
                break;
            case FaultKind.Stall or FaultKind.Flap:
                var stop = new CancellationTokenSource();
                _stalling = (StallAsync(fault.Victim, fault.Kind == FaultKind.Flap, stop.Token), stop);
                break;
            case FaultKind.DiskFull:
                await _smallDisk!.FillAsync(_time, cancellationToken).ConfigureAwait(false);
                break;
            case FaultKind.HungDisk:
                await _smallDisk!.FreezeAsync().ConfigureAwait(false);
                break;
            case FaultKind.Replace:
                await ReplaceAsync(fault.Victim).ConfigureAwait(false);
                break;
            case FaultKind.SlowClients:
                _slowClients = await SlowClients.StartAsync(Endpoints, _time, _options.Security, cancellationToken).ConfigureAwait(false);
                break;
            case FaultKind.MemoryFull:
                await FillMemoryAsync(cancellationToken).ConfigureAwait(false);
                break;
            case FaultKind.Flip:
                Blocks.Flip(fault.Victim);
                break;
            case FaultKind.Relocate when _options.Relocates:
                await AdministerAsync(_topology.RelocateAsync(cancellationToken)).ConfigureAwait(false);
                break;
            case var kind when FaultEvent.IsOfOneSilo(kind) && _options.Silos > 1:
                await AdministerAsync(_topology.StrikeSiloAsync(kind, fault.Victim, cancellationToken)).ConfigureAwait(false);
                break;
            default:
                throw new ArgumentException($"A fault of kind {fault.Kind} cannot be injected.", nameof(fault));
        }
    }

    /// <inheritdoc/>
    public async Task HealAsync(FaultEvent fault)
    {
        ArgumentNullException.ThrowIfNull(fault);
        _smallDisk?.Thaw();
        await EndStallAsync().ConfigureAwait(false);
        _fleet.Links.Restore();
        if (fault.Kind == FaultKind.Stop)
        {
            _fleet.At(fault.Victim).ForEach(static silo => silo.Process!.Continue());
        }

        if (fault.Kind == FaultKind.DiskFull)
        {
            _smallDisk!.Empty();
        }

        await EndSlowClientsAsync().ConfigureAwait(false);
        await _fleet.StartAllAsync().ConfigureAwait(false);
        await EmptyMemoryAsync().ConfigureAwait(false);
        if (fault.Kind == FaultKind.Split)
        {
            await AdministerAsync(_admin.AwaitSplitsAsync(CancellationToken.None)).ConfigureAwait(false);
        }

        if (!_isUnfinished)
        {
            await AdministerAsync(_topology.SettleAsync(CancellationToken.None)).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> FindComplaints()
    {
        _fleet.All.ForEach(_fleet.ReportExit);
        return _fleet.Complaints;
    }

    /// <summary>
    /// Kills the processes and unmounts their disk when the tool has to exit immediately. Leaves the folder in place. Safe to call at any time.
    /// </summary>
    public void Abandon()
    {
        _fleet.All.ForEach(static silo => silo.Process?.Abandon());
        _smallDisk?.Abandon();
    }

    /// <summary>Kills the processes, closes the links and removes the folder.</summary>
    public async ValueTask DisposeAsync()
    {
        _smallDisk?.Thaw();
        await EndStallAsync().ConfigureAwait(false);
        await EndSlowClientsAsync().ConfigureAwait(false);
        await _disposing.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_refilling).ConfigureAwait(false);
        _disposing.Dispose();
        _ballast?.Dispose();
        _admin.Dispose();
        await _fleet.DisposeAsync().ConfigureAwait(false);
        if (_smallDisk is not null)
        {
            await _smallDisk.DisposeAsync().ConfigureAwait(false);
        }

        if (Directory.Exists(_options.Folder))
        {
            Directory.Delete(_options.Folder, recursive: true);
        }
    }

    /// <summary>Adds the further silos, if any, and waits until they have their replicas. Call it once, before the run.</summary>
    /// <exception cref="StoreException">That took too long.</exception>
    internal async Task GrowAsync(CancellationToken cancellationToken)
    {
        await AdministerAsync(_topology.GrowAsync(Enumerable.Range(0, Size), cancellationToken)).ConfigureAwait(false);
        if (_isUnfinished)
        {
            throw new StoreException(ErrorCode.Unavailable, string.Join(' ', FindComplaints()), isTransient: true);
        }
    }

    /// <summary>Kills all processes, copies their data folders, and starts them again. It does not wait for them to be ready.</summary>
    internal Task CopyDataAsync() => WhileAllAreDownAsync(static (data, copy) => ReplaceFolder(copy, with: data));

    /// <summary>Kills all processes and starts them on the copies of <see cref="CopyDataAsync"/>. It does not wait for them to be ready.</summary>
    internal Task RestoreDataAsync() => WhileAllAreDownAsync(static (data, copy) => ReplaceFolder(data, with: copy));

    private static void ReplaceFolder(string folder, string with)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }

        foreach (var directory in Directory.GetDirectories(with, "*", SearchOption.AllDirectories).Prepend(with))
        {
            var target = Directory.CreateDirectory(Path.Combine(folder, Path.GetRelativePath(with, directory))).FullName;
            Array.ForEach(Directory.GetFiles(directory), file => File.Copy(file, Path.Combine(target, Path.GetFileName(file))));
        }
    }

    private async Task WhileAllAreDownAsync(Action<string, string> useDataAndCopy)
    {
        await KillAsync(_fleet.All).ConfigureAwait(false);
        _fleet.All.ForEach(silo => useDataAndCopy(silo.Folder, Path.Combine(_options.Folder, "copy", silo.Name)));
        await _fleet.StartAllAsync().ConfigureAwait(false);
    }

    private string? FindObstacle(FaultKind kind, bool canSplit) => kind switch
    {
        FaultKind.Relocate => _options.Relocates ? null : "it cannot be combined with other faults",
        _ when _options.Relocates => "this run only replaces the datacenters, and injects no other faults",
        _ when FaultEvent.IsOfOneSilo(kind) && _options.Silos == 1 => "it needs --silos 2 or more",
        FaultKind.Partition or FaultKind.OneWay or FaultKind.Pair or FaultKind.Blackhole or FaultKind.Stall or FaultKind.Flap when !_options.HasProxies =>
            "with several silos, it needs Linux",
        FaultKind.DiskFull when !_options.WantsSmallDisk => "no small disk was requested",
        FaultKind.DiskFull when _smallDisk is null => "mounting a small disk in memory is not permitted here",
        FaultKind.HungDisk when _smallDisk is not { CanFreeze: true } => "it needs mkfs.ext4, fsfreeze and permission to mount a loop device",
        FaultKind.Stop when !ProcessSignal.IsSupported => "this system has no signal that suspends a process",
        FaultKind.Replace when !ProcessSignal.IsSupported => "this system has no signal that stops a process gracefully",
        FaultKind.Replace when _options.Silos > 1 => "it needs one silo per datacenter; wipe-silo empties one of several",
        FaultKind.Split when _options.Buckets is 1 or > MaxBucketsBeforeSplits => $"it needs --buckets from 2 to {MaxBucketsBeforeSplits}",
        FaultKind.Split when !canSplit => "it needs a server of release 0.4 or later",
        _ => null,
    };

    private async Task AdministerAsync(Task step)
    {
        try
        {
            await step.ConfigureAwait(false);
        }
        catch (TimeoutException failure)
        {
            _fleet.Complaints.Add(failure.Message);
        }
        finally
        {
            _isUnfinished |= !step.IsCompletedSuccessfully;
        }
    }

    /// <summary>Gives all processes a small heap, and writes more records than fit into it.</summary>
    private async Task FillMemoryAsync(CancellationToken cancellationToken)
    {
        _ballast = new Ballast(_fleet.Urls, _time, _options.Security);
        var maxHeapBytes = (long)(await _ballast.MeasureHeapAsync(cancellationToken).ConfigureAwait(false) * HeapShare) + SpareHeapBytes;
        await RestartEachAsync(maxHeapBytes, cancellationToken).ConfigureAwait(false);
        if (await _ballast.FillAsync(maxHeapBytes, StepTimeout, cancellationToken).ConfigureAwait(false) is { } reason)
        {
            _fleet.Complaints.Add($"With a heap of {maxHeapBytes >> 20} MB, {reason}.");
        }
    }

    private async Task EmptyMemoryAsync()
    {
        if (_ballast is { } ballast)
        {
            _ballast = null;
            if (await ballast.RemoveAsync(StepTimeout).ConfigureAwait(false) is { } reason)
            {
                _fleet.Complaints.Add($"A store whose memory is full did not accept deletes for {StepTimeout.TotalSeconds:0} s: {reason}.");
            }
            else if (await ballast.AwaitWritesAsync(StepTimeout).ConfigureAwait(false) is { } refusal)
            {
                _fleet.Complaints.Add(
                    $"{StepTimeout.TotalSeconds:0} s after the records that filled its memory were deleted, the store refused writes: {refusal}.");
            }

            ballast.Dispose();
            await RestartEachAsync(null, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Restarts the processes one by one, waiting for each to become ready.</summary>
    private async Task RestartEachAsync(long? maxHeapBytes, CancellationToken cancellationToken)
    {
        _fleet.MaxHeapBytes = maxHeapBytes;
        using var probe = new ReadinessProbe(_fleet.Urls, new NemesisClock(_time), _options.Security);
        foreach (var (i, silo) in _fleet.All.Index())
        {
            await _fleet.EndAsync(silo).ConfigureAwait(false);
            await _fleet.StartAllAsync().ConfigureAwait(false);
            if (await probe.AwaitNextStopAsync(i, (i + 1) % _fleet.All.Count, StepTimeout, cancellationToken).ConfigureAwait(false) is { } reason)
            {
                _fleet.Complaints.Add($"{StepTimeout.TotalSeconds:0} s after {silo.Name} was started again, {reason}.");
            }
        }
    }

    /// <summary>Shuts a process down gracefully and deletes its data.</summary>
    private async Task ReplaceAsync(int datacenter)
    {
        var silo = _fleet.At(datacenter).Single();
        await _fleet.EndAsync(silo).ConfigureAwait(false);
        var contents = Blocks.CountWholeContents();
        Directory.Delete(silo.Folder, recursive: true);
        _refilling.Add(Blocks.MeasureRefillAsync(datacenter, contents, _disposing.Token));
    }

    private static Task KillAsync(IEnumerable<LocalSilo> silos) => Task.WhenAll(silos.Select(static silo => silo.Process!.KillAsync()));

    private void HoldBoth(int one, int other)
    {
        _fleet.Links.Hold(one, other);
        _fleet.Links.Hold(other, one);
    }

    private static void ForEachLinkOf(int victim, Action<int, int> action)
    {
        foreach (var other in Enumerable.Range(0, Size).Where(other => other != victim))
        {
            action(victim, other);
        }
    }

    private async Task EndSlowClientsAsync()
    {
        if (_slowClients is { } clients)
        {
            _slowClients = null;
            await clients.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task EndStallAsync()
    {
        if (_stalling is { } stalling)
        {
            _stalling = null;
            await stalling.Stop.CancelAsync().ConfigureAwait(false);
            await stalling.Work.ConfigureAwait(false);
            stalling.Stop.Dispose();
        }
    }

    private async Task StallAsync(int victim, bool flaps, CancellationToken stop)
    {
        try
        {
            while (true)
            {
                ForEachLinkOf(victim, HoldBoth);
                await Task.Delay(flaps ? TimeSpan.FromSeconds(2) : StallTime(), _time, stop).ConfigureAwait(false);
                _fleet.Links.Restore();
                await Task.Delay(flaps ? TimeSpan.FromSeconds(3) : StallTime(), _time, stop).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // The fault is being healed. The caller that cancelled restores the links.
        }
    }

    private TimeSpan StallTime() => ShortestStall + ((LongestStall - ShortestStall) * (_random.Next(1000) / 1000.0));
}
