using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Requests;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>A request that waits for a lock, in a datacenter that cannot keep its queue entry alive.</summary>
[Trait("Category", "Simulation")]
public sealed class LockWaitTests
{
    private static readonly StoreKey Name = StoreKey.FromText("job");
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan Stall = TimeSpan.FromSeconds(15);

    [Theory]
    [InlineData(null)]
    [InlineData("attempt")]
    public void Waiter_QueuesAgain_AfterItsEntryHasExpired(string? id)
    {
        using var store = new VirtualCluster();
        var (holder, waiter) = Contend(store, id);
        ExpireEntry(store);
        store.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.False(waiter.IsCompleted);

        Release(store, holder);
        var reply = store.Finish(waiter);
        Assert.Equal((CoordinationStatus.Ok, StateOf(store).First), (reply.Status, reply.Value));
    }

    [Fact]
    public void RepeatedRequest_FindsTheLaterEntry_AndNeverTakesTheLockTwice()
    {
        using var store = new VirtualCluster();
        var (holder, waiter) = Contend(store, "attempt");
        ExpireEntry(store);
        Release(store, holder);
        var token = store.Finish(waiter).Value;

        var again = store.Finish(Acquire(store, 2, "attempt"));
        Assert.Equal((CoordinationStatus.Ok, token), (again.Status, again.Value));

        Release(store, token);
        Assert.Equal(CoordinationStatus.Lost, store.Finish(Acquire(store, 2, "attempt")).Status);
        Assert.Equal(CoordinationStatus.NotFound, store.Execute(1, new GetLockRequest(Name)).Status);
    }

    [Fact]
    public void StalledAttempt_DoesNotQueueAgain_AfterAnotherHasHeldTheLock()
    {
        using var store = new VirtualCluster();
        var (holder, stalled) = Contend(store, "attempt");
        var repeated = Acquire(store, 2, "attempt");
        store.ProcessOf(3).Pause();
        store.World.RunFor(TimeSpan.FromSeconds(3));
        Release(store, holder);
        Release(store, store.Finish(repeated).Value);
        store.ProcessOf(3).Resume();

        Assert.Equal(CoordinationStatus.Lost, store.Finish(stalled).Status);
        Assert.Equal(CoordinationStatus.NotFound, store.Execute(1, new GetLockRequest(Name)).Status);
    }

    [Fact]
    public void StalledAttempt_DoesNotQueueAgain_AfterAnotherHasGivenUp()
    {
        using var store = new VirtualCluster();
        var (holder, stalled) = Contend(store, "attempt");
        var repeated = Acquire(store, 2, "attempt", TimeSpan.FromSeconds(4));
        store.ProcessOf(3).Pause();
        Assert.Equal(CoordinationStatus.Busy, store.Finish(repeated).Status);
        Release(store, holder);
        store.ProcessOf(3).Resume();

        Assert.Equal(CoordinationStatus.Lost, store.Finish(stalled).Status);
        Assert.Equal(CoordinationStatus.NotFound, store.Execute(1, new GetLockRequest(Name)).Status);
    }

    [Fact]
    public void Wait_IsNotExtended_ByQueuingAgain()
    {
        using var store = new VirtualCluster();
        var started = store.Now;
        var (_, waiter) = Contend(store, id: null);
        ExpireEntry(store);

        Assert.Equal(CoordinationStatus.Busy, store.Finish(waiter).Status);
        Assert.InRange(store.Now - started, Wait, Wait + (Stall / 2));
    }

    [Fact]
    public void WaitThatEndsInAnOutage_DoesNotReportAHolder()
    {
        using var store = new VirtualCluster();
        var (_, waiter) = Contend(store, id: null);
        store.Cut(3);

        Assert.True(store.Finish(waiter) is { Status: CoordinationStatus.Failed, Write.Status: WriteStatus.Unavailable });
    }

    private static (LockToken Holder, Task<CoordinationReply<LockToken>> Waiter) Contend(VirtualCluster store, string? id)
    {
        var holder = store.Finish(Acquire(store, 1, id: null)).Value;
        var waiter = Acquire(store, 3, id);
        store.World.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(1, StateOf(store).Waiters);
        return (holder, waiter);
    }

    private static void ExpireEntry(VirtualCluster store)
    {
        store.ProcessOf(3).Pause();
        store.World.RunFor(Stall);
        Assert.Equal(0, StateOf(store).Waiters);
        store.ProcessOf(3).Resume();
    }

    private static Task<CoordinationReply<LockToken>> Acquire(VirtualCluster store, int through, string? id, TimeSpan? wait = null)
    {
        var identity = id is null ? default : new RequestIdentity(RequestId.ForKey(id));
        var request = new AcquireLockRequest("default", Name, TimeSpan.FromMinutes(5), identity, store.ProcessOf(through).Time)
        {
            Wait = wait ?? Wait,
            Confirms = id is not null,
        };
        return store.Begin(through, () => store.ExecuteAsync(through, request));
    }

    private static LockState StateOf(VirtualCluster store) => store.Execute(1, new GetLockRequest(Name)).Value!;

    private static void Release(VirtualCluster store, LockToken token) =>
        Assert.Equal(CoordinationStatus.Ok, store.Execute(1, new ReleaseLockRequest(token, identity: default)).Status);
}
