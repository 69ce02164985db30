using System.Globalization;
using System.Net;
using OrleansStore.Verification.Nemesis.Faults;
using OrleansStore.Verification.Nemesis.Links;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>Three datacenters that this tool starts, one process each, connected through its own proxies so that it can inject faults.</summary>
public sealed class OwnCluster : IStartedCluster
{
    /// <summary>How many datacenters there are.</summary>
    public const int Size = 3;

    /// <summary>The time after which a server that <see cref="CollectsQuickly"/> removes a copy that no record names.</summary>
    internal static readonly TimeSpan CopyDeadline = TimeSpan.FromSeconds(30);

    // One watch covers at most 2,048 buckets.
    private const int MaxBucketsBeforeSplits = 2048 >> FaultSchedule.MaxSplits;

    private const string CopyDeadlineFlag = "--copy-deadline";

    // Only a scrub finds damage in the header of a copy, because reads do not use it.
    private static readonly string[] QuickFlags =
        [CopyDeadlineFlag, $"{CopyDeadline.TotalSeconds:0}s", "--sweep-interval", "15s", "--block-scrub-interval", "45s"];

    private static readonly TimeSpan ShortestStall = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestStall = TimeSpan.FromMilliseconds(700);

    // The store rejects writes at 70 % of its heap limit. This limit leaves space for a modest number of additional records.
    private const double HeapShare = 1.6;
    private const long SpareHeapBytes = 160 << 20;

    private readonly OwnClusterOptions _options;
    private readonly TimeProvider _time;
    private readonly SplitMix64 _random;
    private readonly int[] _ports;
    private readonly SiloProcess?[] _processes = new SiloProcess?[Size];
    private readonly bool[] _complainedOf = new bool[Size];
    private readonly List<string> _complaints = [];
    private readonly LinkMesh _links;
    private readonly List<Task> _refilling = [];
    private readonly CancellationTokenSource _disposing = new();
    private SmallDisk? _smallDisk;
    private (Task Work, CancellationTokenSource Stop)? _stalling;
    private SlowClients? _slowClients;
    private Ballast? _ballast;
    private long? _maxHeapBytes;

    private OwnCluster(OwnClusterOptions options, SplitMix64 random, TimeProvider time)
    {
        (_options, _random, _time) = (options, random, time);
        _ports = FreePorts.Take(3 * Size, random);
        _links = new LinkMesh(
            [.. Enumerable.Range(0, Size).Select(i => new IPEndPoint(IPAddress.Loopback, _ports[Size + i]))], options.Links, random.Fork(), time);
        Endpoints = [.. Enumerable.Range(0, Size).Select(i => new Uri($"{options.Security.Scheme}://127.0.0.1:{_ports[i]}"))];
    }

    /// <inheritdoc/>
    public string Description => $"{Size} local processes, {_options.Description}";

    /// <inheritdoc/>
    public IReadOnlyList<Uri> Endpoints { get; }

    /// <inheritdoc/>
    public bool KeepsItsData => false;

    /// <inheritdoc/>
    public IReadOnlyDictionary<FaultKind, string> Omitted { get; private set; } = new Dictionary<FaultKind, string>();

    /// <summary>The copies of blocks in the data folders.</summary>
    internal BlockFolders Blocks { get; private set; } = null!;

    /// <summary>Whether the servers remove abandoned copies within minutes instead of a day.</summary>
    internal bool CollectsQuickly { get; private set; }

    // The timeout of each step of the memory-full fault. A start takes seconds on a busy machine, and catching up takes many round trips.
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
        var cluster = new OwnCluster(options, random, time);
        try
        {
            await cluster.PrepareDiskAsync().ConfigureAwait(false);
            cluster.Blocks = new BlockFolders([.. Enumerable.Range(0, Size).Select(cluster.FolderOf)], random.Fork(), time);
            cluster.CollectsQuickly = options.WantsQuickCollection
                && await SiloProcess.HasFlagAsync(options.Program, CopyDeadlineFlag, time).ConfigureAwait(false);
            for (var i = 0; i < Size; i++)
            {
                cluster.Start(i);
            }

            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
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
                await KillAsync(fault.Victim).ConfigureAwait(false);
                break;
            case FaultKind.Split:
                await AdministerAsync(admin => admin.BeginSplitsAsync(cancellationToken)).ConfigureAwait(false);
                await KillAsync(fault.Victim).ConfigureAwait(false);
                break;
            case FaultKind.AllKilled:
                await Task.WhenAll(Enumerable.Range(0, Size).Select(KillAsync)).ConfigureAwait(false);
                break;
            case FaultKind.Stop:
                _processes[fault.Victim]!.Stop();
                break;
            case FaultKind.Partition:
                ForEachLinkOf(fault.Victim, _links.Cut);
                break;
            case FaultKind.OneWay when fault.IsInbound:
                ForEachLinkOf(fault.Victim, (victim, other) => _links.Hold(other, victim));
                break;
            case FaultKind.OneWay:
                ForEachLinkOf(fault.Victim, _links.Hold);
                break;
            case FaultKind.Pair:
                HoldBoth(fault.Victim, fault.Peer);
                break;
            case FaultKind.Blackhole:
                ForEachLinkOf(fault.Victim, HoldBoth);
                break;
            case FaultKind.Stall:
                var stop = new CancellationTokenSource();
                _stalling = (StallAsync(fault.Victim, stop.Token), stop);
                break;
            case FaultKind.DiskFull:
                await _smallDisk!.FillAsync(_time, cancellationToken).ConfigureAwait(false);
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
            default:
                throw new ArgumentException($"A fault of kind {fault.Kind} cannot be injected.", nameof(fault));
        }
    }

    /// <inheritdoc/>
    public async Task HealAsync(FaultEvent fault)
    {
        ArgumentNullException.ThrowIfNull(fault);
        await EndStallAsync().ConfigureAwait(false);
        _links.Restore();
        if (fault.Kind == FaultKind.Stop)
        {
            _processes[fault.Victim]!.Continue();
        }

        if (fault.Kind == FaultKind.DiskFull)
        {
            _smallDisk!.Empty();
        }

        await EndSlowClientsAsync().ConfigureAwait(false);
        await RestartEndedAsync().ConfigureAwait(false);
        await EmptyMemoryAsync().ConfigureAwait(false);
        if (fault.Kind == FaultKind.Split)
        {
            await AdministerAsync(static admin => admin.AwaitSplitsAsync(CancellationToken.None)).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> FindComplaints()
    {
        for (var i = 0; i < Size; i++)
        {
            FindComplaint(i);
        }

        return _complaints;
    }

    /// <summary>
    /// Kills the processes and unmounts their disk when the tool has to exit immediately. Leaves the folder in place. Safe to call at any time.
    /// </summary>
    public void Abandon()
    {
        foreach (var process in _processes)
        {
            process?.Abandon();
        }

        _smallDisk?.Abandon();
    }

    /// <summary>Kills the processes, closes the links and removes the folder.</summary>
    public async ValueTask DisposeAsync()
    {
        await EndStallAsync().ConfigureAwait(false);
        await EndSlowClientsAsync().ConfigureAwait(false);
        await _disposing.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_refilling).ConfigureAwait(false);
        _disposing.Dispose();
        _ballast?.Dispose();
        foreach (var process in _processes)
        {
            if (process is not null)
            {
                await process.DisposeAsync().ConfigureAwait(false);
            }
        }

        await _links.DisposeAsync().ConfigureAwait(false);
        if (_smallDisk is not null)
        {
            await _smallDisk.DisposeAsync().ConfigureAwait(false);
        }

        if (Directory.Exists(_options.Folder))
        {
            Directory.Delete(_options.Folder, recursive: true);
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
        await Task.WhenAll(Enumerable.Range(0, Size).Select(KillAsync)).ConfigureAwait(false);
        for (var i = 0; i < Size; i++)
        {
            useDataAndCopy(FolderOf(i), Path.Combine(_options.Folder, "copy", $"dc{i + 1}"));
        }

        await RestartEndedAsync().ConfigureAwait(false);
    }

    private async Task PrepareDiskAsync()
    {
        Directory.CreateDirectory(_options.Folder);
        var omitted = Enum.GetValues<FaultKind>().Where(FaultEvent.IsOfOneSilo).ToDictionary(static kind => kind, static _ => "it needs --silos 2 or more");
        omitted[FaultKind.Relocate] = "it cannot be combined with other faults";
        if (_options.WantsSmallDisk)
        {
            var folder = Directory.CreateDirectory(Path.Combine(_options.Folder, "small-disk")).FullName;
            _smallDisk = await SmallDisk.TryMountAsync(folder).ConfigureAwait(false);
        }

        if (_smallDisk is null)
        {
            omitted[FaultKind.DiskFull] = _options.WantsSmallDisk ? "mounting a small disk in memory is not permitted here" : "no small disk was requested";
        }

        if (!ProcessSignal.IsSupported)
        {
            omitted[FaultKind.Stop] = "this system has no signal that suspends a process";
            omitted[FaultKind.Replace] = "this system has no signal that stops a process gracefully";
        }

        if (_options.Buckets is 1 or > MaxBucketsBeforeSplits)
        {
            omitted[FaultKind.Split] = $"it needs --buckets from 2 to {MaxBucketsBeforeSplits}";
        }
        else if (_options.WantsSplits && !await SiloProcess.HasFlagAsync(_options.Program, "--silo-absence", _time).ConfigureAwait(false))
        {
            // That flag came with the same release as splits.
            omitted[FaultKind.Split] = "it needs a server of release 0.4 or later";
        }

        Omitted = omitted;
    }

    private async Task AdministerAsync(Func<SiloAdmin, Task> step)
    {
        using var admin = new SiloAdmin(Endpoints, _options.Security, _time);
        try
        {
            await step(admin).ConfigureAwait(false);
        }
        catch (TimeoutException failure)
        {
            _complaints.Add(failure.Message);
        }
    }

    private void FindComplaint(int datacenter)
    {
        if (!_complainedOf[datacenter] && _processes[datacenter] is { HasEndedByItself: true } process)
        {
            _complainedOf[datacenter] = true;
            _complaints.Add($"dc{datacenter + 1} exited unexpectedly with exit code {process.ExitCode}:\n{process.LastOutput}");
        }
    }

    private void Start(int datacenter)
    {
        _complainedOf[datacenter] = false;
        var peers = Enumerable.Range(0, Size)
            .Select(i => ($"dc{i + 1}", i == datacenter ? new IPEndPoint(IPAddress.Loopback, _ports[Size + i]) : _links.Address(datacenter, i)));
        _processes[datacenter] = new SiloProcess(_options.Program,
        [
            "--datacenter", $"dc{datacenter + 1}",
            "--http", $"127.0.0.1:{_ports[datacenter]}",
            .. _options.LinkArguments($"dc{datacenter + 1}", _ports[(2 * Size) + datacenter], [.. peers]),
            "--data", DataOf(datacenter),
            "--buckets", _options.Buckets.ToString(CultureInfo.InvariantCulture),
            .. CollectsQuickly ? QuickFlags : [],
            .. _options.Security.ArgumentsOf($"dc{datacenter + 1}"),
        ], _maxHeapBytes);
    }

    private string DataOf(int datacenter) => datacenter == Size - 1 && _smallDisk is not null ? _smallDisk.Folder : _options.Folder;

    private string FolderOf(int datacenter) => Path.Combine(DataOf(datacenter), $"dc{datacenter + 1}");

    /// <summary>Shuts a process down gracefully.</summary>
    private async Task EndAsync(int datacenter)
    {
        if (!await _processes[datacenter]!.EndAsync(_time).ConfigureAwait(false))
        {
            _complaints.Add($"dc{datacenter + 1} did not exit when it was asked to stop.");
            await KillAsync(datacenter).ConfigureAwait(false);
        }
    }

    /// <summary>Gives all processes a small heap, and writes more records than fit into it.</summary>
    private async Task FillMemoryAsync(CancellationToken cancellationToken)
    {
        _ballast = new Ballast(Endpoints, _time, _options.Security);
        var maxHeapBytes = (long)(await _ballast.MeasureHeapAsync(cancellationToken).ConfigureAwait(false) * HeapShare) + SpareHeapBytes;
        await RestartEachAsync(maxHeapBytes, cancellationToken).ConfigureAwait(false);
        if (await _ballast.FillAsync(maxHeapBytes, StepTimeout, cancellationToken).ConfigureAwait(false) is { } reason)
        {
            _complaints.Add($"With a heap of {maxHeapBytes >> 20} MB, {reason}.");
        }
    }

    private async Task EmptyMemoryAsync()
    {
        if (_ballast is { } ballast)
        {
            _ballast = null;
            if (await ballast.RemoveAsync(StepTimeout).ConfigureAwait(false) is { } reason)
            {
                _complaints.Add($"A store whose memory is full did not accept deletes for {StepTimeout.TotalSeconds:0} s: {reason}.");
            }
            else if (await ballast.AwaitWritesAsync(StepTimeout).ConfigureAwait(false) is { } refusal)
            {
                _complaints.Add($"{StepTimeout.TotalSeconds:0} s after the records that filled its memory were deleted, the store refused writes: {refusal}.");
            }

            ballast.Dispose();
            await RestartEachAsync(null, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Restarts the processes one by one, waiting for each to become ready.</summary>
    private async Task RestartEachAsync(long? maxHeapBytes, CancellationToken cancellationToken)
    {
        _maxHeapBytes = maxHeapBytes;
        using var probe = new ReadinessProbe(Endpoints, new NemesisClock(_time), _options.Security);
        for (var i = 0; i < Size; i++)
        {
            await EndAsync(i).ConfigureAwait(false);
            await RestartEndedAsync().ConfigureAwait(false);
            if (await probe.AwaitNextStopAsync(i, (i + 1) % Size, StepTimeout, cancellationToken).ConfigureAwait(false) is { } reason)
            {
                _complaints.Add($"{StepTimeout.TotalSeconds:0} s after dc{i + 1} was started again, {reason}.");
            }
        }
    }

    /// <summary>Shuts a process down gracefully and deletes its data.</summary>
    private async Task ReplaceAsync(int datacenter)
    {
        await EndAsync(datacenter).ConfigureAwait(false);
        var contents = Blocks.CountWholeContents();
        Directory.Delete(FolderOf(datacenter), recursive: true);
        _refilling.Add(Blocks.MeasureRefillAsync(datacenter, contents, _disposing.Token));
    }

    private async Task RestartEndedAsync()
    {
        for (var i = 0; i < Size; i++)
        {
            if (_processes[i] is { HasExited: true } ended)
            {
                // Collect the output and exit code now, because the new process replaces this object.
                await ended.AwaitLastOutputAsync().ConfigureAwait(false);
                FindComplaint(i);
                await ended.DisposeAsync().ConfigureAwait(false);
                Start(i);
            }
        }
    }

    private Task KillAsync(int datacenter) => _processes[datacenter]!.KillAsync();

    private void HoldBoth(int one, int other)
    {
        _links.Hold(one, other);
        _links.Hold(other, one);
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

    private async Task StallAsync(int victim, CancellationToken stop)
    {
        try
        {
            while (true)
            {
                ForEachLinkOf(victim, HoldBoth);
                await Task.Delay(StallTime(), _time, stop).ConfigureAwait(false);
                _links.Restore();
                await Task.Delay(StallTime(), _time, stop).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // The fault is being healed. The caller that cancelled restores the links.
        }
    }

    private TimeSpan StallTime() => ShortestStall + ((LongestStall - ShortestStall) * (_random.Next(1000) / 1000.0));
}
