using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

/// <summary>Reads at earlier revisions and times.</summary>
[Trait("Category", "Integration")]
public sealed class PastTests : IAsyncLifetime
{
    private TestHost _host = null!;

    public async Task InitializeAsync()
    {
        _host = await TestHost.StartAsync(buckets: 1);
        await _host.PutAsync("a", "1");
        await _host.PutAsync("a", "2");
        await _host.PutAsync("b", "1");
        await _host.SendAsync("DELETE", "/v1/kv/b");
    }

    public async Task DisposeAsync() => await _host.DisposeAsync();

    [Fact]
    public async Task Get_ShowsTheRecordAsItWas()
    {
        var old = await _host.GetAsync("/v1/kv/a?revision=1");
        Assert.Equal((200, "1", "\"1\""), (old.Status, old.Text, old.Header("ETag")));
        Assert.Equal((200, "2"), ((await _host.GetAsync("/v1/kv/a?revision=4")).Status, (await _host.GetAsync("/v1/kv/a")).Text));
        (await _host.GetAsync("/v1/kv/b?revision=2")).AssertProblem(404, "not-found");
        (await _host.GetAsync("/v1/kv/b?revision=5")).AssertProblem(400, "bad-request");
        Assert.Equal(304, (await _host.GetAsync("/v1/kv/a?revision=1", ("If-None-Match", "\"1\""))).Status);
    }

    [Fact]
    public async Task List_NamesItsRevision_AndShowsAnEarlierOneOnAllPages()
    {
        var first = await _host.GetAsync("/v1/kv?revision=3&limit=1");
        Assert.Equal("a", (string)first.Json["items"]![0]!["key"]!);
        var next = first.Member("next");

        var second = await _host.GetAsync($"/v1/kv?revision=3&limit=1&cursor={next}");

        Assert.Equal("b", (string)second.Json["items"]![0]!["key"]!);
        Assert.Equal("4", (await _host.GetAsync("/v1/kv")).Member("revision"));

        // A page that forgot what the others show would be of another list.
        (await _host.GetAsync($"/v1/kv?limit=1&cursor={next}")).AssertProblem(400, "bad-request");
    }

    [Fact]
    public async Task List_ShowsATime_OrWhatWasDeletedSince()
    {
        var now = Uri.EscapeDataString(DateTimeOffset.UtcNow.ToString("O"));
        var deleted = (await _host.GetAsync("/v1/kv?at=2020-01-01T00:00:00Z&deleted=true&values=true")).Json["items"]!.AsArray();
        Assert.Equal(("b", "MQ=="), ((string)Assert.Single(deleted)!["key"]!, (string)deleted[0]!["value"]!));
        Assert.Empty((await _host.GetAsync("/v1/kv?at=2020-01-01T00:00:00Z")).Json["items"]!.AsArray());
        Assert.Single((await _host.GetAsync($"/v1/kv?at={now}")).Json["items"]!.AsArray());
    }

    [Fact]
    public async Task Past_IsRefused_WhereTheHistoryDoesNotReach()
    {
        // Each takes all the room that the history has.
        for (var i = 0; i < 6; i++)
        {
            Assert.Equal(200, (await _host.PutAsync("a", new string('x', 1024 * 1024))).Status);
        }

        var byRevision = (await _host.GetAsync("/v1/kv/a?revision=1")).AssertProblem(410, "compacted");
        var oldest = byRevision.Member("oldest");
        Assert.Equal(200, (await _host.GetAsync($"/v1/kv/a?revision={oldest}")).Status);
        var byTime = (await _host.GetAsync("/v1/kv?at=2020-01-01T00:00:00Z")).AssertProblem(410, "compacted");
        Assert.Equal(200, (await _host.GetAsync($"/v1/kv?at={byTime.Member("oldest")}")).Status);
    }
}
