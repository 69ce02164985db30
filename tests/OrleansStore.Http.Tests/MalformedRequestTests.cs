using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

/// <summary>Requests that are refused whatever the store holds, and so can share one.</summary>
[Trait("Category", "Integration")]
public sealed class MalformedRequestTests(HostFixture fixture) : IClassFixture<HostFixture>
{
    private readonly TestHost _host = fixture.Host;

    [Theory]
    [InlineData("GET", "/v1/locks?limit=0", null)]
    [InlineData("GET", "/v1/locks?limit=1001", null)]
    [InlineData("GET", "/v1/locks?cursor=!", null)]
    [InlineData("GET", "/v1/leases?cursor=TA", null)]
    [InlineData("GET", "/v1/leases?prefix=a", null)]
    [InlineData("POST", "/v1/locks/", null)]
    [InlineData("POST", "/v1/locks/a?x=1", null)]
    [InlineData("POST", "/v1/locks/a", """{"ttl":"10ms"}""")]
    [InlineData("POST", "/v1/locks/a", """{"ttl":"2h"}""")]
    [InlineData("POST", "/v1/locks/a", """{"ttl":30}""")]
    [InlineData("POST", "/v1/locks/a", """{"wait":"2m"}""")]
    [InlineData("POST", "/v1/locks/a", """{"permits":0}""")]
    [InlineData("POST", "/v1/locks/a", """{"permits":1001}""")]
    [InlineData("POST", "/v1/locks/a", """{"value":"YQ==","text":"a"}""")]
    [InlineData("POST", "/v1/locks/a", """{"lease":"1"}""")]
    [InlineData("POST", "/v1/locks/a", "[]")]
    [InlineData("POST", "/v1/locks/a/keep-alive", null)]
    [InlineData("POST", "/v1/locks/a/keep-alive?lock=x", null)]
    [InlineData("DELETE", "/v1/locks/a", null)]
    [InlineData("DELETE", "/v1/locks/a?force=false", null)]
    [InlineData("DELETE", "/v1/locks/a?force=yes", null)]
    [InlineData("DELETE", "/v1/locks/a?force=true&fence=x", null)]
    [InlineData("DELETE", "/v1/locks/a?force=true&fence=0", null)]
    [InlineData("DELETE", "/v1/locks/a?fence=1", null)]
    [InlineData("PUT", "/v1/kv/a?lock=", "1")]
    [InlineData("PUT", "/v1/kv/a?lock=x", "1")]
    [InlineData("GET", "/v1/kv/a?lock=x", null)]
    [InlineData("POST", "/v1/txn", """{"lock":["x"],"then":[{"delete":{"key":"a"}}]}""")]
    public async Task LockRequest_IsRefused(string verb, string target, string? body) =>
        (await _host.SendAsync(verb, target, body)).AssertProblem(400, "bad-request");

    [Theory]
    [InlineData("A")]
    [InlineData("AAAA")]
    [InlineData("!!!!")]
    [InlineData("AgAAAAAAAAAAYQ")]
    [InlineData("AQAAAAAAAAAAYQ")]
    public async Task ScanCursor_IsRefused(string cursor) =>
        (await _host.GetAsync($"/v1/kv?cursor={cursor}")).AssertProblem(400, "bad-request");

    [Theory]
    [InlineData("limit=0")]
    [InlineData("limit=1001")]
    [InlineData("limit=-1")]
    [InlineData("limit=1.0")]
    [InlineData("limit=%31")]
    [InlineData("prefix=a?b")]
    [InlineData("limit=1&limit=1")]
    [InlineData("values=yes")]
    [InlineData("values")]
    [InlineData("unknown=1")]
    [InlineData("consistency=strong")]
    [InlineData("prefix=%zz")]
    [InlineData("prefix=a%")]
    [InlineData("start=a&start=a")]
    public async Task ScanQuery_IsRefused(string query)
    {
        using var raw = await _host.ConnectAsync();
        (await raw.ExchangeAsync($"GET /v1/kv?{query} HTTP/1.1")).AssertProblem(400, "bad-request");
    }

    [Theory]
    [InlineData("""{"key":"a"}""", "")]
    [InlineData("""{"requestId":"k:a"}""", "")]
    [InlineData("""{"key":"a","requestId":1}""", "/requestId")]
    [InlineData("""{"key":"a","requestId":""}""", "/requestId")]
    [InlineData("""{"key":"a","requestId":"s:1:2"}""", "/requestId")]
    [InlineData("""{"key":"a","requestId":"é"}""", "/requestId")]
    [InlineData("""{"key":"%","requestId":"k:a"}""", "/key")]
    [InlineData("""{"key":"a","requestId":"k:a","x":1}""", "")]
    [InlineData("""{"key":"a","requestId":"k:a","firstSent":1769860800}""", "/firstSent")]
    [InlineData("""{"key":"a","requestId":"k:a","firstSent":"2026-01-31T12:00:00"}""", "/firstSent")]
    [InlineData("""{"key":"a","requestId":"k:a","firstSent":"yesterday"}""", "/firstSent")]
    [InlineData("""{"key":"a","requestId":"k:a","firstSent":"1969-12-31T23:59:59Z"}""", "/firstSent")]
    [InlineData("[]", "")]
    public async Task OutcomeBody_IsRefused(string body, string place)
    {
        var reply = await _host.SendAsync("POST", "/v1/outcomes", body);
        Assert.Equal(place, reply.AssertProblem(400, "bad-request").Member("pointer"));
    }

    [Theory]
    [InlineData("/v1/kv/a?revision=0")]
    [InlineData("/v1/kv/a?revision=x")]
    [InlineData("/v1/kv/a?at=2020-01-01T00:00:00Z")]
    [InlineData("/v1/kv?at=yesterday")]
    [InlineData("/v1/kv?at=2020-01-01T00:00:00Z&revision=1")]
    [InlineData("/v1/kv?deleted=true")]
    [InlineData("/v1/kv?at=2020-01-01T00:00:00Z&deleted=1")]
    public async Task QueryOfThePast_IsRefused(string target) => (await _host.GetAsync(target)).AssertProblem(400, "bad-request");

    [Theory]
    [InlineData("0s")]
    [InlineData("30")]
    [InlineData("-1s")]
    [InlineData("1.5s")]
    [InlineData("1w")]
    [InlineData("99999999999s")]
    [InlineData("36501d")]
    public async Task TimeToLive_IsRefused(string text) =>
        (await _host.SendAsync("PUT", $"/v1/kv/a?ttl={text}", "1")).AssertProblem(400, "bad-request");

    [Theory]
    [InlineData("after=x")]
    [InlineData("after=")]
    [InlineData("after=x&consistency=eventual")]
    [InlineData("consistency=bounded&max-stale=5")]
    [InlineData("consistency=bounded&max-stale=0s")]
    [InlineData("consistency=bounded&max-stale=25h")]
    [InlineData("consistency=eventual&max-stale=5s")]
    [InlineData("consistency=linearizable&max-stale=5s")]
    public async Task PositionOrAge_IsRefused(string query)
    {
        Assert.Equal(400, (await _host.GetAsync($"/v1/kv/a?{query}")).Status);
        Assert.Equal(query == "after=" ? 200 : 400, (await _host.GetAsync($"/v1/kv?{query}")).Status);
    }
}
