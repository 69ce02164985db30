using OrleansStore.Orleans.Clustering;
using OrleansStore.Orleans.Tests.Support;
using Xunit.Abstractions;

namespace OrleansStore.Orleans.Tests;

/// <summary>Orleans applications in processes of their own, with all providers and no database.</summary>
[Collection(StoreSilo.Collection), Trait("Category", "Slow")]
public sealed class ApplicationTests(StoreSilo store, ITestOutputHelper output)
{
    [Fact]
    public async Task Sample_KeepsItsStateBetweenRuns()
    {
        var program = SiloBinary.Of("client/samples/OrleansStore.Samples.Providers", "OrleansStore.Samples.Providers");
        foreach (var expected in (string[])["visits: 1", "visits: 2"])
        {
            await using var run = SiloRun.OfRelease(program, AppContext.BaseDirectory, $"{store.Address} {FreePorts.Take()}");

            Assert.True(await run.ExitAsync(seconds: 120) == 0, $"{run.Output}\n{run.Errors}");
            Assert.Equal(expected, run.Output);
        }

        Assert.Single(await store.ListKeysAsync("orleans/reminders/shop/"));
        Assert.Empty(await store.ListKeysAsync("orleans/directory/shop-1/"));
    }

    [Fact]
    public async Task SampleWithTwoClusters_ShipsAndReplaysItsOrders()
    {
        var program = SiloBinary.Of("client/samples/OrleansStore.Samples.TwoClusters", "OrleansStore.Samples.TwoClusters");

        await using var run = SiloRun.OfRelease(program, AppContext.BaseDirectory, $"{FreePorts.Take(2)}");

        Assert.True(await run.ExitAsync(seconds: 240) == 0, $"{run.Output}\n{run.Errors}");
        Assert.Equal("ordered tea, 96 left\nshipped tea\nordered cake, 90 left\nshipped cake\nreplayed tea and cake", run.Output);
    }

    [Fact]
    public async Task StateAndReminders_Survive_WhenASiloIsKilled()
    {
        await using var application = new Application(store.Address);
        await application.StartAsync();
        var process = (await application.AppendToAllAsync())[0];
        var victim = Enumerable.Range(0, Application.Size).Single(silo => application[silo].ProcessId == process);

        await application[victim].KillAsync();

        Assert.DoesNotContain(process, await application.AppendToAllAsync());
        await application.VerifyAsync();
        var table = await new MembershipTable(StoreSilo.Wrap(store.Http), application.Id).ReadAll();
        Assert.Equal([SiloStatus.Active, SiloStatus.Active, SiloStatus.Dead], table.Members.Select(row => row.Item1.Status).Order());
        Assert.NotEmpty(await store.ListKeysAsync($"orleans/directory/{application.Id}/"));
    }

    [Fact, Trait("Category", "Long")]
    public async Task NoAcknowledgedWriteIsLost_InThirtyKillsOfSilosAndDatacenters()
    {
        await using var datacenters = await OrleansProcesses.StartAsync(_ => "--buckets 4");
        await using var application = new Application([.. datacenters.Clients.Select(client => client.Address.ToString())]);
        await application.StartAsync();
        using var stop = new CancellationTokenSource();
        var load = WriteUntilStoppedAsync();
        try
        {
            for (var kill = 0; kill < 30; kill++)
            {
                var victim = kill / 2 % Application.Size;
                if (kill % 2 == 0)
                {
                    await application[victim].KillAsync();
                    await application.StartSiloAsync(victim);
                }
                else
                {
                    await datacenters[victim].KillAsync();
                    await application.AppendToAllAsync();
                    datacenters.Start(victim);
                    await datacenters.ReadyAsync();
                }

                await application.AppendToAllAsync();
            }
        }
        finally
        {
            await stop.CancelAsync();
            await load;
        }

        await application.VerifyAsync();
        output.WriteLine($"{application.AcknowledgedWrites} writes were acknowledged.");

        async Task WriteUntilStoppedAsync()
        {
            while (!stop.IsCancellationRequested)
            {
                await application.AppendToAllAsync();
                await Task.Delay(50);
            }
        }
    }
}
