using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Http;

/// <summary>A restore can replace a keyspace, so the client sends it at most once.</summary>
[Trait("Category", "Integration")]
public sealed class RestoreCallTests
{
    [Fact]
    public async Task Restore_GetsALongAttempt_AndIsUnknownInsteadOfRepeated_WhenItsResponseIsLost()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Problem(504, "outcome-unknown"));
        using var store = Scripted.Connect([server.Address], options => options.Timeout = TimeSpan.FromSeconds(60));

        var failure = await Assert.ThrowsAsync<StoreException>(async () => await store.Backups.RestoreAsync("20260101T000000Z-3f9a1c2e-17"));

        Assert.Equal(ErrorCode.OutcomeUnknown, failure.Code);
        Assert.Equal("29900", Assert.Single(server.Requests).Headers["OrleansStore-Timeout"]);
    }
}
