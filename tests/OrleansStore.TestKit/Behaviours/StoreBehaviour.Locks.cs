using OrleansStore.Client;
using OrleansStore.Storage.Testing.Contract;

namespace OrleansStore.TestKit.Behaviours;

/// <content>Locks.</content>
public abstract partial class StoreBehaviour
{
    // The name is a partition key, so that the keys of a test share its bucket.
    private string LockName => $"{{{_id}}}";

    [ContractFact]
    public async Task Lock_ProtectsWrites_UntilItIsGivenBack()
    {
        var key = $"{LockName}/total";
        var first = await Store.AcquireLockAsync(LockName);
        (await first.Store.PutAsync(key, "1")).ThrowIfNotApplied();
        Assert.True(await first.ReleaseAsync());
        Assert.True(first.HandleLostToken.IsCancellationRequested);

        var lost = await Assert.ThrowsAsync<StoreException>(async () => await first.Store.PutAsync(key, "2"));
        Assert.Equal(ErrorCode.LockLost, lost.Code);

        await using var second = await Store.AcquireLockAsync(LockName);
        Assert.True(second.FencingToken > first.FencingToken);
        lost = await Assert.ThrowsAsync<StoreException>(async () => await first.Store.PutAsync(key, "2"));
        Assert.Equal(ErrorCode.LockLost, lost.Code);
        Assert.Equal("1", await Store.GetTextAsync(key));
        Assert.False(second.HandleLostToken.IsCancellationRequested);
    }

    [ContractFact]
    public async Task Lock_ProtectsTransactionsAndConditions()
    {
        var (a, b) = ($"{LockName}/a", $"{LockName}/b");
        await using var held = await Store.AcquireLockAsync(LockName);
        (await held.Store.PutAsync(a, "1", WriteCondition.NotExists)).ThrowIfNotApplied();
        Assert.Equal(0, Assert.IsType<WriteOutcome.PreconditionFailed>(await held.Store.PutAsync(a, "2", WriteCondition.NotExists)).FailedGuard);
        var guards = new Transaction([Guard.Exists(StoreKey.FromText(a)), Guard.Exists(StoreKey.FromText(b))], [Operation.Delete(StoreKey.FromText(a))]);
        Assert.Equal(1, Assert.IsType<WriteOutcome.PreconditionFailed>(await held.Store.CommitAsync(guards)).FailedGuard);
        Assert.True((await held.Store.DeleteAsync(a)).ThrowIfNotApplied().HasChanged);
    }

    [ContractFact]
    public async Task Lock_ProtectsBothBranchesAndIncrements()
    {
        var a = StoreKey.FromText($"{LockName}/a");
        var held = await Store.AcquireLockAsync(LockName);
        var transaction = new Transaction([Guard.Exists(a)], [Operation.Delete(a)], otherwise: [Operation.Put(a, "1"u8.ToArray())]);
        Assert.False((await held.Store.CommitAsync(transaction)).ThrowIfNotApplied().Succeeded);
        Assert.Equal("1", await Store.GetTextAsync($"{LockName}/a"));
        Assert.Equal(3, (await held.Store.IncrementAsync($"{LockName}/n", 3)).ThrowIfNotApplied().Number);

        await held.DisposeAsync();
        (await Store.DeleteAsync(a)).ThrowIfNotApplied();
        Assert.Equal(ErrorCode.LockLost, (await Assert.ThrowsAsync<StoreException>(async () => await held.Store.CommitAsync(transaction))).Code);
        Assert.Equal(ErrorCode.LockLost, (await Assert.ThrowsAsync<StoreException>(async () => await held.Store.IncrementAsync($"{LockName}/n"))).Code);
        Assert.Null(await Store.GetAsync(a));
    }

    [ContractFact]
    public async Task Lock_IsNotGiven_WhileOthersHoldIt()
    {
        await using var held = await Store.AcquireLockAsync(LockName, new LockOptions { Value = "me" });
        Assert.Null(await Store.TryAcquireLockAsync(LockName));
        Assert.Null(await Store.TryAcquireLockAsync(LockName, new LockOptions { Wait = TimeSpan.FromMilliseconds(20) }));
        var refused = await Assert.ThrowsAsync<StoreException>(() => Store.AcquireLockAsync(LockName, new LockOptions { Wait = TimeSpan.Zero }));
        Assert.Equal(ErrorCode.LockHeld, refused.Code);
        var info = await Store.FindLockAsync(LockName);
        Assert.Equal((held.FencingToken, "me", 1, 0), (info!.FencingToken, info.Value, info.Holders, info.Waiters));
    }

    [ContractFact]
    public async Task TryAcquire_DoesNotWait_WhenItsOptionsSetNoWait()
    {
        await using var held = await Store.AcquireLockAsync(LockName);
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        Assert.Null(await Store.TryAcquireLockAsync(LockName, new LockOptions { TimeToLive = TimeSpan.FromMinutes(1) }, limit.Token));
    }

    [ContractFact]
    public async Task Waiter_LeavesTheQueue_WhenItIsCancelled()
    {
        var options = new LockOptions { TimeToLive = TimeSpan.FromHours(1), Permits = 2 };
        await using var first = await Store.AcquireLockAsync(LockName, options);
        var second = await Store.AcquireLockAsync(LockName, options);
        using var cancellation = new CancellationTokenSource();
        var waiting = Store.AcquireLockAsync(LockName, options, cancellation.Token);
        await Until.TrueAsync("it waits", async () => (await Store.FindLockAsync(LockName))!.Waiters == 1);

        await cancellation.CancelAsync();
        await second.DisposeAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        await Until.TrueAsync("the permit is free", async () => await Store.FindLockAsync(LockName) is { Holders: 1, Waiters: 0 });
    }

    [ContractFact]
    public async Task FencedWrite_ReturnsItsRevision_InEveryBucket()
    {
        await using var held = await Store.AcquireLockAsync(LockName);
        for (var i = 0; i < 6; i++)
        {
            var (key, once) = ($"{_id}/{i}", new WriteOptions { IdempotencyKey = Guid.NewGuid().ToString() });
            var put = (await held.Store.PutAsync(key, "1", options: once)).ThrowIfNotApplied();
            Assert.Equal((await Store.GetAsync(key))!.Revision, put.Revision);
            Assert.Equal(put.Revision, (await held.Store.PutAsync(key, "1", options: once)).ThrowIfNotApplied().Revision);
            var incremented = (await held.Store.IncrementAsync(key)).ThrowIfNotApplied();
            Assert.Equal((await Store.GetAsync(key))!.Revision, incremented.Revision);
        }
    }

    [ContractFact]
    public async Task NestedLocks_BothProtectEveryWrite_AndOnlyTheLostOneReportsIt()
    {
        var (key, prefix) = ($"{_id}/a", System.Text.Encoding.UTF8.GetBytes($"{_id}/"));
        var outer = await Store.AcquireLockAsync($"outer-{_id}");
        await using var inner = await outer.Store.AcquireLockAsync($"inner-{_id}");
        (await inner.Store.PutAsync(key, "1")).ThrowIfNotApplied();
        await outer.DisposeAsync();

        Func<Task>[] writes =
        [
            async () => await inner.Store.PutAsync(key, "2"),
            async () => await inner.Store.DeleteAsync(key),
            async () => await inner.Store.IncrementAsync(key),
            async () => await inner.Store.DeletePrefixAsync(prefix),
        ];
        foreach (var write in writes)
        {
            Assert.Equal(ErrorCode.LockLost, (await Assert.ThrowsAsync<StoreException>(write)).Code);
        }

        Assert.Equal("1", await Store.GetTextAsync(key));
        Assert.False(inner.HandleLostToken.IsCancellationRequested);
    }

    [ContractFact]
    public async Task DeletePrefix_UnderALockOfAnotherBucket_DeletesAndCountsEachRecordOnce()
    {
        var prefix = $"{LockName}/";
        foreach (var part in Enumerable.Range(0, 150).Chunk(75))
        {
            var puts = part.Select(i => Operation.Put(StoreKey.FromText($"{prefix}{i}"), default));
            (await Store.CommitAsync(new Transaction([], [.. puts]))).ThrowIfNotApplied();
        }

        // With two locks, at least one is almost always in another bucket than the records.
        await using var outer = await Store.AcquireLockAsync($"outer-{_id}");
        await using var held = await outer.Store.AcquireLockAsync($"inner-{_id}");
        var bytes = System.Text.Encoding.UTF8.GetBytes(prefix);
        Assert.False((await held.Store.DeletePrefixAsync(bytes, new DeletePrefixOptions { ExpectedCount = 3 })).IsAsExpected);
        var once = new DeletePrefixOptions { IdempotencyKey = Guid.NewGuid().ToString(), ExpectedCount = 150 };
        Assert.Equal(150, (await held.Store.DeletePrefixAsync(bytes, once)).Count);

        (await Store.PutAsync($"{prefix}later", "1")).ThrowIfNotApplied();
        Assert.Equal(150, (await held.Store.DeletePrefixAsync(bytes, once)).Count);
        Assert.Equal([$"{prefix}later"], await Store.ScanAsync(ScanOptions.OfPrefix(prefix)).Select(static item => item.Key.GetText()).ToListAsync());
    }

    [ContractFact]
    public async Task DeletePrefix_UnderALock_DeletesTheRecordsOfAllBuckets()
    {
        var prefix = $"{_id}/";
        for (var i = 0; i < 10; i++)
        {
            (await Store.PutAsync($"{prefix}{i}", "1")).ThrowIfNotApplied();
        }

        await using var held = await Store.AcquireLockAsync(LockName);
        Assert.Equal(10, (await held.Store.DeletePrefixAsync(System.Text.Encoding.UTF8.GetBytes(prefix))).Count);
        Assert.Empty(await Store.ScanAsync(ScanOptions.OfPrefix(prefix)).ToListAsync());
    }

    [ContractFact]
    public async Task LocksAndLeases_AreListed_WhileTheyLast()
    {
        var prefix = $"{_id}/";
        await using var first = await Store.AcquireLockAsync($"{prefix}a", new LockOptions { Value = "me" });
        var second = await Store.AcquireLockAsync($"{prefix}b c");
        var lease = await Store.GrantLeaseAsync(TimeSpan.FromSeconds(90));

        var locks = await Store.ListLocksAsync(prefix).ToListAsync();
        Assert.Equal([$"{prefix}a", $"{prefix}b c"], locks.Select(static listed => listed.Name.GetText()));
        Assert.Equal((first.FencingToken, "me", 1), (locks[0].Info.FencingToken, locks[0].Info.Value, locks[0].Info.Holders));
        Assert.Contains(new ListedLease(lease.Id, TimeSpan.FromSeconds(90)), await Store.ListLeasesAsync().ToListAsync());

        await second.DisposeAsync();
        await lease.DisposeAsync();
        Assert.Single(await Store.ListLocksAsync(prefix).ToListAsync());
        Assert.DoesNotContain(await Store.ListLeasesAsync().ToListAsync(), listed => listed.Id == lease.Id);
    }

    [ContractFact]
    public async Task Lock_IsGivenInTheOrderOfTheWaiters()
    {
        var order = new List<int>();
        var held = await Store.AcquireLockAsync(LockName);
        var waiting = new List<Task>();
        for (var i = 0; i < 3; i++)
        {
            waiting.Add(TakeTurnAsync(i));
            await Until.TrueAsync("the next one waits", async () => (await Store.FindLockAsync(LockName))!.Waiters == waiting.Count);
        }

        await held.DisposeAsync();
        await Task.WhenAll(waiting);
        Assert.Equal([0, 1, 2], order);
        Assert.Null(await Store.FindLockAsync(LockName));

        async Task TakeTurnAsync(int i)
        {
            await using var turn = await Store.AcquireLockAsync(LockName);
            order.Add(i);
        }
    }

    // LockRenewalTests has the same in virtual time, which a store of several datacenters cannot skip.
    // A stall of a few seconds loses this lock. LockRenewalTests checks renewal on a clock that the test moves.
    [ContractFact, Trait("Category", "Slow"), Trait("Category", "Long")]
    public async Task Lock_OutlivesItsTime_WhileItsProcessLives()
    {
        await using var held = await Store.AcquireLockAsync(LockName, new LockOptions { TimeToLive = TimeSpan.FromSeconds(6) });
        Assert.Null(await Store.TryAcquireLockAsync(LockName, new LockOptions { Wait = TimeSpan.FromSeconds(9) }));
        Assert.False(held.HandleLostToken.IsCancellationRequested);
        (await held.Store.PutAsync($"{LockName}/a", "1")).ThrowIfNotApplied();
    }

    [ContractFact]
    public async Task Leader_WorksAlone()
    {
        var leaders = 0;
        var terms = 0;
        await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Store.RunAsLeaderAsync(LockName, async (held, cancellationToken) =>
        {
            Assert.Equal(1, Interlocked.Increment(ref leaders));
            (await held.Store.PutAsync($"{LockName}/leader", $"{++terms}", cancellationToken: cancellationToken)).ThrowIfNotApplied();
            Interlocked.Decrement(ref leaders);
        })));
        Assert.Equal("3", await Store.GetTextAsync($"{LockName}/leader"));
    }
}
