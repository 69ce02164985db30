using OrleansStore.Consul.Tests.Support;

namespace OrleansStore.Consul.Tests;

[Trait("Category", "Integration")]
public sealed class OverloadTests(ConsulFixture store) : IClassFixture<ConsulFixture>
{
    [Fact]
    public async Task Overload_HasTheStatusThatClientsRetry_AndSparesRenewalsAndReleases()
    {
        var session = (await store.Client.Session.Create()).Response;
        Assert.Equal((200, "true"), await store.SendAsync("PUT", $"kv/leader?acquire={session}"));
        await store.Administrator.CreateKeyspaceAsync("consul", new() { MustExist = true, Policy = new() { QuotaRequests = 1 } });

        await ExhaustQuotaAsync();
        Assert.Equal(200, (await store.SendAsync("PUT", $"session/renew/{session}")).Status);
        await ExhaustQuotaAsync();
        Assert.Equal((200, "true"), await store.SendAsync("PUT", $"kv/leader?release={session}"));

        Task ExhaustQuotaAsync() => Until.TrueAsync("a read is throttled", async () =>
            await store.SendAsync("GET", "kv/leader") is (500, var text) && text.StartsWith("rate limit exceeded", StringComparison.Ordinal));
    }
}
