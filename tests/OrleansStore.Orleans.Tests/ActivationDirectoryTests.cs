using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Client;
using OrleansStore.Client.Tests.Support;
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

    private ActivationDirectory On(IStore store) => new(StoreSilo.Wrap(store), _cluster, "main", NullLogger<ActivationDirectory>.Instance);
}
