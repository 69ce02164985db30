using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Http;

/// <summary>An administrative request has no id, so the client must not let it act twice.</summary>
[Trait("Category", "Integration")]
public sealed class AdministrativeCallTests
{
    private static readonly Dictionary<string, Func<HttpStore, Task>> Calls = new()
    {
        ["backup"] = static store => store.Backups.CreateAsync().AsTask(),
        ["prune"] = static store => store.Backups.PruneAsync().AsTask(),
        ["schedule"] = static store => store.Backups.RemoveScheduleAsync("main").AsTask(),
        ["keyspace"] = static store => store.DeleteKeyspaceAsync("orders").AsTask(),
    };

    [Theory, InlineData("backup"), InlineData("prune"), InlineData("schedule"), InlineData("keyspace")]
    public async Task SlowAnswer_IsAwaited(string call)
    {
        var time = new SteppedTime();
        await using var server = new ScriptedServer(_ =>
        {
            time.Advance(TimeSpan.FromSeconds(50));
            return ScriptedReply.Problem(409, "unsafe");
        });
        using var store = Scripted.Connect([server.Address], Configure, time);

        Assert.Equal(ErrorCode.Unsafe, (await Assert.ThrowsAsync<StoreException>(() => Calls[call](store))).Code);
        Assert.Single(server.Requests);
    }

    [Theory, InlineData("backup"), InlineData("prune")]
    public async Task Operation_IsNotStartedAgain_WhenItsAnswerIsLost(string call)
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Reset());
        using var store = Scripted.Connect(server);

        Assert.Equal(ErrorCode.OutcomeUnknown, (await Assert.ThrowsAsync<StoreException>(() => Calls[call](store))).Code);
        Assert.Single(server.Requests);
    }

    [Fact]
    public async Task Deletion_Succeeds_WhenOnlyItsLostAttemptFoundTheKeyspace()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Problem(504, "outcome-unknown"), ScriptedReply.Problem(404, "keyspace-not-found"));
        using var store = Scripted.Connect(server);

        Assert.True(await store.DeleteKeyspaceAsync("orders"));
        Assert.False(await store.DeleteKeyspaceAsync("orders"));
    }

    [Fact]
    public async Task FrozenEndpoint_DoesNotGetTheRequest()
    {
        var time = new SteppedTime();
        await using var frozen = Scripted.Silent(time, TimeSpan.FromSeconds(2));
        await using var healthy = ScriptedServer.Answering(ScriptedReply.Of(204));
        using var store = Scripted.Connect([frozen.Address, healthy.Address], Configure, time);

        Assert.True(await store.DeleteKeyspaceAsync("orders"));
        Assert.Equal("/health/live", Assert.Single(frozen.Requests).Target);
    }

    private static void Configure(StoreClientOptions options) => (options.Timeout, options.AttemptTimeout) = (TimeSpan.FromMinutes(1), TimeSpan.FromSeconds(2));
}
