using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.GrainDirectory;
using OrleansStore.Client;
using OrleansStore.Orleans.Clustering;
using OrleansStore.Orleans.Directories;
using OrleansStore.Orleans.Tests.Support;
using static OrleansStore.Orleans.Tests.Support.Entries;

namespace OrleansStore.Orleans.Tests;

[Collection(StoreSilo.Collection), Trait("Category", "Integration")]
public sealed class ActivationDirectoryTests(StoreSilo silo)
{
    private readonly string _cluster = StoreSilo.NewName();
    private readonly GrainId _grain = NewGrain();

    private ActivationDirectory Directory => On(silo.Http);

    [Fact]
    public async Task Register_ReplacesOnlyThePreviousActivation()
    {
        var (first, second, third) = (Activation(_grain, 1), Activation(_grain, 1), Activation(_grain, 2));
        Assert.Null(await Directory.Lookup(_grain));

        Assert.Equal(first, await Directory.Register(first, third));
        Assert.Equal(first, await Directory.Register(second));
        Assert.Equal(second, await Directory.Register(second, first));
        Assert.Equal(second, await Directory.Register(third, first));

        Assert.Equal(second.ToFullString(), (await Directory.Lookup(_grain))!.ToFullString());
    }

    [Fact]
    public async Task ConcurrentRegistrations_AgreeOnOneActivation()
    {
        var dead = await Directory.Register(Activation(_grain, 1));

        var winners = await Task.WhenAll(Enumerable.Range(2, 10).Select(i => Directory.Register(Activation(_grain, i), dead)));

        Assert.NotEqual(dead, Assert.Single(winners.Distinct()));
        Assert.Equal(winners[0], await Directory.Lookup(_grain));
    }

    [Fact]
    public async Task Unregister_RemovesOnlyTheSameActivation()
    {
        var address = (await Directory.Register(Activation(_grain, 1)))!;

        await Directory.Unregister(Activation(_grain, 1));
        Assert.Equal(address, await Directory.Lookup(_grain));
        await Directory.Unregister(address);
        Assert.Null(await Directory.Lookup(_grain));
    }

    [Fact]
    public async Task Unregister_KeepsAnActivationThatWasRegisteredMeanwhile()
    {
        var (first, second) = (Activation(_grain, 1), Activation(_grain, 2));
        await Directory.Register(first);
        var racing = new FaultyStore(silo.Http)
        {
            OnCommit = async (_, _) =>
            {
                await Directory.Register(second, first);
                return null;
            },
        };

        await On(racing).Unregister(first);

        Assert.Equal(second, await Directory.Lookup(_grain));
    }

    [Fact]
    public async Task UnregisterSilos_RemovesOnlyTheirEntries()
    {
        var addresses = await Task.WhenAll(Enumerable.Range(0, 9).Select(i => Directory.Register(Activation(NewGrain(), i % 3))));

        await Directory.UnregisterSilos([Silo(0), Silo(2)]);

        Assert.Equal(
            addresses.Select((address, i) => i % 3 == 1 ? address : null), await Task.WhenAll(addresses.Select(address => Directory.Lookup(address!.GrainId))));
    }

    [Fact]
    public async Task EntryOfAnUnknownSilo_CountsUntilItsTableIsDeleted()
    {
        var table = new MembershipTable(StoreSilo.Wrap(silo.Http), _cluster);
        var lagging = new SiloRoster(static _ => false, table.ReadAllAsync);
        var directory = new ActivationDirectory(StoreSilo.Wrap(silo.Http), _cluster, "main", lagging, NullLogger<ActivationDirectory>.Instance);
        var (old, next) = (Activation(_grain, 1), Activation(_grain, 2));
        Assert.True(await table.InsertRow(Member(1), (await table.ReadAll()).Version.Next()));
        await directory.Register(old);
        Assert.Equal((old, old), (await directory.Lookup(_grain), await directory.Register(next)));

        await table.DeleteMembershipTableEntries(_cluster);
        Assert.True(await table.InsertRow(Member(2), (await table.ReadAll()).Version.Next()));

        Assert.Null(await directory.Lookup(_grain));
        Assert.Equal((next, next), (await directory.Register(next), await directory.Lookup(_grain)));
    }

    [Fact]
    public async Task RunningSilo_ReplacesAnEntryOfAnEarlierTable()
    {
        var directory = silo.Services.GetRequiredKeyedService<IGrainDirectory>("named");
        var address = silo.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        var own = new GrainAddress { GrainId = _grain, SiloAddress = address, ActivationId = ActivationId.NewId() };
        await directory.Register(Activation(_grain, 1));

        Assert.Equal(own, await directory.Register(own));
        Assert.Equal(own, await directory.Register(Activation(_grain, 2)));
    }

    private ActivationDirectory On(IStore store) => new(StoreSilo.Wrap(store), _cluster, "main", AllSilosKnown, NullLogger<ActivationDirectory>.Instance);
}
