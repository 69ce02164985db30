using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Providers;
using Orleans.Providers.Streams.Common;
using Orleans.Streams;
using OrleansStore.Client;

namespace OrleansStore.Orleans.Tests.Streams;

/// <summary>Streams as an application uses them.</summary>
[Collection(StreamFixture.Collection), Trait("Category", "Slow")]
public sealed class StreamTests(StreamFixture store)
{
    // Several times the cache.
    private static readonly string[] Many = [.. Enumerable.Range(0, 100).Select(number => $"{number}".PadRight(3000))];

    private readonly StreamCluster _cluster = store.Cluster;

    [Theory]
    [InlineData("events")]
    [InlineData(StreamCluster.Batched)]
    public async Task EachSubscriber_GetsTheEventsInOrder_WhenSendsAreNotAwaited(string provider)
    {
        var (stream, numbers) = (_cluster.Stream<long>(provider, "numbers"), Numbers(0, 200));
        var inbox = await SubscribeAsync(stream);

        await Task.WhenAll(numbers.Select(number => stream.OnNextAsync(number)));

        await inbox.ExpectAsync(numbers);
        await Until.TrueAsync("the grain has the last event", () => _cluster.DeliveredTo(stream).Contains(199));
        Assert.Equal(numbers, _cluster.DeliveredTo(stream));
        await CheckpointReachesAsync(provider, "main", inbox.Events[^1].Token);
    }

    [Fact]
    public async Task Event_KeepsItsTypeAndRequestContext_InAStreamWithoutANamespace()
    {
        var (stream, tenants) = (_cluster.Stream<object?>("events", space: null!, key: "ü/{a}"), new List<object?>());
        var inbox = new Inbox<object?> { OnEvent = async _ => tenants.Add(RequestContext.Get("tenant")) };
        await stream.SubscribeAsync(inbox);

        RequestContext.Set("tenant", "ada");
        await stream.OnNextBatchAsync([null, 1.5m]);
        RequestContext.Clear();
        await stream.OnNextBatchAsync([]);
        await stream.OnNextAsync("text");

        await inbox.ExpectAsync(null, 1.5m, "text");
        Assert.Equal(["ada", "ada", null], tenants);
    }

    [Theory]
    [InlineData("events")]
    [InlineData(StreamCluster.Batched)]
    public async Task Subscriber_RewindsIntoABatch_WhenTheStreamIsIdleAndEvicted(string provider)
    {
        var (stream, first) = (_cluster.Stream<string>(provider), new Inbox<string>());
        var handle = await stream.SubscribeAsync(first);
        await stream.OnNextBatchAsync(Many);
        await first.ExpectAsync(Many);
        await handle.UnsubscribeAsync();

        var second = await SubscribeAsync(stream, first.Events[7].Token);

        await second.ExpectAsync(Many[7..]);
        await stream.OnNextAsync("live");
        await second.ExpectAsync([.. Many[7..], "live"]);
        Assert.Equal(Many.Length, first.Events.Count);
        Assert.Empty(second.Errors);
    }

    [Fact]
    public async Task Resume_Rewinds_AtTheNextSend()
    {
        var (stream, first, second) = (_cluster.Stream<string>("events"), new Inbox<string>(), new Inbox<string>());
        var handle = await stream.SubscribeAsync(first);
        await stream.OnNextBatchAsync(Many);
        await first.ExpectAsync(Many);

        await handle.ResumeAsync(second, first.Events[3].Token);
        await stream.OnNextBatchAsync([]);

        await second.ExpectAsync(Many[3..]);
    }

    [Fact]
    public async Task ExpiredEvents_AreDeleted_AndTheirTokensGetACacheMiss()
    {
        var (stream, first) = (_cluster.Stream<string>("brief"), new Inbox<string>());
        var handle = await stream.SubscribeAsync(first);
        await Task.WhenAll(Many.Select(item => stream.OnNextAsync(item)));
        await first.ExpectAsync(Many);
        await handle.UnsubscribeAsync();
        await Until.TrueAsync("all events have expired", async () => (await store.ListAsync("brief", "events")).All(batch => batch.ValueBytes == 0));

        var late = await SubscribeAsync(stream, first.Events[0].Token);
        await stream.OnNextAsync("live");

        await late.ExpectAsync("live");
        Assert.IsType<QueueCacheMissException>(Assert.Single(late.Errors));
    }

    [Fact]
    public async Task FailingSubscriber_StopsNoOther_AndMissesNothing()
    {
        var (stream, repaired) = (_cluster.Stream<string>("events"), new TaskCompletionSource());
        var failing = new Inbox<string> { OnEvent = _ => repaired.Task.IsCompleted ? Task.CompletedTask : throw new InvalidOperationException() };
        await stream.SubscribeAsync(failing);
        var healthy = await SubscribeAsync(stream);

        await stream.OnNextBatchAsync(Many);

        await healthy.ExpectAsync(Many);
        repaired.SetResult();
        await failing.ExpectAsync(Many);
    }

    [Fact]
    public async Task InvalidSend_Fails_AndTheStreamContinues()
    {
        var (stream, largest) = (_cluster.Stream<string>("events"), new string('x', (1 << 20) - 100));
        var inbox = await SubscribeAsync(stream);

        var tooLarge = await Assert.ThrowsAsync<OrleansException>(() => stream.OnNextBatchAsync([Many[0], largest]));
        var forbidden = await Assert.ThrowsAsync<OrleansException>(() => _cluster.Stream<string>("forbidden").OnNextAsync("a"));
        await Assert.ThrowsAsync<ArgumentException>(() => stream.OnNextAsync("a", new EventSequenceTokenV2(1)));
        await stream.OnNextAsync(largest);

        Assert.Equal((ErrorCode.ValueTooLarge, ErrorCode.Forbidden), (tooLarge.GetStoreErrorCode(), forbidden.GetStoreErrorCode()));
        Assert.Contains("the limit is 1048576", tooLarge.Message);
        await inbox.ExpectAsync(largest);
    }

    [Fact]
    public async Task FullKeyspace_FailsTheSend_UntilDeliveredEventsExpire()
    {
        await store.Administrator.CreateKeyspaceAsync("quota", new KeyspaceOptions { MustExist = true, Policy = new() { QuotaBytes = 200_000 } });
        var (stream, full, sent) = (_cluster.Stream<string>("quota"), new TaskCompletionSource(), new List<string> { "first" });
        var inbox = new Inbox<string> { OnEvent = item => item == "first" ? Task.CompletedTask : full.Task };
        await stream.SubscribeAsync(inbox);

        // Orleans writes to the keyspace before the first delivery of a stream.
        await stream.OnNextAsync("first");
        await inbox.ExpectAsync(sent);

        await Until.TrueAsync("a send is refused", async () => !await TrySendAsync());
        full.SetResult();
        await Until.TrueAsync("a send is accepted", TrySendAsync);

        await inbox.ExpectAsync(sent);

        async Task<bool> TrySendAsync()
        {
            var item = $"{Guid.NewGuid()}".PadRight(30_000);
            if (await Record.ExceptionAsync(() => stream.OnNextAsync(item)) is { } error)
            {
                Assert.Equal(ErrorCode.QuotaExceeded, error.GetStoreErrorCode());
                return false;
            }

            sent.Add(item);
            return true;
        }
    }

    [Fact]
    public async Task Stream_Continues_WhileItsBucketSplits()
    {
        var streams = Enumerable.Range(0, 6).Select(key => _cluster.Stream<long>("split", key: $"{key}")).ToList();
        var (inboxes, sent) = (await Task.WhenAll(streams.Select(stream => SubscribeAsync(stream))), 0);
        using var http = new HttpClient { BaseAddress = store.Addresses[0], DefaultRequestHeaders = { Authorization = new("Bearer", store.RootToken) } };
        await SendAsync();

        (await http.PostAsync("/v1/keyspaces/split/split?buckets=4", null)).EnsureSuccessStatusCode();
        await Until.TrueAsync("the split has ended", async () =>
        {
            await SendAsync();
            return (await http.GetFromJsonAsync<JsonElement>("/v1/keyspaces/split/split")).GetProperty("buckets").GetInt32() == 4;
        });
        await SendAsync();

        await Task.WhenAll(inboxes.Select(inbox => inbox.ExpectAsync(Numbers(0, sent))));

        async Task SendAsync()
        {
            await Task.WhenAll(streams.Select(stream => stream.OnNextAsync(sent)));
            sent++;
        }
    }

    [Fact]
    public async Task TwoClusters_SeeOneOrder_AndEachResumesAtItsOwnCheckpoint()
    {
        var here = _cluster.Stream<long>("pair", "numbers", "both");
        var inbox = await SubscribeAsync(here);
        await using (var other = await store.StartClusterAsync("other", datacenter: 1, "pair"))
        {
            await Task.WhenAll(SendAsync(here, Numbers(0, 30)), SendAsync(other.Stream<long>("pair", "numbers", "both"), Numbers(100, 30)));

            await Until.TrueAsync("the other cluster has all events", () => other.Deliveries.Count == 60);
            await inbox.ExpectAsync(other.DeliveredTo(here));
            Assert.Equal([.. Numbers(0, 30), .. Numbers(100, 30)], other.DeliveredTo(here).OrderBy(number => number / 100));
            await CheckpointReachesAsync("pair", "other", inbox.Events[^1].Token);
        }

        await here.OnNextAsync(200);
        await Until.TrueAsync("this cluster has the event", () => inbox.Events.Count == 61);
        await CheckpointReachesAsync("pair", "main", inbox.Events[^1].Token);
        await using var restarted = await store.StartClusterAsync("other", datacenter: 2, "pair");

        await Until.TrueAsync("the restarted cluster has an event", () => !restarted.Deliveries.IsEmpty);
        Assert.Equal([200], restarted.DeliveredTo(here));
    }

    [Fact]
    public async Task UndeliveredEvents_Arrive_WhenTheirQueueMovesToAnotherSilo()
    {
        await using var cluster = await store.StartClusterAsync("moving", datacenter: 0, "moving");
        var (stream, old) = (cluster.Stream<long>("moving", "numbers"), cluster.Host.Silos[0]);
        cluster.RefusedNumber = 5;
        await stream.OnNextBatchAsync(Numbers(0, 10));
        await Until.TrueAsync("the first events have arrived", () => cluster.Deliveries.Count >= 5);

        await cluster.Host.StartAdditionalSiloAsync();
        await cluster.Host.StopSiloAsync(old);
        cluster.RefusedNumber = -1;

        await Until.TrueAsync("the last event has arrived", () => cluster.DeliveredTo(stream).Contains(9));
        Assert.Equal(Numbers(0, 10), cluster.DeliveredTo(stream).Distinct());
    }

    [Fact]
    public async Task Subscriber_ContinuesWithoutAnError_WhenItsLastEventHasExpiredAndTheAgentIsNew()
    {
        var stream = _cluster.Stream<string>("brief");
        var inbox = await SubscribeAsync(stream);
        await stream.OnNextAsync("before");
        await Until.TrueAsync("all events have expired", async () => (await store.ListAsync("brief", "events")).All(batch => batch.ValueBytes == 0));
        var agents = _cluster.Host.Silos[0].ServiceProvider.GetRequiredKeyedService<IControllable>("brief");

        await agents.ExecuteCommand((int)PersistentStreamProviderCommand.StopAgents, null);
        await stream.OnNextBatchAsync(["first", "second"]);
        await agents.ExecuteCommand((int)PersistentStreamProviderCommand.StartAgents, null);

        await inbox.ExpectAsync("before", "first", "second");
        Assert.Empty(inbox.Errors);
    }

    [Fact]
    public async Task UnreadableEvent_IsReported_AndKeptAsADeadLetter()
    {
        var stream = _cluster.Stream<string>(StreamCluster.Skipping);
        var inbox = await SubscribeAsync(stream);
        var producer = _cluster.Host.Silos[0].ServiceProvider.GetRequiredKeyedService<IStreamProvider>(StreamCluster.Skipping);

        await producer.GetStream<object>(stream.StreamId).OnNextBatchAsync([1, "text"]);

        await inbox.ExpectAsync("text");
        Assert.IsType<StreamEventDeliveryFailureException>(Assert.Single(inbox.Errors));
        var letters = _cluster.Host.Silos[0].ServiceProvider.GetRequiredKeyedService<StreamDeadLetters>(StreamCluster.Skipping);
        await Until.TrueAsync("the dead letter is stored", async () => await letters.ListAsync().AnyAsync());
        var letter = await letters.ListAsync().SingleAsync();
        var handle = Assert.Single(await stream.GetAllSubscriptionHandles());
        Assert.Equal((stream.StreamId, handle.HandleId, 1), (letter.StreamId, letter.SubscriptionId, letter.GetEvent<int>()));
        await letters.DeleteAsync(letter);
        Assert.Empty(await letters.ListAsync().ToListAsync());
    }

    private static long[] Numbers(int first, int count) => [.. Enumerable.Range(first, count).Select(number => (long)number)];

    private static async Task<Inbox<T>> SubscribeAsync<T>(IAsyncStream<T> stream, StreamSequenceToken? token = null)
    {
        var inbox = new Inbox<T>();
        await stream.SubscribeAsync(inbox, token);
        return inbox;
    }

    private static async Task SendAsync(IAsyncStream<long> stream, long[] numbers)
    {
        foreach (var number in numbers)
        {
            await stream.OnNextAsync(number);
        }
    }

    private Task<TimeSpan> CheckpointReachesAsync(string provider, string service, StreamSequenceToken token) => Until.TrueAsync(
        "the checkpoint is stored",
        async () => (await store.ListAsync(provider, $"checkpoints/{service}")).Any(item => long.Parse(item.GetText()) >= token.SequenceNumber));
}
