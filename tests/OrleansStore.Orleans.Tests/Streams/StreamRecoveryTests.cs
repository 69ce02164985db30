using Microsoft.Extensions.DependencyInjection;
using Orleans.Providers;
using Orleans.Providers.Streams.Common;
using Orleans.Streams;
using OrleansStore.Client;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Tests.Streams;

/// <summary>Streams lose no event to a restart, an outage or a token.</summary>
[Collection(StreamFixture.Collection), Trait("Category", "Slow")]
public sealed class StreamRecoveryTests(StreamFixture store)
{
    private readonly StreamCluster _cluster = store.Cluster;

    [Theory]
    [InlineData("events")]
    [InlineData(StreamCluster.Batched)]
    public async Task Grain_GetsEachEventOnce_WithATokenOfAnotherProvider_AndThenWithOneThatLeftTheCache(string provider)
    {
        var stream = _cluster.Stream<long>(provider, "resuming");
        _cluster.SavedTokens[stream.StreamId] = new EventSequenceTokenV2(DateTime.UtcNow.Ticks);
        await stream.OnNextAsync(0);
        await Until.TrueAsync("the checkpoint has passed the event", async () => (await store.ListAsync(provider, "checkpoints/main"))
            .Any(item => long.Parse(item.GetText()) >= _cluster.SavedTokens[stream.StreamId]!.SequenceNumber));
        var agents = _cluster.Host.Silos[0].ServiceProvider.GetRequiredKeyedService<IControllable>(provider);

        await agents.ExecuteCommand((int)PersistentStreamProviderCommand.StopAgents, null);
        await stream.OnNextBatchAsync([1, 2]);
        await agents.ExecuteCommand((int)PersistentStreamProviderCommand.StartAgents, null);

        await Until.TrueAsync("three events have arrived", () => _cluster.DeliveredTo(stream).Count >= 3);
        Assert.Equal([0, 1, 2], _cluster.DeliveredTo(stream));
    }

    [Fact]
    public async Task ExplicitSubscriber_DoesNotGetItsLastEventAgain_WhenItResumesWithItsToken()
    {
        var (stream, first, second) = (_cluster.Stream<string>("events"), new Inbox<string>(), new Inbox<string>());
        var handle = await stream.SubscribeAsync(first);
        await stream.OnNextAsync("before");
        await first.ExpectAsync("before");

        await handle.ResumeAsync(second, first.Events[0].Token);
        await stream.OnNextAsync("after");

        await second.ExpectAsync("after");
    }

    [Fact]
    public async Task Event_IsDeliveredAgain_WhenOrleansGivesUpDuringAnOutage()
    {
        var (stream, repaired) = (_cluster.Stream<string>(StreamCluster.Skipping), false);
        var inbox = new Inbox<string> { OnEvent = _ => repaired ? Task.CompletedTask : throw ProviderFailure.Create(ErrorCode.Unavailable, "No majority.") };
        await stream.SubscribeAsync(inbox);
        await stream.OnNextBatchAsync(["first", "second"]);

        await Until.TrueAsync("Orleans has given up", () => !inbox.Errors.IsEmpty);
        repaired = true;

        await inbox.ExpectAsync("first", "second");
    }

    [Fact]
    public async Task LastSilo_StoresTheSendsOfItsGrains_WhileItStops()
    {
        await using (var cluster = await store.StartClusterAsync("farewell", datacenter: 0, "farewell"))
        {
            await cluster.Stream<long>("farewell", "resuming", "farewell").OnNextAsync(100);
            await Until.TrueAsync("the grain is active", () => !cluster.Deliveries.IsEmpty);
            await cluster.Host.StopAllSilosAsync();
        }

        await using var restarted = await store.StartClusterAsync("farewell", datacenter: 0, "farewell");

        await Until.TrueAsync("all events have arrived", () => restarted.Deliveries.Distinct().Count(each => each.Number < 10) == 10);
    }

    [Fact]
    public async Task GrainThatCannotActivate_StopsNoOtherStream()
    {
        await using var cluster = await store.StartClusterAsync("patient", datacenter: 0, StreamCluster.Patient);
        await cluster.Stream<long>(StreamCluster.Patient, "resuming", "broken").OnNextAsync(0);

        for (var key = 1; key <= 10; key++)
        {
            await cluster.Stream<long>(StreamCluster.Patient, "numbers", $"{key}").OnNextAsync(key);
            await Until.TrueAsync("the event has arrived", () => cluster.Deliveries.Any(each => each.Number == key));
        }
    }

    [Fact]
    public async Task Silo_RefusesToStart_WithAnotherQueueCount()
    {
        await store.Administrator.PutAsync("orleans/streams/shared/miscounted/queues", "3").ThrowIfNotApplied();

        var error = await Assert.ThrowsAnyAsync<Exception>(() => store.StartClusterAsync("miscounted", datacenter: 0, "miscounted"));

        Assert.Contains("has 2 queues in the silo, but 3 in the store", error.ToString());
    }
}
