using System.Text;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

/// <summary>DELETE with a prefix.</summary>
[Trait("Category", "Integration")]
public sealed class DeletionTests : IAsyncLifetime
{
    private readonly MemoryStore _store = new();
    private TestHost _host = null!;

    public async Task InitializeAsync() => _host = await TestHost.StartAsync(_store);

    public async Task DisposeAsync() => await _host.DisposeAsync();

    [Fact]
    public async Task Delete_RemovesWhatBeginsSo_AndSaysHowMuch()
    {
        foreach (var key in new[] { "a%2F1", "a/2", "b" })
        {
            await _host.PutAsync(key, "v");
        }

        var reply = await _host.SendAsync("DELETE", "/v1/kv?prefix=a%2F");

        Assert.Equal((200, "{\"deleted\":2,\"next\":null}\n"), (reply.Status, reply.Text));
        Assert.Equal(404, (await _host.GetAsync("/v1/kv/a/1")).Status);
        Assert.Equal(200, (await _host.GetAsync("/v1/kv/b")).Status);
    }

    [Fact]
    public async Task Delete_PassesOnWhatIsAskedFor_AndWithWhatToGoOn()
    {
        _store.Deletion = _ => new PrefixDeletionResult(WriteStatus.Applied, 80) { Next = "abc" };

        var reply = await _host.SendAsync("DELETE", "/v1/kv?prefix=a&expect=137&dry-run=true&cursor=xyz", null, ("Idempotency-Key", "key"));

        Assert.Equal("{\"deleted\":80,\"next\":\"abc\"}\n", reply.Text);
        var request = Assert.Single(_store.Deletions);
        Assert.Equal(
            ("a", 137L, true, "xyz", "key"), (Encoding.UTF8.GetString(request.Prefix.Span), request.Expected, request.IsDryRun, request.From, request.Id));
    }

    [Theory]
    [InlineData(WriteStatus.PreconditionFailed, 412, "count-differs")]
    [InlineData(WriteStatus.LockLost, 412, "lock-lost")]
    [InlineData(WriteStatus.Unavailable, 503, "unavailable")]
    [InlineData(WriteStatus.NotUpgraded, 503, "not-upgraded")]
    [InlineData(WriteStatus.OutcomeUnknown, 504, "outcome-unknown")]
    public async Task Delete_SaysWhyNothingWasRemoved(object status, int code, string problem)
    {
        _store.Deletion = _ => new PrefixDeletionResult((WriteStatus)status, 140);

        var reply = await _host.SendAsync("DELETE", "/v1/kv?prefix=a&expect=137");

        Assert.Equal((code, problem), (reply.Status, reply.Code));
        if (problem == "count-differs")
        {
            Assert.Equal("140", reply.Member("count"));
        }
    }

    // What makes a deletion safer must never be passed over.
    [Theory]
    [InlineData("prefix=")]
    [InlineData("prefix=a&expect=-1")]
    [InlineData("prefix=a&expect=many")]
    [InlineData("prefix=a&expect=")]
    [InlineData("prefix=a&dry-run=yes")]
    [InlineData("prefix=a&dryrun=true")]
    [InlineData("prefix=a&lock=x")]
    [InlineData("prefix=a&start=b")]
    [InlineData("prefix=a&key64=YQ")]
    [InlineData("prefix=a", "If-Match", "\"7\"")]
    [InlineData("prefix=a", "OrleansStore-Session", "0193000000000000000000000000000a:1:0")]
    public async Task Delete_IsRefused_WhenSomethingIsWrongWithIt(string query, string? header = null, string? value = null)
    {
        var reply = await _host.SendAsync("DELETE", $"/v1/kv?{query}", null, header is null ? [] : [(header, value!)]);

        Assert.Equal((400, "bad-request"), (reply.Status, reply.Code));
        Assert.Empty(_store.Deletions);
    }
}
