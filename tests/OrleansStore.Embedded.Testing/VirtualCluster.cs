using System.Security.Claims;
using OrleansStore.Datacenters;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Service;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Silos;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Testing;

/// <summary>Production datacenters in virtual time, over disks and sockets in memory. They are numbered from 1.</summary>
/// <remarks>Directed tests and the seeded simulation both run on it. Time passes only inside the calls that run or wait.</remarks>
internal sealed class VirtualCluster : IDisposable
{
    private readonly VirtualMachine[] _machines;

    /// <summary>Creates the machines. Unless <paramref name="starts"/> is false, it starts the founders and runs until they serve.</summary>
    public VirtualCluster(ClusterSettings? settings = null, bool starts = true)
    {
        settings ??= new ClusterSettings();
        World = new VirtualWorld(settings.Seed);
        Network = new MemoryPeerNetwork(World, settings.Latency);
        _machines = [.. Enumerable.Range(1, settings.Datacenters + settings.Spares).Select(number => new VirtualMachine(Network, number, settings))];
        for (var number = 1; starts && number <= settings.Datacenters; number++)
        {
            Start(number);
        }

        AwaitReady();
    }

    public VirtualWorld World { get; }

    public MemoryPeerNetwork Network { get; }

    public int Count => _machines.Length;

    /// <summary>The numbers of all datacenters.</summary>
    public IEnumerable<int> Numbers => Enumerable.Range(1, Count);

    /// <summary>The numbers of the datacenters that run.</summary>
    public IEnumerable<int> Running => Numbers.Where(number => Find(number) is not null);

    public TimeSpan Now => World.Time;

    /// <summary>Why a datacenter could not start or continue; null if all could.</summary>
    public Exception? Failure => Array.Find(_machines, static each => each.Failure is not null)?.Failure;

    /// <summary>A datacenter that runs.</summary>
    public StoreDatacenter this[int number] => Find(number) ?? throw new InvalidOperationException($"dc{number} does not run.");

    public static DatacenterId IdOf(int number) => new((ushort)number);

    public static RequestContext Context(TimeSpan timeout) => new(timeout, new ClaimsPrincipal());

    public VirtualMachine MachineOf(int number) => _machines[number - 1];

    /// <summary>Returns a datacenter; null while it is down or starting.</summary>
    public StoreDatacenter? Find(int number) => MachineOf(number).Datacenter;

    /// <summary>The file system of a datacenter's machine. Its blocks are under <c>/data/dcN/blocks</c>, unless the settings name other folders.</summary>
    public MemoryDisk DiskOf(int number) => MachineOf(number).Disk;

    public VirtualProcess ProcessOf(int number) => MachineOf(number).Process;

    /// <summary>The log of a datacenter, over all its starts.</summary>
    public RecordingLogger LogOf(int number) => MachineOf(number).Log;

    /// <summary>Changes the settings of a datacenter, from its next start on.</summary>
    public void Configure(int number, Func<ClusterSettings, ClusterSettings> change) => MachineOf(number).Settings = change(MachineOf(number).Settings);

    /// <summary>Changes the settings of all datacenters, from their next starts on.</summary>
    public void Configure(Func<ClusterSettings, ClusterSettings> change) => Array.ForEach(_machines, each => each.Settings = change(each.Settings));

    /// <summary>Starts a process on the machine of a datacenter, without waiting for it.</summary>
    /// <param name="number">The datacenter.</param>
    /// <param name="change">Changes the settings for this start only.</param>
    public void Start(int number, Func<ClusterSettings, ClusterSettings>? change = null)
    {
        var machine = MachineOf(number);
        machine.Start(change?.Invoke(machine.Settings) ?? machine.Settings);
    }

    /// <summary>Starts a spare with the text that the store returned when the datacenter was added.</summary>
    public void Join(int number, string join)
    {
        Configure(number, own => own with { Join = join });
        Start(number);
    }

    /// <summary>Registers the next spare and starts it, without waiting for it.</summary>
    public void AddSilo(int number, int seed)
    {
        Register(number, seed);
        Start(number);
    }

    /// <summary>Registers the next spare as a sibling of a silo. It keeps the name of its machine.</summary>
    public void Register(int number, int seed)
    {
        var registration = new SiloRegistration(this[seed].Name, MachineOf(number).Name, $"127.0.0.1:{number}");
        var admission = Run(seed, () => this[seed].Silos.RegisterAsync(registration, CancellationToken.None));
        ArgumentOutOfRangeException.ThrowIfNotEqual(number, admission.Id.Value);
        Configure(number, own => own with { Home = registration.Datacenter, Join = admission.Join });
    }

    /// <inheritdoc cref="VirtualMachine.Kill"/>
    public void Kill(int number, CrashLoss loss = CrashLoss.Random) => MachineOf(number).Kill(loss);

    /// <summary>Stops a datacenter gracefully.</summary>
    public void Stop(int number)
    {
        Run(number, () => this[number].StopAsync(TimeSpan.FromSeconds(5)));
        Kill(number, CrashLoss.Nothing);
    }

    /// <summary>Stops all datacenters gracefully, one after the other.</summary>
    public void Stop() => Running.ToList().ForEach(Stop);

    /// <summary>Stops a datacenter gracefully, and starts it under another release.</summary>
    public void Upgrade(int number, ProgramRelease program)
    {
        Stop(number);
        Configure(number, own => own with { Program = program });
        Start(number);
    }

    /// <summary>Kills a datacenter if it runs, starts it again, and runs until all serve.</summary>
    /// <param name="number">The datacenter.</param>
    /// <param name="disk">The file system to start on, such as an earlier clone; null for the present one.</param>
    public void Restart(int number, MemoryDisk? disk = null)
    {
        if (MachineOf(number).HasProcess)
        {
            Kill(number);
        }

        MachineOf(number).Disk = disk ?? DiskOf(number);
        Start(number);
        AwaitReady();
    }

    /// <summary>Kills a datacenter and starts it on an empty disk, without waiting for it.</summary>
    public void Replace(int number)
    {
        Kill(number, CrashLoss.All);
        MachineOf(number).Wipe();
        Start(number);
    }

    /// <summary>Replaces a datacenter, and runs until all serve.</summary>
    public void Wipe(int number)
    {
        Replace(number);
        AwaitReady();
    }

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
    public void AwaitReady() => RunUntil(() => _machines.All(static each => !each.HasProcess || each.Datacenter is { Store.NotReadyReason: null }));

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
    public Task<T> Begin<T>(int number, Func<Task<T>> work) => ProcessOf(number).Start(work);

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

    /// <summary>Runs a call to the store in the process of a datacenter to its end.</summary>
    public T Run<T>(int number, Func<IStoreService, RequestContext, ValueTask<T>> call) =>
        Run(number, async () => await call(this[number].Store, Context(TimeSpan.FromSeconds(5))));

    /// <summary>Asks a datacenter whether it may be stopped.</summary>
    public StopAdvice AdviseStop(int number) =>
        Run(number, static (store, _) => store.ExecuteAsync(new StopAdviceRequest(), InternalPrincipal.Context, default));

    public void Dispose() => World.Dispose();
}
