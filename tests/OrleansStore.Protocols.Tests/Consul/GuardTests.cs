using OrleansStore.Consul.Tests.Support;

namespace OrleansStore.Consul.Tests;

[Trait("Category", "Integration")]
public sealed class GuardTests(ConsulFixture store) : IClassFixture<ConsulFixture>
{
    [Theory]
    [InlineData("DELETE", "kv/guarded?release=00000000-0000-0000-0000-000000000001", null, 400)]
    [InlineData("PUT", "txn?cas=1", null, 400)]
    [InlineData("PUT", "kv/guarded", "If-Match", 400)]
    [InlineData("PUT", "kv/guarded", "Origin", 403)]
    public async Task Write_ChangesNothing_IfItsConditionWouldBeIgnored_OrAPageHasSentIt(string method, string path, string? header, int status)
    {
        await store.SendAsync("PUT", "kv/guarded", "kept");
        using var request = new HttpRequestMessage(new(method), path) { Content = new StringContent("""[{"KV":{"Verb":"delete","Key":"guarded"}}]""") };
        request.Headers.TryAddWithoutValidation(header ?? "X-Other", "http://page.example");

        Assert.Equal(status, (int)(await store.Http.SendAsync(request)).StatusCode);
        Assert.Equal((200, "kept"), await store.SendAsync("GET", "kv/guarded?raw"));
    }

    [Fact]
    public async Task ForeignHostName_IsServed_OnlyWithAccessControl()
    {
        using var open = new ConsulFixture { Mode = AccessMode.Off };
        await open.InitializeAsync();
        try
        {
            Assert.Equal((403, 404), (await GetAsync(open), await GetAsync(store)));
        }
        finally
        {
            await open.DisposeAsync();
        }

        static async Task<int> GetAsync(ConsulFixture fixture)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, "kv/none") { Headers = { Host = "page.example" } };
            return (int)(await fixture.Http.SendAsync(request)).StatusCode;
        }
    }
}
