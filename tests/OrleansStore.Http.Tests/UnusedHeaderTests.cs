using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

[Trait("Category", "Integration")]
public sealed class UnusedHeaderTests : IAsyncLifetime
{
    private const string PutTransaction = """{"then":[{"put":{"key":"a","value":"bmV3"}}]}""";

    private TestHost _host = null!;

    public async Task InitializeAsync() => _host = await TestHost.StartAsync();

    public async Task DisposeAsync() => await _host.DisposeAsync();

    [Theory]
    [InlineData("POST", "/v1/txn", PutTransaction, "If-Match", "\"7\"")]
    [InlineData("POST", "/v1/txn", PutTransaction, "If-None-Match", "*")]
    [InlineData("DELETE", "/v1/keyspaces/orders", null, "If-Match", "\"7\"")]
    [InlineData("DELETE", "/v1/locks/a?force=true", null, "If-Match", "\"7\"")]
    [InlineData("POST", "/v1/datacenters/dc2/remove", null, "If-Match", "\"7\"")]
    [InlineData("PUT", "/v1/kv/a", "new", "If-Unmodified-Since", "Sat, 01 Jan 2000 00:00:00 GMT")]
    [InlineData("PUT", "/v1/kv/a", "new", "OrleansStore-Expires", "2100-01-01T00:00:00Z")]
    [InlineData("PUT", "/v1/kv/a", "new", "OrleansStore-Lease", "5f1c0d2e9b7a4c3d8e6f1a2b3c4d5e6f")]
    [InlineData("GET", "/v1/kv/a?consistency=eventual", null, "OrleansStore-Position", "AQDw7Qe9")]
    public async Task Request_IsRefused_IfItsHeaderWouldBeIgnored(string method, string path, string? body, string header, string value)
    {
        await _host.PutAsync("a", "old");

        var reply = await _host.SendAsync(method, path, body, (header, value));

        reply.AssertProblem(400, "bad-request");
        Assert.Contains(header, reply.Text);
        Assert.Equal("old", (await _host.GetAsync("/v1/kv/a")).Text);
    }

    [Fact]
    public async Task Request_IsServed_IfSomethingStrongerReplacesItsHeader()
    {
        await _host.PutAsync("a", "old");

        Assert.Equal(200, (await _host.GetAsync("/v1/kv/a", ("OrleansStore-Position", "AQDw7Qe9"))).Status);
        Assert.Equal(200, (await _host.PutAsync("a", "new", ("If-Match", "\"1\""), ("If-Unmodified-Since", "Sat, 01 Jan 2000 00:00:00 GMT"))).Status);
    }
}
