using OrleansStore.Discovery.Model;
using OrleansStore.Discovery.State;
using OrleansStore.Discovery.Views;
using OrleansStore.Discovery.Writes;
using OrleansStore.Service.Requests;

namespace OrleansStore.Embedded.Tests.Costs;

/// <summary>The rows for locks, leases and services.</summary>
internal static class CoordinationCosts
{
    public static CostRow[] Locks =>
    [
        new("list of 10 locks", "ListLocks", 2, 2, c => ListLocksAsync(c, 10))
        {
            Prepare = c => Task.WhenAll(Enumerable.Range(0, 1000).Select(i => c.LockAsync(c.Key(i)))),
        },
        new("list of 1,000 locks", "ListLocks", 3, 3, c => ListLocksAsync(c, 1000)) { IsHeavy = true },
        new("acquire a free lock", "AcquireLock", 1, 1, c => c.MeasureAsync(c.LockOf(c.Key()))),
        new("keep a lock alive", "KeepLock", 1, 1, async c => await c.MeasureAsync(new KeepLockRequest(await c.LockAsync(c.Key())))),
        new("show a lock", "GetLock", 1, 1, async c => await c.MeasureAsync(new GetLockRequest((await c.LockAsync(c.Key())).Name))),
        new("release a lock", "ReleaseLock", 1, 1, async c => await c.MeasureAsync(new ReleaseLockRequest(await c.LockAsync(c.Key()), default))),
        new("force a lock open", "BreakLock", 2, 2, async c =>
            await c.MeasureAsync(new BreakLockRequest((await c.LockAsync(c.Key())).Name, fence: null, default, c.Time))),
        new("grant a lease", "GrantLease", 1, 1, c => c.MeasureAsync(c.GrantOf(0))),
        new("grant a lease of etcd or Consul", "GrantLocalLease", 1, 1, c =>
            c.MeasureAsync(new GrantLocalLeaseRequest(new LocalLease(TimeSpan.FromHours(1))), DistantStore.OneBucket)),
        new("keep a lease alive", "KeepLease", 1, 1, async c => await c.MeasureAsync(new KeepLeaseRequest(await c.GrantAsync()))),
        new("show a lease with 20 keys", "GetLease", 4, 4, async c => await c.MeasureAsync(new GetLeaseRequest(await GrantWithKeysAsync(c)))),
        new("revoke a lease with 20 keys", "RevokeLease", 1, 1, async c =>
            await c.MeasureAsync(new RevokeLeaseRequest(await GrantWithKeysAsync(c), default))),
        KeepManyLeases(),
        new("list of 1,000 leases", "ListLeases", 1, 1, c => c.MeasureAsync(new ListLeasesRequest(default, 1000))),
    ];

    public static CostRow[] Services =>
    [
        new("register with a TTL check, on a node of its own", "Registry", 3, 3, c => MeasureRegistrationAsync(c, c.Name))
        {
            Prepare = c => RegisterAsync(c, "first"),
        },
        new("register with a TTL check, on one node in each datacenter", "Registry", 3, 5, c => MeasureRegistrationAsync(c, $"host{c.Datacenter}")),
        new("register with a TTL check, all on one node", "Registry", 3, 8, c => MeasureRegistrationAsync(c, "shared")),
        new("heartbeat", "Registry", 2, 2, c => MeasureEditAsync(c, state => NodeEdits.SetStatus(state, c.Name, CheckStatus.Passing, ""))),
        new("deregister", "Registry", 2, 2, c => MeasureEditAsync(c, state => NodeEdits.RemoveInstance(state, c.Name))),
        new("query", "Registry", 1, 1, async c =>
        {
            await c.StartAsync();
            await c.Fronts.View.ReadAsync(DeadlineOf(c), CancellationToken.None);
        }),
    ];

    public static Deadline DeadlineOf(Caller caller) => new(TimeSpan.FromSeconds(5), caller.Time);

    public static Task<bool> EditAsync(Caller caller, string node, Func<NodeState, NodeState?> edit) =>
        caller.Fronts.Registry.EditAsync(node, state => new(edit(state)), [caller.Name], DeadlineOf(caller), CancellationToken.None);

    /// <summary>Registers an instance and a check, which both have the name of the caller.</summary>
    public static async Task RegisterAsync(Caller caller, string node)
    {
        var registration = new Registration(new RegistryNode(node, "127.0.0.1"))
        {
            Instance = new ServiceInstance(caller.Name, "web"),
            Checks = [new(caller.Name, CheckKind.Ttl) { InstanceId = caller.Name, Status = CheckStatus.Passing, TimeToLive = TimeSpan.FromHours(1) }],
        };
        Assert.True(await EditAsync(caller, node, state => NodeEdits.Register(state, registration)));
    }

    public static async Task MeasureRegistrationAsync(Caller caller, string node)
    {
        await caller.StartAsync();
        await RegisterAsync(caller, node);
    }

    private static async Task MeasureEditAsync(Caller caller, Func<NodeState, NodeState?> edit)
    {
        await RegisterAsync(caller, caller.Name);
        await caller.StartAsync();
        Assert.True(await EditAsync(caller, caller.Name, edit));
    }

    private static CostRow KeepManyLeases()
    {
        LeaseId[] leases = [];
        return new("keep 1,000 leases alive", "KeepLeases", 2, 2, KeepAsync)
        {
            Prepare = async c => leases = await Task.WhenAll(Enumerable.Range(0, StoreLimits.MaxKeptLeases).Select(c.GrantAsync)),
        };

        async Task KeepAsync(Caller caller) => Assert.True((await caller.MeasureAsync(new KeepLeasesRequest([.. leases]))).All(left => left > TimeSpan.Zero));
    }

    private static async Task ListLocksAsync(Caller caller, int limit) =>
        Assert.Equal(limit, (await caller.MeasureAsync(new ListLocksRequest(default, default, limit, caller.Time))).Items.Count);

    private static async Task<LeaseId> GrantWithKeysAsync(Caller caller)
    {
        var lease = await caller.GrantAsync();
        await Task.WhenAll(Enumerable.Range(0, 20).Select(i => caller.CommitAsync(Transaction.Of(Operation.Put(caller.Key(i), default, owner: lease.Owner)))));
        return lease;
    }
}
