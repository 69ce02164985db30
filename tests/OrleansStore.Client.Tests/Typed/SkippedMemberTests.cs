using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Typed;

/// <summary>The client's log names a skipped member. Any serializer of the process can report a pending warning, so these tests run alone.</summary>
[Collection(AloneCollection.Name), Trait("Category", "Integration")]
public sealed class SkippedMemberTests
{
    private interface IEvent;

    [Fact]
    public async Task EachType_GetsOneWarning()
    {
        await using var server = new ScriptedServer(static _ => ScriptedReply.Put(1));
        var log = new LogRecorder<HttpStore>();
        using var store = new HttpStore(new StoreClientOptions { Endpoints = [server.Address], LearnsEndpoints = false }, logger: log);

        for (var i = 0; i < 2; i++)
        {
            await store.AsJson<Order>().PutAsync("a", new Order { Events = { new Paid(5) } }).ThrowIfNotApplied();
            await store.AsJson<Job>().PutAsync("a", new Job()).ThrowIfNotApplied();
        }

        string[] skipped = ["Order.Events", "Paid.Sum", "Job.Done"];
        Assert.All(skipped, member => Assert.Single(log.Messages, line => line.Contains(member, StringComparison.Ordinal)));
    }

    private sealed record Paid(int Sum) : IEvent;

    private sealed class Order
    {
        public List<IEvent> Events { get; } = [];
    }

    private sealed class Job
    {
        public Task<int> Done = new TaskCompletionSource<int>().Task;
    }
}
