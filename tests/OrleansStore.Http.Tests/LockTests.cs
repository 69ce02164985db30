using System.Text.Json.Nodes;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

// REST interface v1, "Leases and locks": the routes of locks, and lock= on writes.
[Trait("Category", "Integration")]
public sealed class LockTests : IAsyncLifetime
{
    private TestHost _host = null!;

    public async Task InitializeAsync() => _host = await TestHost.StartAsync();

    public async Task DisposeAsync() => await _host.DisposeAsync();

    [Fact]
    public async Task Lock_IsTakenAndGivenBack()
    {
        var taken = await _host.SendAsync("POST", "/v1/locks/%7Bjob%7D", """{"ttl":"90s","text":"me"}""");
        Assert.Equal(201, taken.Status);
        Assert.Equal(["name", "lock", "fence", "ttl"], taken.Json.AsObject().Select(m => m.Key));
        Assert.Equal(("%7Bjob%7D", "1", "90s"), (taken.Member("name"), taken.Member("fence"), taken.Member("ttl")));

        var state = await _host.GetAsync("/v1/locks/%7Bjob%7D");
        Assert.Equal(("1", "bWU=", "1", "0", "90s"),
            (state.Member("holder"), state.Member("value"), state.Member("holders"), state.Member("waiters"), state.Member("ttl")));
        Assert.True(DateTimeOffset.TryParse(state.Member("since"), out _));

        var token = taken.Member("lock");
        Assert.Equal(200, (await _host.SendAsync("POST", $"/v1/locks/%7Bjob%7D/keep-alive?lock={token}")).Status);
        Assert.Equal(204, (await _host.SendAsync("DELETE", $"/v1/locks/%7Bjob%7D?lock={token}")).Status);
        (await _host.GetAsync("/v1/locks/%7Bjob%7D")).AssertProblem(404, "not-found");
        (await _host.SendAsync("POST", $"/v1/locks/%7Bjob%7D/keep-alive?lock={token}")).AssertProblem(412, "lock-lost");
        (await _host.SendAsync("DELETE", $"/v1/locks/%7Bjob%7D?lock={token}")).AssertProblem(412, "lock-lost");
    }

    [Fact]
    public async Task Lock_IsRefused_WhenOthersHoldIt()
    {
        await TakeAsync("job");
        var refused = await _host.SendAsync("POST", "/v1/locks/job");
        refused.AssertProblem(409, "lock-held");
        Assert.Equal("1", refused.Member("holder"));
    }

    [Fact]
    public async Task Lock_IsRefused_WhenOthersHoldItForLongerThanTheWait()
    {
        await TakeAsync("job");
        (await _host.SendAsync("POST", "/v1/locks/job", """{"wait":"30ms"}""")).AssertProblem(409, "lock-held");
        Assert.Equal("0", (await _host.GetAsync("/v1/locks/job")).Member("waiters"));
    }

    [Fact]
    public async Task Lock_IsGivenToWhoWaits()
    {
        var first = await TakeAsync("job");
        var second = _host.SendAsync("POST", "/v1/locks/job", """{"wait":"50s"}""");
        while ((await _host.GetAsync("/v1/locks/job")).Member("waiters") == "0")
        {
            Assert.False(second.IsCompleted);
        }

        Assert.Equal(204, (await _host.SendAsync("DELETE", $"/v1/locks/job?lock={first}")).Status);
        var taken = await second;
        Assert.Equal(201, taken.Status);
        Assert.True((long)taken.Json["fence"]! > 1);
    }

    // The queue entry lasts for an hour, so only the facade can have removed it.
    [Fact]
    public async Task Waiter_LeavesTheQueue_WhenItHangsUp()
    {
        await TakeAsync("job");
        using (var caller = await _host.ConnectAsync())
        {
            await caller.SendAsync("POST /v1/locks/job HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 25\r\n\r\n{\"wait\":\"60s\",\"ttl\":\"1h\"}");
            await AwaitWaitersAsync("1");
        }

        await AwaitWaitersAsync("0");

        // The wait must end before that of the request, which also removes the entry.
        Task AwaitWaitersAsync(string count) =>
            Until.TrueAsync($"{count} callers wait", async () => (await _host.GetAsync("/v1/locks/job")).Member("waiters") == count, seconds: 45);
    }

    [Theory]
    [InlineData("&lock=")]
    [InlineData(",")]
    [InlineData("%2C")]
    public async Task Write_NeedsAllOfItsLocks(string separator)
    {
        var outer = await TakeAsync("{job}outer");
        var both = $"{outer}{separator}{await TakeAsync("{job}inner")}";
        Assert.Equal(201, (await _host.SendAsync("PUT", $"/v1/kv/{{job}}/a?lock={both}", "1")).Status);

        Assert.Equal(204, (await _host.SendAsync("DELETE", $"/v1/locks/{{job}}outer?lock={both}")).Status);

        (await _host.SendAsync("PUT", $"/v1/kv/{{job}}/a?lock={both}", "2")).AssertProblem(412, "lock-lost");
        (await _host.SendAsync("PATCH", $"/v1/kv/{{job}}/a?increment=1&lock={both}")).AssertProblem(412, "lock-lost");
        (await _host.SendAsync("DELETE", $"/v1/kv/{{job}}/a?lock={both}")).AssertProblem(412, "lock-lost");
        Assert.Equal(200, (await _host.SendAsync("POST", $"/v1/locks/{{job}}inner/keep-alive?lock={both}")).Status);
    }

    [Theory]
    [InlineData("/v1/locks?prefix=job&limit=2", "name")]
    [InlineData("/v1/leases?limit=2", "lease")]
    public async Task Listing_ReturnsEachItemOnce_PageByPage(string target, string member)
    {
        List<string> expected = [];
        await TakeAsync("other");
        foreach (var name in (string[])["job1", "job2", "job3", "job10", "job11"])
        {
            await TakeAsync(name);
            await _host.SendAsync("POST", $"/v1/locks/{name}", """{"queue":true}""");
            var lease = (await _host.SendAsync("POST", "/v1/leases", """{"ttl":"1h"}""")).Member("lease")!;
            expected.Add(member == "name" ? name : lease);
        }

        List<string> listed = [];
        for (var cursor = ""; cursor is not null;)
        {
            var page = (await _host.GetAsync($"{target}&cursor={cursor}")).Json;
            Assert.InRange(page["items"]!.AsArray().Count, 0, 2);
            listed.AddRange(page["items"]!.AsArray().Select(item => (string)item![member]!));
            cursor = (string?)page["next"];
        }

        Assert.Equal(member == "name" ? expected : [.. expected.Order(StringComparer.Ordinal)], listed);
    }

    [Fact]
    public async Task Lock_HasAPlaceInTheLine_ForWhoWaitsByItself()
    {
        var first = await TakeAsync("job");
        var queued = await _host.SendAsync("POST", "/v1/locks/job", """{"queue":true}""");
        Assert.Equal(202, queued.Status);
        var place = queued.Member("lock");
        Assert.Equal(202, (await _host.SendAsync("POST", $"/v1/locks/job/keep-alive?lock={place}")).Status);
        await _host.SendAsync("DELETE", $"/v1/locks/job?lock={first}");
        Assert.Equal(200, (await _host.SendAsync("POST", $"/v1/locks/job/keep-alive?lock={place}")).Status);
    }

    [Fact]
    public async Task Lock_IsTheSame_WhenTheRequestIsRepeated()
    {
        var first = await _host.SendAsync("POST", "/v1/locks/job", "{}", ("Idempotency-Key", "k"));
        var again = await _host.SendAsync("POST", "/v1/locks/job", "{}", ("Idempotency-Key", "k"));
        Assert.Equal((201, first.Member("lock")), (again.Status, again.Member("lock")));
        (await _host.SendAsync("POST", "/v1/locks/job", """{"ttl":"5s"}""", ("Idempotency-Key", "k"))).AssertProblem(422, "idempotency-mismatch");

        // Whoever was told that it has the lock would work without one.
        await _host.SendAsync("DELETE", $"/v1/locks/job?lock={first.Member("lock")}");
        (await _host.SendAsync("POST", "/v1/locks/job", "{}", ("Idempotency-Key", "k"))).AssertProblem(412, "lock-lost");
    }

    [Fact]
    public async Task Semaphore_HasAsManyHoldersAsPermits()
    {
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal(201, (await _host.SendAsync("POST", "/v1/locks/pool", """{"permits":3}""")).Status);
        }

        (await _host.SendAsync("POST", "/v1/locks/pool", """{"permits":3}""")).AssertProblem(409, "lock-held");
        Assert.Equal("3", (await _host.GetAsync("/v1/locks/pool")).Member("holders"));
    }

    [Fact]
    public async Task Lock_IsTakenAway_ByForce()
    {
        var token = await TakeAsync("{job}");
        Assert.Equal(204, (await _host.SendAsync("DELETE", "/v1/locks/{job}?force=true")).Status);
        (await _host.SendAsync("PUT", $"/v1/kv/{{job}}/a?lock={token}", "1")).AssertProblem(412, "lock-lost");
        (await _host.SendAsync("DELETE", "/v1/locks/{job}?force=true")).AssertProblem(404, "not-found");
    }

    // Whoever got no answer sends the request again; by then somebody else may hold the lock.
    [Fact]
    public async Task ForcedRelease_LeavesTheNextHolderAlone_WhereItNamesAFence()
    {
        await TakeAsync("job");
        var target = $"/v1/locks/job?force=true&fence={(await _host.GetAsync("/v1/locks/job")).Member("holder")}";
        Assert.Equal(204, (await _host.SendAsync("DELETE", target)).Status);
        var next = await TakeAsync("job");

        (await _host.SendAsync("DELETE", target)).AssertProblem(412, "lock-lost");

        Assert.Equal(200, (await _host.SendAsync("POST", $"/v1/locks/job/keep-alive?lock={next}")).Status);
    }

    [Fact]
    public async Task FencedWrite_ChangesNothing_WhenTheLockIsLost()
    {
        var token = await TakeAsync("{job}");
        Assert.Equal(201, (await _host.SendAsync("PUT", $"/v1/kv/{{job}}/a?lock={token}", "1")).Status);
        var put = new JsonObject { ["put"] = new JsonObject { ["key"] = "{job}/a", ["text"] = "2" } };
        var transaction = new JsonObject { ["lock"] = new JsonArray(token), ["then"] = new JsonArray(put) }.ToJsonString();
        Assert.Equal(200, (await _host.SendAsync("POST", "/v1/txn", transaction)).Status);

        await _host.SendAsync("DELETE", $"/v1/locks/{{job}}?lock={token}");

        (await _host.SendAsync("PUT", $"/v1/kv/{{job}}/a?lock={token}", "3")).AssertProblem(412, "lock-lost");
        (await _host.SendAsync("DELETE", $"/v1/kv/{{job}}/a?lock={token}")).AssertProblem(412, "lock-lost");
        (await _host.SendAsync("POST", "/v1/txn", transaction)).AssertProblem(412, "lock-lost");
        Assert.Equal("2", (await _host.GetAsync("/v1/kv/{job}/a")).Text);
    }

    [Fact]
    public async Task FencedWrite_IsApplied_InEveryBucket()
    {
        var token = await TakeAsync("{job}");
        for (var i = 0; i < 20; i++)
        {
            Assert.Equal(201, (await _host.SendAsync("PUT", $"/v1/kv/k{i}?lock={token}", "1")).Status);
        }
    }

    [Fact]
    public async Task Token_OfAnotherLock_IsRefused()
    {
        var token = await TakeAsync("one");
        (await _host.SendAsync("DELETE", $"/v1/locks/other?lock={token}")).AssertProblem(400, "bad-request");
    }

    private async Task<string> TakeAsync(string name)
    {
        var taken = await _host.SendAsync("POST", $"/v1/locks/{name}");
        Assert.Equal(201, taken.Status);
        return taken.Member("lock")!;
    }
}
