using Medallion.Threading;
using Microsoft.Extensions.DependencyInjection;
using OrleansStore.Client;
using OrleansStore.DistributedLock;

namespace OrleansStore.Extensions.Tests;

/// <summary>The locks as the interfaces and extension methods of DistributedLock use them.</summary>
[Trait("Category", "Integration"), Trait("Category", "Quick")]
public sealed class LockTests : StoreTest
{
    private static readonly LockOptions Lasting = new() { TimeToLive = TimeSpan.FromMinutes(10) };

    private IDistributedLockProvider Locks => field ??= Instance(Patient).GetRequiredService<IDistributedLockProvider>();

    [Fact]
    public async Task Lock_AdmitsOneHolder_AndItsTokensRise()
    {
        var (holders, tokens) = (0, new List<ulong>());

        await Task.WhenAll(Enumerable.Range(0, 12).Select(async _ =>
        {
            await using var handle = (StoreLockHandle)await Locks.AcquireLockAsync("a");
            Assert.Equal(1, Interlocked.Increment(ref holders));
            await handle.Store.IncrementAsync("count").ThrowIfNotApplied();
            tokens.Add(handle.FencingToken);
            Interlocked.Decrement(ref holders);
        }));

        Assert.Equal(tokens.Distinct().Order(), tokens);
        Assert.Equal("12", await Client.GetTextAsync("count"));
    }

    [Fact]
    public async Task Semaphore_AdmitsItsCount()
    {
        var semaphore = Instance(Patient).GetRequiredService<IDistributedSemaphoreProvider>().CreateSemaphore("pool", 2);
        using var first = semaphore.Acquire();
        await using var second = await semaphore.AcquireAsync();

        Assert.Null(semaphore.TryAcquire());
        first.Dispose();
        await using var third = await semaphore.TryAcquireAsync();
        Assert.NotNull(third);
        Assert.Equal(2, semaphore.MaxCount);
    }

    [Fact]
    public async Task Waiter_TimesOutOrIsCancelled_AndLeavesTheQueue()
    {
        var held = Locks.AcquireLock("a");
        using var cancellation = new CancellationTokenSource();
        var cancelled = Locks.TryAcquireLockAsync("a", Timeout.InfiniteTimeSpan, cancellation.Token).AsTask();

        Assert.Null(Locks.TryAcquireLock("a"));
        await Assert.ThrowsAsync<TimeoutException>(() => Locks.AcquireLockAsync("a", TimeSpan.FromMilliseconds(20)).AsTask());
        Assert.Throws<TimeoutException>(() => Locks.AcquireLock("a", TimeSpan.Zero));
        Assert.Throws<ArgumentOutOfRangeException>(() => Locks.TryAcquireLock("a", TimeSpan.FromSeconds(-2)));
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        held.Dispose();
        await Until.TrueAsync("the lock is free", async () => await Client.FindLockAsync("a") is null);
    }

    [Fact]
    public async Task Names_OfAnyForm_AreDistinctLocks()
    {
        string[] names = ["", "a", "A", "a/../b", "b", ".", "\0", "\ud800", "\udc00", new('é', 256), new('é', 257), new('é', 258), "a/keep-alive"];

        var handles = names.Select(name => Locks.TryAcquireLock(name)).ToList();

        Assert.All(handles, Assert.NotNull);
        Assert.All(names, name => Assert.Null(Locks.TryAcquireLock(name)));
        Assert.Null(await Client.TryAcquireLockAsync("a"));
        handles.ForEach(handle => handle!.Dispose());
    }

    [Fact]
    public async Task Release_IsNotALoss_ButEndsTheProtectedWrites()
    {
        var handle = (StoreLockHandle)await Locks.AcquireLockAsync("a");
        var lost = handle.HandleLostToken;

        await handle.DisposeAsync();
        handle.Dispose();

        Assert.False(lost.IsCancellationRequested);
        Assert.Throws<ObjectDisposedException>(() => handle.HandleLostToken);
        Assert.Equal(ErrorCode.LockLost, (await Assert.ThrowsAsync<StoreException>(() => handle.Store.PutTextAsync("k", "v").AsTask())).Code);
    }

    [Fact]
    public async Task Outage_SignalsTheLoss_AndTheCallbackCanDisposeOfTheHandle()
    {
        var handle = await new StoreLockProvider(Client, new LockOptions { TimeToLive = TimeSpan.FromSeconds(1) }).CreateLock("a").AcquireAsync();
        var disposed = new TaskCompletionSource();
        Store.Disconnect();
        await Assert.ThrowsAsync<StoreException>(() => Instance(Impatient).GetRequiredService<IDistributedLockProvider>().TryAcquireLockAsync("b").AsTask());

        handle.HandleLostToken.Register(() =>
        {
            Store.Reconnect();
            handle.Dispose();
            disposed.SetResult();
        });

        await disposed.Task.WaitAsync(TimeSpan.FromMinutes(1));
        await using var next = await Locks.AcquireLockAsync("a", TimeSpan.FromMinutes(1));
    }

    private ServiceProvider Instance(string connectionString) => Services(connectionString, services => services.AddOrleansStoreLocks(Lasting));
}
