using System.Security.Claims;
using OrleansStore.Backup;
using OrleansStore.Datacenters;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Testing;
using OrleansStore.Http;
using OrleansStore.Service;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Routing;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Harness;

/// <summary>Whole datacenters of the embedded engine in virtual time: formation, links, facade, router, buckets and storage as in production, over disks and
/// sockets in memory.</summary>
internal sealed class VirtualDatacenters : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly ulong _seed;
    private readonly SiloOptions _settings;
    private readonly BackupOptions _backup;
    private readonly int? _buckets;
    private readonly TimeSpan _diskTime;
    private readonly TimeSpan? _backgroundDelay;
    private readonly string[] _names;
    private readonly MemoryDisk[] _disks;
    private readonly ProgramRelease[] _programs;
    private readonly VirtualProcess[] _processes;
    private readonly StoreDatacenter?[] _datacenters;
    private readonly StoreFacade?[] _facades;

    // Made when they are asked for: each listens to all meters of the test process until it is disposed of, and most tests need none.
    private readonly Func<StoreFacade>?[] _newFacades;
    private readonly Task?[] _starts;
    private readonly string?[] _joins;
    private readonly Dictionary<int, string[]?> _peers = [];
    private readonly Dictionary<int, EncryptionOptions> _encryption = [];
    private readonly Dictionary<int, RecordingLogger> _logs = [];
    private readonly int _founders;
    private ulong _startCount;

    /// <param name="count">How many datacenters there are.</param>
    /// <param name="seed">What all choices follow from.</param>
    /// <param name="latency">Between two of them, one way; 2 ms by default.</param>
    /// <param name="buckets">How many buckets the store gets; as many as in production by default.</param>
    /// <param name="diskTime">What a write, a sync or a read of a disk takes at most; by default it takes no time.</param>
    /// <param name="program">What all run at first; the present one by default.</param>
    /// <param name="spares">Datacenters that have not joined yet; see <see cref="Join"/>.</param>
    /// <param name="settings">Those of all datacenters; the defaults by default.</param>
    /// <param name="encryption">The encryption of all datacenters at first; none by default.</param>
    /// <param name="backup">The backup targets of all datacenters; none by default.</param>
    /// <param name="backgroundDelay">How long each task of the background scheduler waits before it runs; by default it does not wait.</param>
    public VirtualDatacenters(int count, ulong seed, TimeSpan? latency = null, int? buckets = null, TimeSpan diskTime = default, ProgramRelease? program = null,
        int spares = 0, SiloOptions? settings = null, EncryptionOptions? encryption = null, BackupOptions? backup = null, TimeSpan? backgroundDelay = null)
    {
        _backgroundDelay = backgroundDelay;
        _backup = backup ?? new BackupOptions();
        _settings = settings ?? new SiloOptions();
        (_seed, _buckets, _diskTime, _founders) = (seed, buckets, diskTime, count);
        count += spares;
        Network = new MemoryPeerNetwork(World, latency ?? TimeSpan.FromMilliseconds(2));
        _names = [.. Enumerable.Range(1, count).Select(number => $"dc{number}")];
        _disks = [.. Enumerable.Range(1, count).Select(number => new MemoryDisk(seed + (ulong)number))];
        _programs = [.. Enumerable.Repeat(program ?? ProgramRelease.Current, count)];
        _processes = new VirtualProcess[count];
        _datacenters = new StoreDatacenter[count];
        _facades = new StoreFacade[count];
        _newFacades = new Func<StoreFacade>[count];
        _starts = new Task[count];
        _joins = new string[count];
        for (var number = 1; number <= count; number++)
        {
            _disks[number - 1].Put("/data/.keep", []);
            SetEncryption(number, encryption ?? new EncryptionOptions());
            if (number <= _founders)
            {
                Start(number);
            }
        }

        AwaitReady();
    }

    public VirtualWorld World { get; } = new();

    public MemoryPeerNetwork Network { get; }

    public int Count => _names.Length;

    /// <summary>The options of the routers, from their next start on.</summary>
    public RouterOptions Router { get; set; } = new();

    /// <summary>The settings of access control, for the next starts.</summary>
    public OrleansStore.Datacenters.Access.AccessControlOptions Access { get; set; } = new();

    /// <summary>A datacenter; null while it is down or starting.</summary>
    public StoreDatacenter? this[int number] => _datacenters[number - 1];

    /// <summary>What answers the HTTP requests of a datacenter; null while it is down or starting.</summary>
    public StoreFacade? FacadeOf(int number) => _facades[number - 1] ??= _newFacades[number - 1]?.Invoke().WarmUp();

    public MemoryDisk DiskOf(int number) => _disks[number - 1];

    public VirtualProcess ProcessOf(int number) => _processes[number - 1];

    /// <summary>Why a start, or a datacenter that ran, has failed; null where none has.</summary>
    public Exception? Failure => Array.Find(_starts, start => start?.IsFaulted == true)?.Exception
        ?? Array.Find(_datacenters, datacenter => datacenter?.Completion.IsFaulted == true)?.Completion.Exception;

    /// <summary>Starts a process on the disk of a datacenter.</summary>
    /// <param name="number">The datacenter.</param>
    /// <param name="isBucketCountSaid">Whether its settings name the number of buckets, if the store got another one than by default.</param>
    public void Start(int number, bool isBucketCountSaid = true)
    {
        var process = _processes[number - 1] = World.CreateProcess(_names[number - 1]);
        var options = new DatacenterOptions
        {
            Datacenter = _names[number - 1],
            Datacenters = _peers.GetValueOrDefault(number) ?? (number <= _founders ? _names[.._founders] : _names),
            Router = Router,
            Access = Access,
            DataDirectory = "/data",
            BucketCount = isBucketCountSaid ? _buckets : null,
            Join = _joins[number - 1],
            Buckets = _settings,
            Encryption = _encryption[number],
            Backup = _backup,
        };
        var environment = new DatacenterEnvironment(process.Time, _logs[number] = new RecordingLogger())
        {
            Random = new SplitMix64((_seed * 1000) + ++_startCount),
            Files = _disks[number - 1],
            Scheduler = process.Scheduler,
            BackgroundScheduler = _backgroundDelay is { } delay ? new DelayingScheduler(process.Scheduler, process.Time, delay) : null,
            Program = _programs[number - 1],
        };
        SetDiskTime(number, null);
        _starts[number - 1] = process.Start(async () =>
        {
            var datacenter = await StoreDatacenter.StartAsync(
                options, _ => Task.FromResult(Network.Listen(Identities.Dc(number), process)), new OpenGate(), environment);
            datacenter.Backups.RunSchedules();
            _datacenters[number - 1] = datacenter;
            _newFacades[number - 1] = () =>
                new StoreFacade(new FacadeContext(datacenter.Store, new HttpFacadeOptions(), process.Time, environment.Logger), CancellationToken.None);
        });
    }

    /// <summary>Sets the datacenters that the settings of the next start name; null restores the default.</summary>
    public void SetPeers(int number, string[]? names) => _peers[number] = names;

    /// <summary>Sets the encryption of the next start.</summary>
    public void SetEncryption(int number, EncryptionOptions options) => _encryption[number] = options;

    /// <summary>The log of a datacenter since its last start.</summary>
    public RecordingLogger LogOf(int number) => _logs[number];

    /// <summary>Starts a spare datacenter that was added to the store.</summary>
    /// <param name="number">The datacenter.</param>
    /// <param name="join">What the store gave for it.</param>
    public void Join(int number, string join)
    {
        _joins[number - 1] = join;
        Start(number);
    }

    /// <summary>Ends a datacenter that is not needed any more.</summary>
    public void Retire(int number)
    {
        Run(number, datacenter => datacenter.StopAsync(TimeSpan.FromSeconds(5)));
        _facades[number - 1]?.Dispose();
        (_datacenters[number - 1], _facades[number - 1], _newFacades[number - 1], _starts[number - 1]) = (null, null, null, null);
        Network.Kill(Identities.Dc(number));
    }

    /// <summary>Sets what a write, a sync or a read of a disk takes at most, as long as the process lives; null for as long as by default.</summary>
    public void SetDiskTime(int number, TimeSpan? most)
    {
        var (time, random, clock) = (most ?? _diskTime, new SplitMix64((_seed * 2000) + ++_startCount), _processes[number - 1].Time);
        _disks[number - 1].Latency = time > TimeSpan.Zero ? _ => new ValueTask(Task.Delay(time * (random.Next(1000) / 1000.0), clock)) : null;
    }

    /// <summary>Power fails: nothing of the process runs any more, its connections are reset, and what was not synced may be lost.</summary>
    public void Kill(int number, CrashLoss loss)
    {
        Network.Kill(Identities.Dc(number));
        ProcessOf(number).Kill();
        _facades[number - 1]?.Dispose();
        (_datacenters[number - 1], _facades[number - 1], _newFacades[number - 1]) = (null, null, null);
        _disks[number - 1].Latency = null;
        _disks[number - 1].Crash(loss);
    }

    public void Dispose()
    {
        World.Dispose();
        Array.ForEach(_facades, facade => facade?.Dispose());
    }

    /// <summary>Ends a datacenter in good order and starts it under another program.</summary>
    public void Upgrade(int number, ProgramRelease program)
    {
        Run(number, datacenter => datacenter.StopAsync(TimeSpan.FromSeconds(5)));
        _facades[number - 1]?.Dispose();
        (_datacenters[number - 1], _facades[number - 1], _newFacades[number - 1]) = (null, null, null);
        Network.Kill(Identities.Dc(number));
        SetProgram(number, program);
        Start(number);
    }

    /// <summary>Sets what the next start of a datacenter runs.</summary>
    public void SetProgram(int number, ProgramRelease program) => _programs[number - 1] = program;

    /// <summary>The machine is gone; a process starts on an empty one.</summary>
    public void Replace(int number)
    {
        Kill(number, CrashLoss.All);
        _disks[number - 1] = new MemoryDisk((_seed * 3000) + ++_startCount);
        _disks[number - 1].Put("/data/.keep", []);
        Start(number);
    }

    /// <summary>Puts another disk in the place of a datacenter's, which is down.</summary>
    public void Replace(int number, MemoryDisk disk) => _disks[number - 1] = disk;

    /// <summary>Runs until all datacenters serve.</summary>
    public void AwaitReady() => RunUntil(() => Enumerable.Range(0, Count).All(i => _starts[i] is null || _datacenters[i] is { Store.NotReadyReason: null }));

    /// <summary>Runs a call in the process of a datacenter, to its end.</summary>
    public T Run<T>(int number, Func<IStoreService, RequestContext, ValueTask<T>> call)
    {
        var result = default(T);
        Run(number, async datacenter => result = await call(datacenter.Store, Context(TimeSpan.FromSeconds(5))));
        return result!;
    }

    /// <summary>Asks a datacenter whether it may be stopped.</summary>
    public StopAdvice AdviseStop(int number) => Run(number, static (datacenter, _) => datacenter.AdviseStopAsync());

    public static RequestContext Context(TimeSpan timeout) => new(timeout, new ClaimsPrincipal());

    /// <summary>Stops all, one after the other.</summary>
    public void Stop()
    {
        foreach (var number in Enumerable.Range(1, Count).Where(number => _starts[number - 1] is not null))
        {
            Run(number, datacenter => datacenter.StopAsync(TimeSpan.FromSeconds(5)));
            _facades[number - 1]?.Dispose();
        }
    }

    private void Run(int number, Func<StoreDatacenter, Task> work)
    {
        var running = _processes[number - 1].Start(() => work(_datacenters[number - 1]!));
        RunUntil(() => running.IsCompleted);
        Assert.True(running.IsCompletedSuccessfully, running.Exception?.ToString());
    }

    private void RunUntil(Func<bool> condition)
    {
        try
        {
            World.RunUntil(condition, Patience);
        }
        catch (TimeoutException exception)
        {
            throw new TimeoutException(
                string.Join("; ", _starts.Zip(_datacenters, (start, datacenter) => $"{start?.Exception} {datacenter?.Store.NotReadyReason}")), exception);
        }
    }
}
