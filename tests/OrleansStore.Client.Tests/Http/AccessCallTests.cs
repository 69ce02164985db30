using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Http;

/// <summary>Changes of access control have no request ids, so a lost response needs care.</summary>
[Trait("Category", "Integration")]
public sealed class AccessCallTests
{
    private static readonly ScriptedReply Lost = ScriptedReply.Problem(504, "outcome-unknown");

    [Fact]
    public async Task Token_IsRequestedAgain_OnlyIfNoneCanHaveBeenIssued()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Problem(503, "unavailable"), Lost);
        using var store = Scripted.Connect(server);

        var failure = await Assert.ThrowsAsync<StoreException>(async () => await store.Access.CreateCredentialAsync("a"));

        Assert.Equal((ErrorCode.OutcomeUnknown, 2), (failure.Code, server.Requests.Count));
    }

    [Fact]
    public async Task Creation_IsNotReportedAsAConflict_WithItsOwnLostAttempt()
    {
        await using var server = ScriptedServer.Answering(Lost, ScriptedReply.Problem(412, "precondition-failed"));
        using var store = Scripted.Connect(server);

        var retried = await Assert.ThrowsAsync<StoreException>(async () => await store.Access.CreateUserAsync("a", []));
        var direct = await Assert.ThrowsAsync<StoreException>(async () => await store.Access.CreateUserAsync("a", []));

        Assert.Equal((ErrorCode.OutcomeUnknown, ErrorCode.PreconditionFailed), (retried.Code, direct.Code));
    }

    [Fact]
    public async Task Change_GetsHalfOfTheTimeout_BeforeItIsAbandoned()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Problem(412, "precondition-failed"));
        using var store = Scripted.Connect([server.Address], options => options.Timeout = TimeSpan.FromSeconds(60));

        await Assert.ThrowsAsync<StoreException>(async () => await store.Access.CreateUserAsync("a", []));

        Assert.Equal("29900", Assert.Single(server.Requests).Headers["OrleansStore-Timeout"]);
    }

    [Fact]
    public async Task Deletion_CountsItsOwnLostAttempt_AndIgnoresTheKeyspaceOfAView()
    {
        await using var server = ScriptedServer.Answering(Lost, ScriptedReply.Problem(404, "not-found"));
        using var store = Scripted.Connect(server);

        Assert.True(await store.InKeyspace("other").Access.DeleteUserAsync("a@b"));
        Assert.False(await store.Access.DeleteUserAsync("a@b"));
        Assert.All(server.Requests, request => Assert.Equal("/v1/access/users/a@b", request.Target));
    }

    [Theory]
    [InlineData("")]
    [InlineData("a/grant")]
    [InlineData("a?b")]
    [InlineData("ost_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA")]
    public async Task InvalidNamesAndIds_AreNotSent(string text)
    {
        using var store = Scripted.Connect([Scripted.Nobody()]);

        await Assert.ThrowsAsync<ArgumentException>(async () => await store.Access.DeleteUserAsync(text));
        await Assert.ThrowsAsync<ArgumentException>(async () => await store.Access.DeleteCredentialAsync(text));
    }
}
