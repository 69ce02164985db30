using OrleansStore.Datacenters;
using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Files.Tests.Harness;

/// <summary>Whole datacenters with files in virtual time, over disks and sockets in memory. They are numbered from 1.</summary>
/// <remarks><see cref="ClusterCalls"/> has the calls of tests. Time passes only inside the calls that run or wait.</remarks>
internal sealed class VirtualCluster : IDisposable
{
    private readonly ClusterSettings _settings;
    private readonly Machine[] _machines;
    private ulong _starts;

    /// <summary>Starts the datacenters and runs until they serve.</summary>
    public VirtualCluster(ClusterSettings? settings = null)
    {
        _settings = settings ??= new ClusterSettings();
        Network = new MemoryPeerNetwork(World, settings.Latency);
        _machines = [.. Enumerable.Range(0, settings.Datacenters).Select(_ => new Machine(NewDisk()))];
        foreach (var number in Numbers)
        {
            Start(number);
        }

        AwaitReady();
    }

    public VirtualWorld World { get; } = new();

    public MemoryPeerNetwork Network { get; }

    /// <summary>The numbers of all datacenters.</summary>
    public IEnumerable<int> Numbers => Enumerable.Range(1, _machines.Length);

    /// <summary>The numbers of the datacenters that run.</summary>
    public IEnumerable<int> Running => Numbers.Where(number => _machines[number - 1].Datacenter is not null);

    public TimeSpan Now => new(World.NowTicks);

    /// <summary>Why a datacenter could not start or continue; null if all could.</summary>
    public Exception? Failure => _machines.Select(static each => each.Starting?.Exception ?? each.Datacenter?.Completion.Exception)
        .FirstOrDefault(static failure => failure is not null)?.GetBaseException();

    /// <summary>A datacenter that runs.</summary>
    public StoreDatacenter this[int number] => _machines[number - 1].Datacenter ?? throw new InvalidOperationException($"dc{number} does not run.");

    public static DatacenterId IdOf(int number) => new((ushort)number);

    /// <summary>The file system of a datacenter's machine. Its blocks are under <c>/data/dcN/blocks</c>, unless the settings name other folders.</summary>
    public MemoryDisk DiskOf(int number) => _machines[number - 1].Disk;

    public VirtualProcess ProcessOf(int number) => _machines[number - 1].Process!;

    /// <summary>The log of a datacenter, over all its starts.</summary>
    public ListLogger LogOf(int number) => _machines[number - 1].Log;

    /// <summary>Gives a datacenter its own encryption, from its next start on.</summary>
    public void SetEncryption(int number, EncryptionOptions options) => _machines[number - 1].Encryption = options;

    /// <summary>Starts a process on the machine of a datacenter, without waiting for it.</summary>
    /// <param name="number">The datacenter.</param>
    /// <param name="blocks">Options that replace those of the settings for this start.</param>
    public void Start(int number, BlockOptions? blocks = null)
    {
        var machine = _machines[number - 1];
        var process = machine.Process = World.CreateProcess($"dc{number}");
        var options = new DatacenterOptions
        {
            Datacenter = process.Name,
            Datacenters = [.. Numbers.Select(static each => $"dc{each}")],
            DataDirectory = "/data",
            BucketCount = _settings.BucketCount,
            Blocks = blocks ?? _settings.Blocks,
            Buckets = _settings.Buckets,
            Encryption = machine.Encryption ?? _settings.Encryption,
            Backup = _settings.Backup,
        };
        var environment = new DatacenterEnvironment(process.Time, machine.Log)
        {
            Random = NewRandom(),
            Files = machine.Disk,
            Scheduler = process.Scheduler,
            Program = _settings.ProgramOf(number),
        };
        machine.Starting = process.Start(async () => machine.Datacenter =
            await StoreDatacenter.StartAsync(options, _ => Task.FromResult(Network.Listen(IdOf(number), process)), new OpenGate(), environment));
    }

    /// <summary>Fails the power of a datacenter: its connections are reset, and what was not synced may be lost.</summary>
    public void Kill(int number, CrashLoss loss = CrashLoss.Random)
    {
        var machine = _machines[number - 1];
        Network.Kill(IdOf(number));
        machine.Process!.Kill();
        (machine.Datacenter, machine.Starting, machine.Disk.Latency) = (null, null, null);
        machine.Disk.Crash(loss);
    }

    /// <summary>Stops a datacenter gracefully.</summary>
    public void Stop(int number)
    {
        Run(number, () => this[number].StopAsync(TimeSpan.FromSeconds(5)));
        Kill(number, CrashLoss.Nothing);
    }

    /// <summary>Kills a datacenter if it runs, starts it again, and runs until all serve.</summary>
    /// <param name="number">The datacenter.</param>
    /// <param name="disk">The file system to start on, such as an earlier clone; null for the present one.</param>
    public void Restart(int number, MemoryDisk? disk = null)
    {
        if (_machines[number - 1].Starting is not null)
        {
            Kill(number);
        }

        _machines[number - 1].Disk = disk ?? DiskOf(number);
        Start(number);
        AwaitReady();
    }

    /// <summary>Restarts a datacenter on an empty machine, and runs until all serve.</summary>
    public void Wipe(int number) => Restart(number, NewDisk());

    /// <summary>Makes all lines to and from a datacenter carry nothing.</summary>
    public void Cut(int number) => ForLinesOf(number, Network.Cut);

    /// <summary>Undoes every cut and limit on the lines to and from a datacenter.</summary>
    public void Heal(int number) => ForLinesOf(number, Network.Heal);

    /// <summary>Calls an action for both directions of each line of a datacenter.</summary>
    public void ForLinesOf(int number, Action<DatacenterId, DatacenterId> action)
    {
        foreach (var other in Numbers.Where(other => other != number))
        {
            action(IdOf(number), IdOf(other));
            action(IdOf(other), IdOf(number));
        }
    }

    /// <summary>Runs until all datacenters that were started serve.</summary>
    public void AwaitReady() => RunUntil(() => _machines.All(static each => each.Starting is null || each.Datacenter is { Store.NotReadyReason: null }));

    /// <summary>Runs until a condition holds. It is checked after every task, so it must be cheap. The default limit is two minutes.</summary>
    public void RunUntil(Func<bool> condition, TimeSpan? limit = null)
    {
        try
        {
            World.RunUntil(condition, limit ?? TimeSpan.FromMinutes(2));
        }
        catch (TimeoutException timeout)
        {
            var reasons = _machines.Select(static each => $"{each.Datacenter?.Store.NotReadyReason} {string.Join(' ', each.Log.Errors)}");
            throw new TimeoutException($"{timeout.Message} {Failure} {string.Join("; ", reasons)}", timeout);
        }
    }

    /// <summary>Starts work in the process of a datacenter, without letting time pass.</summary>
    public Task<T> Begin<T>(int number, Func<Task<T>> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, ProcessOf(number).Scheduler).Unwrap();

    /// <summary>Runs until a task has ended, and returns its result or throws its exception.</summary>
    public T Finish<T>(Task<T> task, TimeSpan? limit = null)
    {
        RunUntil(() => task.IsCompleted, limit);
        return task.GetAwaiter().GetResult();
    }

    /// <summary>Runs work in the process of a datacenter to its end.</summary>
    public T Run<T>(int number, Func<Task<T>> work) => Finish(Begin(number, work));

    public void Run(int number, Func<Task> work) => Run(number, async () =>
    {
        await work();
        return true;
    });

    public void Dispose() => World.Dispose();

    private SplitMix64 NewRandom() => new((_settings.Seed * 100_000) + ++_starts);

    private MemoryDisk NewDisk()
    {
        var disk = new MemoryDisk(NewRandom().NextUInt64());
        disk.Put("/data/.keep", []);
        return disk;
    }

    private sealed class Machine(MemoryDisk disk)
    {
        public MemoryDisk Disk { get; set; } = disk;

        public ListLogger Log { get; } = new();

        public VirtualProcess? Process { get; set; }

        public Task? Starting { get; set; }

        public EncryptionOptions? Encryption { get; set; }

        public StoreDatacenter? Datacenter { get; set; }
    }
}
