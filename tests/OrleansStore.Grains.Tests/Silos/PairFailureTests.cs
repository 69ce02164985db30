using OrleansStore.Client;
using OrleansStore.Grains.Tests.Harness;
using OrleansStore.Service.Replicas;
using OrleansStore.Storage.Testing.Postgres;
using Xunit.Abstractions;

namespace OrleansStore.Grains.Tests.Silos;

/// <summary>Silos and databases that go and come back, under load.</summary>
[Trait("Category", "Slow")]
public sealed class PairFailureTests(ITestOutputHelper output)
{
    private const string LinksGivenUp = "no longer holds the links of its datacenter";

    [PostgresFact]
    public async Task Store_GoesOn_WhenASiloStopsOrBreaksOff_WhetherOrNotItHoldsTheLinks()
    {
        await using var pairs = await SiloPairs.StartAsync();
        var round = 0;
        foreach (var isHolder in (bool[])[true, false])
        {
            foreach (var isClean in (bool[])[true, false])
            {
                var holder = pairs.HolderOf(0);
                var victim = isHolder ? holder : 1 - holder;
                await using var load = PairLoad.Start([pairs.Store(0, 1 - victim), pairs.Store(1, 0), pairs.Store(2, 1)], $"stop-{round++}-");
                await load.MoreAsync(100);
                load.ForgetGaps();
                await (isClean ? pairs.StopSiloAsync(0, victim) : pairs.AbortSiloAsync(0, victim).AsTask());
                await load.MoreAsync(300);
                output.WriteLine(
                    $"silo {(isClean ? "stopped" : "broken off")}, {(isHolder ? "with" : "without")} the links: "
                    + $"longest gap {load.LongestGap.TotalMilliseconds:0} ms");

                await pairs.StartSiloAsync(0, victim);
                await pairs.ReadyAsync();
                await load.StopAsync();
                await load.VerifyAsync(SiloPairs.All().Select(each => pairs.Store(each.Datacenter, each.Silo)));
            }
        }
    }

    [PostgresFact]
    public Task Store_StaysAvailable_WhenADatabaseStops_AndTheDatacenterCatchesUp() => StopDatabaseAsync(TimeSpan.FromSeconds(4));

    [PostgresFact, Trait("Category", "Long")]
    public Task Store_StaysAvailable_WhenADatabaseStopsForHalfAMinute_AndTheDatacenterCatchesUp() => StopDatabaseAsync(TimeSpan.FromSeconds(30));

    private async Task StopDatabaseAsync(TimeSpan downtime)
    {
        await using var pairs = await SiloPairs.StartAsync();
        await using var load = PairLoad.Start([pairs.Store(1, 0), pairs.Store(2, 1)], "database-");
        await load.MoreAsync(100);
        load.ForgetGaps();

        await pairs.Server(0).StopAsync();
        await load.MoreAsync(500);
        await Task.Delay(downtime);
        await load.MoreAsync(100);
        output.WriteLine($"a database away: longest gap {load.LongestGap.TotalMilliseconds:0} ms");

        await pairs.Server(0).StartAgainAsync();
        await load.MoreAsync(100);
        await load.StopAsync();
        await load.VerifyAsync(SiloPairs.All().Select(each => pairs.Store(each.Datacenter, each.Silo)));
        await load.CaughtUpAsync(pairs.Store(0, 0));
        await load.CaughtUpAsync(pairs.Store(0, 1));
    }

    [PostgresFact, Trait("Category", "Long")]
    public async Task WipedDatabase_HasJoined_ThoughASiloBreaksOffMeanwhile_WhetherOrNotItHoldsTheLinks()
    {
        await using var pairs = await SiloPairs.StartAsync(new SiloOptions { HibernateAfter = TimeSpan.FromSeconds(1) });
        for (var i = 0; i < 32; i++)
        {
            (await pairs.Store(0, i % 2).PutTextAsync($"joining-{i}", $"{i}")).ThrowIfNotApplied();
        }

        var joined = 0;
        var victim = -1;
        foreach (var isHolder in (bool[])[true, false])
        {
            // No replica can catch up while the database refuses log entries, so the joining cannot end before the silo does.
            var serving = pairs.Log.Count("dc1 serves store");
            await pairs.WipeAsync(0, refusesEntries: true);
            await Until.TrueAsync(
                "both silos of dc1 serve the store that it joins", () => pairs.Log.Count("dc1 serves store") == serving + SiloPairs.Silos, seconds: 60);
            await Until.TrueAsync("a silo of dc1 holds the links", () => pairs.HolderOf(0) >= 0, seconds: 60);
            Assert.Equal(joined, pairs.Log.Count("dc1 has joined"));
            victim = isHolder ? pairs.HolderOf(0) : 1 - pairs.HolderOf(0);
            await pairs.AbortSiloAsync(0, victim);

            await pairs.TakeRecordsAsync(0);
            await Until.TrueAsync(
                $"dc1 has joined without the silo {(isHolder ? "with" : "beside")} the links", () => pairs.Log.Count("dc1 has joined") > joined, seconds: 90);
            Assert.Equal(++joined, pairs.Log.Count("dc1 has joined"));
            if (isHolder)
            {
                await pairs.StartSiloAsync(0, victim);
            }
        }

        // What it promises, also of the buckets that were in the silo that is gone: another datacenter may be lost now.
        await Task.WhenAll(Enumerable.Range(0, SiloPairs.Silos).Select(silo => pairs.AbortSiloAsync(1, silo).AsTask()));
        for (var i = 0; i < 32; i++)
        {
            Assert.Equal($"{i}", await pairs.Store(0, 1 - victim).GetTextAsync($"joining-{i}"));
        }
    }

    [PostgresFact, Trait("Category", "Long")]
    public async Task WipedDatabase_HasJoined_WhenAllItsReplicasVote_AndAHolderWithAFullDiskKeepsTheLinks()
    {
        // That a replica votes is durable at the latest when its bucket goes to sleep.
        await using var pairs = await SiloPairs.StartAsync(new SiloOptions { HibernateAfter = TimeSpan.FromSeconds(1) });
        for (var i = 0; i < 32; i++)
        {
            (await pairs.Store(1, i % 2).PutTextAsync($"wiped-{i}", $"{i}")).ThrowIfNotApplied();
        }

        await pairs.RefuseRecordsAsync(0, "disk_full");
        await WipeUnheardAsync(pairs, "has no disk space to record the state");

        // Nothing is written to the store meanwhile: no mark is made that would have it tried again.
        await pairs.TakeRecordsAsync(0);
        await JoinedAsync(pairs);
        Assert.Equal(0, pairs.Log.Count(LinksGivenUp));

        // Once it has joined, another datacenter may be lost.
        await Task.WhenAll(Enumerable.Range(0, SiloPairs.Silos).Select(silo => pairs.AbortSiloAsync(2, silo).AsTask()));
        for (var i = 0; i < 32; i++)
        {
            Assert.Equal($"{i}", await pairs.Store(1, i % 2).GetTextAsync($"wiped-{i}"));
        }
    }

    [PostgresFact]
    public async Task WipedDatabase_TakesTheBucketCountOfItsStore_InBothSilos()
    {
        await using var pairs = await SiloPairs.StartAsync();
        var keys = Enumerable.Range(0, 32).Select(static number => $"key-{number}").ToList();
        await Task.WhenAll(keys.Select(async key => await pairs.Store(0, 0).PutTextAsync(key, key)));

        pairs.BucketSetting = null;
        await pairs.WipeAsync(1);
        await JoinedAsync(pairs);

        for (var silo = 0; silo < SiloPairs.Silos; silo++)
        {
            Assert.Equal(SiloPairs.Buckets, pairs.Engine(1, silo).Datacenter.BucketCount);
            Assert.Equal(keys, await Task.WhenAll(keys.Select(async key => await pairs.Store(1, silo).GetTextAsync(key))));
        }
    }

    [PostgresFact, Trait("Category", "Long")]
    public async Task Holder_GivesTheLinksUp_WhenItCannotWriteWhatItLearns_AndLearnsItOnceItCan()
    {
        await using var pairs = await SiloPairs.StartAsync(new SiloOptions { HibernateAfter = TimeSpan.FromSeconds(1) });
        await pairs.RefuseRecordsAsync(0, "io_error");
        await WipeUnheardAsync(pairs, LinksGivenUp);

        await pairs.TakeRecordsAsync(0);
        await JoinedAsync(pairs);
    }

    [PostgresFact, Trait("Category", "Long")]
    public async Task Datacenter_JoinsAnew_ThoughOnlyTheSiloWithoutTheLinksNoticesWhatTheDatabaseForgot()
    {
        await using var pairs = await SiloPairs.StartAsync(new SiloOptions { HibernateAfter = TimeSpan.FromSeconds(1) });
        for (var i = 0; i < 32; i++)
        {
            (await pairs.Store(0, i % 2).PutTextAsync($"forgotten-{i}", $"{i}")).ThrowIfNotApplied();
        }

        await pairs.ForgetFlushesAsync(0);

        // Further flushes must not hide the loss.
        for (var i = 0; i < 32; i++)
        {
            (await pairs.Store(1, 0).PutTextAsync($"later-{i}", $"{i}")).ThrowIfNotApplied();
        }

        await Until.TrueAsync("the silo with the links says so", () => pairs.Log.Count("dc1 was restored from an older copy") > 0, seconds: 60);
        await Until.TrueAsync(
            "dc1 has joined anew",
            async () =>
            {
                await pairs.RestartOutdatedAsync(0);
                return pairs.Log.Count("dc1 has joined") == 1;
            },
            seconds: 120);
        await pairs.ReadyAsync();
        for (var i = 0; i < 32; i++)
        {
            Assert.Equal($"{i}", await pairs.Store(0, i % 2).GetTextAsync($"forgotten-{i}"));
        }
    }

    /// <summary>Has dc2 come anew, which dc1 has to write down and cannot.</summary>
    private static async Task WipeUnheardAsync(SiloPairs pairs, string complaint)
    {
        var before = await pairs.ReadRecordAsync(0);
        await pairs.WipeAsync(1);
        await Until.TrueAsync($"dc1 says that it {complaint}", () => pairs.Log.Count(complaint) > 0, seconds: 60);
        Assert.Equal(before, await pairs.ReadRecordAsync(0));
    }

    private static async Task JoinedAsync(SiloPairs pairs)
    {
        await Until.TrueAsync("the new member has joined", () => pairs.Log.Count("dc2 has joined") == 1, seconds: 90);
        await pairs.ReadyAsync();
        (await pairs.Store(0, 0).PutTextAsync("after", "1")).ThrowIfNotApplied();
        Assert.Equal("1", await pairs.Store(1, 0).GetTextAsync("after"));
    }

    [PostgresFact]
    public async Task Buckets_SleepAndWake_InWhicheverSilo()
    {
        await using var pairs = await SiloPairs.StartAsync(new SiloOptions { HibernateAfter = TimeSpan.FromMilliseconds(300), UnloadAfter = TimeSpan.Zero });
        for (var i = 0; i < 16; i++)
        {
            (await pairs.Store(0, i % 2).PutTextAsync($"sleep-{i}", $"{i}")).ThrowIfNotApplied();
        }

        await Until.TrueAsync(
            "all buckets sleep and their grains are gone",
            () => SiloPairs.All().All(each => pairs.Activations(each.Datacenter, each.Silo).Count == 0),
            seconds: 60);
        foreach (var (datacenter, silo) in SiloPairs.All())
        {
            var status = await pairs.Engine(datacenter, silo).Store.GetStatusAsync();
            Assert.All(status.Buckets, static bucket => Assert.Equal("hibernated", bucket.State));
        }

        Assert.All(SiloPairs.All(), each => Assert.Equal(0, pairs.Activations(each.Datacenter, each.Silo).Count));

        for (var i = 0; i < 16; i++)
        {
            Assert.Equal($"{i}", await pairs.Store(1 + (i % 2), i % 2).GetTextAsync($"sleep-{i}"));
        }
    }

    [PostgresFact, Trait("Category", "Long")]
    public async Task WhatIsDue_IsWoken_ThoughTheSiloThatItSleptInIsGone()
    {
        await using var pairs = await SiloPairs.StartAsync(new SiloOptions { HibernateAfter = TimeSpan.FromMilliseconds(300) });
        for (var i = 0; i < 16; i++)
        {
            var put = Operation.Put(StoreKey.FromText($"due-{i}"), "1"u8.ToArray(), "text/plain", Expiry.After(TimeSpan.FromSeconds(30)));
            (await pairs.Store(0, 0).CommitAsync(Transaction.Of(put))).ThrowIfNotApplied();
        }

        // One silo of each datacenter goes for good: what slept there is woken by the other one, without anybody asking for it.
        for (var datacenter = 0; datacenter < SiloPairs.Datacenters; datacenter++)
        {
            await pairs.AbortSiloAsync(datacenter, 1);
        }

        await Until.TrueAsync(
            "all buckets sleep", () => Enumerable.Range(0, SiloPairs.Datacenters).All(datacenter => !IsAnyAwake(pairs, datacenter)), seconds: 60);
        await Until.TrueAsync("a bucket has woken", () => IsAnyAwake(pairs, 0), seconds: 60);
    }

    private static bool IsAnyAwake(SiloPairs pairs, int datacenter) =>
        Enumerable.Range(0, SiloPairs.Buckets).Any(bucket => pairs.Engine(datacenter, 0).Datacenter.Buckets.IsAwake(new BucketId((uint)bucket)));
}
