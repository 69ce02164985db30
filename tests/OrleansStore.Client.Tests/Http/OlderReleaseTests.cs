using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Http;

[Trait("Category", "Unit")]
public sealed class OlderReleaseTests
{
    [Fact]
    public async Task FeaturesThatTheServerLacks_FailAsNotUpgraded()
    {
        await using var server = ScriptedServer.Answering(
            ScriptedReply.Of(400, """{"code":"bad-request","detail":"The query has an unknown parameter. This request takes prefix."}"""),
            ScriptedReply.Of(404, """{"code":"not-found","detail":"The API has no such path. /openapi/v1.json lists all paths."}"""));
        using var store = Scripted.Connect(server);

        var scan = await Assert.ThrowsAsync<StoreException>(async () => await store.ScanAsync(new ScanOptions { Descending = true }).ToListAsync());
        var versions = await Assert.ThrowsAsync<StoreException>(async () => await store.Files.Versions.GetSettingsAsync("site"));

        Assert.Equal((ErrorCode.NotUpgraded, ErrorCode.NotUpgraded), (scan.Code, versions.Code));
    }
}
