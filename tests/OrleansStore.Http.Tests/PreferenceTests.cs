using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

[Trait("Category", "Integration")]
public sealed class PreferenceTests
{
    [Theory]
    [InlineData("return=minimal", true, false)]
    [InlineData("wait=3, Return = \"minimal\"; x=y ,ttl=never", true, true)]
    [InlineData("return=representation, return=minimal", false, false)]
    [InlineData(",=,;return=minimal,return,ttl=", false, false)]
    public async Task Writes_FindTheirPreferences_AmongOthers(string header, bool omitsRevision, bool isPermanent)
    {
        var store = new MemoryStore();
        await using var host = await TestHost.StartAsync(store);

        await CheckAsync("PUT", "/v1/kv/a", "1", 201);
        Assert.Equal(isPermanent, store.LastWrite!.Operations[0].Expiry.IsPermanent);
        await CheckAsync("PATCH", "/v1/kv/a?increment=1", null, 200);
        await CheckAsync("DELETE", "/v1/kv/a", null, 204);

        async Task CheckAsync(string method, string path, string? body, int status) =>
            Assert.Equal((status, omitsRevision), ((await host.SendAsync(method, path, body, ("Prefer", header))).Status, store.LastWrite!.OmitsRevision));
    }
}
