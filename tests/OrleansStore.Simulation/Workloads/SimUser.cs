using System.Security.Claims;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads;

/// <summary>A workload. A run calls <see cref="Configure"/>, <see cref="Prepare"/>, <see cref="Start"/>, <see cref="Stop"/> and <see cref="Finish"/>.</summary>
internal abstract class SimUser(SimCluster cluster)
{
    private Task _work = Task.CompletedTask;

    /// <summary>Whether its work has begun and not ended.</summary>
    public bool IsBusy => !_work.IsCompleted;

    protected static RequestContext Administrator => new(TimeSpan.FromSeconds(10), InternalPrincipal.Administration);

    protected SimCluster Cluster => cluster;

    protected OperatorConsole Console => cluster.Console;

    protected VirtualWorld World => cluster.World;

    protected ClaimsPrincipal Principal { get; } = new(new ClaimsIdentity());

    /// <summary>A caller that access control does not check. No other may name the records of locks and leases while it is on.</summary>
    protected ClaimsPrincipal Insider => cluster.Faults.Uses(SimFeatures.Access) ? InternalPrincipal.OnBehalfOf(Principal) : Principal;

    protected bool IsStopped { get; private set; }

    /// <summary>Returns the settings with the changes that this workload needs in every datacenter.</summary>
    public virtual ClusterSettings Configure(ClusterSettings settings) => settings;

    /// <summary>Prepares the healthy store, before any workload starts. It may let time pass.</summary>
    public virtual void Prepare()
    {
    }

    public void Start() => cluster.Checks.Supervise(_work = World.Outside.Start(WorkAsync));

    public void Stop() => IsStopped = true;

    /// <summary>Checks the healed store, after all workloads have ended. It may let time pass.</summary>
    public virtual void Finish()
    {
    }

    /// <summary>Works under faults until <see cref="IsStopped"/>.</summary>
    protected virtual Task WorkAsync() => Task.CompletedTask;

    protected static void Require(bool condition, VerifiedProperty property, string otherwise)
    {
        if (!condition)
        {
            throw new SimulationViolationException(new Violation(property, otherwise));
        }
    }

    protected int Next(int end) => World.Random.Next(end);

    /// <summary>The work keyspace in a random datacenter; null if that one does not serve.</summary>
    protected StoreRouter? AnyStore() => cluster.Any() is { Store: { } store, IsPaused: false } ? store : null;

    /// <summary>Whether a call has a result in time. A process that dies takes it with it, and one that cannot serve throws a transient error.</summary>
    protected async Task<bool> AnswersWithinAsync(Task call, TimeSpan timeout) =>
        await Task.WhenAny(call, World.Delay(timeout)) == call && call.Exception?.InnerException is not StoreException { IsTransient: true };

    /// <summary>Between distant datacenters, often reads in another one right after a reply, when a stale answer is likeliest.</summary>
    protected async Task ReadElsewhereAsync(StoreRouter last, Func<StoreRouter, Task> read)
    {
        if (cluster.Faults.IsDistant)
        {
            // The checkers take operations that meet at one instant for concurrent.
            await World.Delay(TimeSpan.FromMicroseconds(1));
            if (AnyStore() is { } store && store != last)
            {
                await read(store);
            }
        }
    }

    /// <summary>Repeats an attempt on the healthy store until it has a result. It lets time pass.</summary>
    protected T Await<T>(string what, Func<Task<T?>> attempt)
        where T : class
    {
        for (var end = World.Time + TimeSpan.FromSeconds(90); ; World.RunFor(TimeSpan.FromSeconds(0.3)))
        {
            if (Cluster.Machines.Finish(World.Outside.Start(attempt)) is { } result)
            {
                return result;
            }

            Require(World.Time < end, VerifiedProperty.Liveness, $"a healthy store does not {what}");
        }
    }

    /// <summary>Repeats a step until the workload is stopped, with a random pause before each.</summary>
    protected async Task RepeatAsync(int maxPauseMs, Func<Task> step)
    {
        await World.Delay(World.Milliseconds(maxPauseMs));
        while (!IsStopped)
        {
            await step();
            await World.Delay(World.Milliseconds(maxPauseMs));
        }
    }

    /// <summary>Makes a call in a random datacenter. Returns false if it fails with a transient error, or with one of the permitted codes.</summary>
    protected Task<bool> TryAsync(Func<IStoreService, Task> call, params ErrorCode[] permitted) => TryAsync(cluster.Any(), call, permitted);

    protected static async Task<bool> TryAsync(SimDatacenter through, Func<IStoreService, Task> call, params ErrorCode[] permitted)
    {
        try
        {
            return await through.CallAsync(async store =>
            {
                await call(store);
                return true;
            });
        }
        catch (StoreException failure) when (failure.IsTransient || permitted.Contains(failure.Code))
        {
            return false;
        }
    }
}
