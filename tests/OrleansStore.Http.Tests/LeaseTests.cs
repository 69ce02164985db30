using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

// REST interface v1, "Leases and locks": the routes of leases, and lease= on writes.
[Trait("Category", "Integration")]
public sealed class LeaseTests(HostFixture fixture) : IClassFixture<HostFixture>
{
    private readonly TestHost _host = fixture.Host;

    [Fact]
    public async Task Lease_IsMadeKeptAndEnded()
    {
        var made = await _host.SendAsync("POST", "/v1/leases", """{"ttl":"90s"}""");
        Assert.Equal(201, made.Status);
        Assert.Equal(["lease", "ttl"], made.Json.AsObject().Select(m => m.Key));
        var id = made.Member("lease")!;
        Assert.Equal((32, "90s"), (id.Length, made.Member("ttl")));

        var kept = await _host.SendAsync("POST", $"/v1/leases/{id}/keep-alive");
        Assert.Equal((200, id, "90s", "90"), (kept.Status, kept.Member("lease"), kept.Member("ttl"), kept.Member("remaining")));

        Assert.Equal(204, (await _host.SendAsync("DELETE", $"/v1/leases/{id}")).Status);
        var over = await _host.SendAsync("POST", $"/v1/leases/{id}/keep-alive");
        Assert.Equal((200, "0"), (over.Status, over.Member("remaining")));
        (await _host.GetAsync($"/v1/leases/{id}")).AssertProblem(404, "not-found");
        (await _host.SendAsync("DELETE", $"/v1/leases/{id}")).AssertProblem(404, "not-found");
    }

    [Fact]
    public async Task Records_BelongToTheLease_ThatTheirLastPutNamed()
    {
        var id = await GrantAsync();
        Assert.Equal(201, (await _host.SendAsync("PUT", $"/v1/kv/{{{id}}}/a?lease={id}", "1")).Status);
        Assert.Equal(200,
            (await _host.SendAsync("POST", "/v1/txn",
                """{"then":[{"put":{"key":"{ID}/b","text":"2","lease":"ID"}},{"put":{"key":"{ID}/c","text":"3"}}]}"""
                    .Replace("ID", id, StringComparison.Ordinal))).Status);
        Assert.Equal(201, (await _host.SendAsync("PUT", $"/v1/kv/{{{id}}}/d?lease={id}", "4")).Status);
        Assert.Equal(200, (await _host.SendAsync("PUT", $"/v1/kv/{{{id}}}/d", "5")).Status);

        var state = await _host.GetAsync($"/v1/leases/{id}");
        Assert.Equal(("30s", "2"), (state.Member("ttl"), state.Member("count")));
        Assert.Equal([$"%7B{id}%7D/a", $"%7B{id}%7D/b"], state.Json["keys"]!.AsArray().Select(key => (string)key!));

        var record = await _host.GetAsync($"/v1/kv/{{{id}}}/a");
        Assert.Equal(id, record.Header("OrleansStore-Lease"));
        var listed = (await _host.GetAsync($"/v1/kv?prefix={{{id}}}/")).Json["items"]!.AsArray();
        Assert.Equal([id, id, null, null], listed.Select(item => (string?)item!["lease"]));
        Assert.Equal("true", (await CompareAsync("a", $"\"{id}\"")).Member("succeeded"));
        Assert.Equal("true", (await CompareAsync("d", "null")).Member("succeeded"));
        (await CompareAsync("c", $"\"{id}\"")).AssertProblem(412, "precondition-failed");

        await _host.SendAsync("DELETE", $"/v1/leases/{id}");
        await Until.TrueAsync("the bucket of the records has ended the lease", async () => await StatusOf("a") == 404);
        Assert.Equal((404, 404, 200, 200), (await StatusOf("a"), await StatusOf("b"), await StatusOf("c"), await StatusOf("d")));
        (await _host.SendAsync("PUT", $"/v1/kv/{{{id}}}/a?lease={id}", "1")).AssertProblem(412, "lease-ended");

        Task<TestReply> CompareAsync(string name, string lease) =>
            _host.SendAsync("POST", "/v1/txn",
                """{"if":[{"key":"{ID}/NAME","lease":LEASE}],"then":[{"get":{"key":"{ID}/a"}}]}""".Replace("ID", id, StringComparison.Ordinal)
                    .Replace("NAME", name, StringComparison.Ordinal).Replace("LEASE", lease, StringComparison.Ordinal));

        async Task<int> StatusOf(string name) => (await _host.GetAsync($"/v1/kv/{{{id}}}/{name}")).Status;
    }

    [Fact]
    public async Task Leases_AreKeptTogether()
    {
        var (first, second) = (await GrantAsync(), await GrantAsync());
        await _host.SendAsync("DELETE", $"/v1/leases/{second}");
        var kept = await _host.SendAsync("POST", "/v1/leases/keep-alive", $$"""{"leases":["{{first}}","{{second}}"]}""");
        Assert.Equal(200, kept.Status);
        Assert.Equal(
            [$"{first} 30s 30", $"{second}  0"], kept.Json["leases"]!.AsArray().Select(lease => $"{lease!["lease"]} {lease["ttl"]} {lease["remaining"]}"));
    }

    [Fact]
    public async Task RepeatedRequest_GetsTheSameLease()
    {
        var first = await _host.SendAsync("POST", "/v1/leases", """{"ttl":"30s"}""", ("Idempotency-Key", "one"));
        var second = await _host.SendAsync("POST", "/v1/leases", """{"ttl":"30s"}""", ("Idempotency-Key", "one"));
        Assert.Equal((201, first.Member("lease")), (second.Status, second.Member("lease")));
    }

    [Theory]
    [InlineData("POST", "/v1/leases", "")]
    [InlineData("POST", "/v1/leases", "{}")]
    [InlineData("POST", "/v1/leases", """{"ttl":"999ms"}""")]
    [InlineData("POST", "/v1/leases", """{"ttl":"36501d"}""")]
    [InlineData("POST", "/v1/leases", """{"ttl":30}""")]
    [InlineData("POST", "/v1/leases", """{"ttl":"30s","id":"1"}""")]
    [InlineData("POST", "/v1/leases?ttl=30s", """{"ttl":"30s"}""")]
    [InlineData("POST", "/v1/leases/1/keep-alive", "")]
    [InlineData("POST", "/v1/leases/keep-alive", "")]
    [InlineData("POST", "/v1/leases/keep-alive", """{"leases":[]}""")]
    [InlineData("POST", "/v1/leases/keep-alive", """{"leases":["1"]}""")]
    [InlineData("POST", "/v1/leases/keep-alive?a=b", """{"leases":["00000000000000000000000000000001"]}""")]
    [InlineData("GET", "/v1/leases/ABCDEF00000000000000000000000000", "")]
    [InlineData("DELETE", "/v1/leases/", "")]
    [InlineData("PUT", "/v1/kv/a?lease=1", "1")]
    [InlineData("POST", "/v1/txn", """{"then":[{"put":{"key":"a","text":"1","lease":"1"}}]}""")]
    public async Task Request_IsRefused_WhenItIsMalformed(string verb, string path, string body) =>
        (await _host.SendAsync(verb, path, body)).AssertProblem(400, "bad-request");

    private async Task<string> GrantAsync() => (await _host.SendAsync("POST", "/v1/leases", """{"ttl":"30s"}""")).Member("lease")!;
}
