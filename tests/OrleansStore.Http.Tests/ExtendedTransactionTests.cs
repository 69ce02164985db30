using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

/// <summary>POST /v1/txn with compares, two branches, reads and increments; PATCH of a key.</summary>
[Trait("Category", "Integration")]
public sealed class ExtendedTransactionTests : IAsyncLifetime
{
    private TestHost _host = null!;

    public async Task InitializeAsync() => _host = await TestHost.StartAsync();

    public async Task DisposeAsync() => await _host.DisposeAsync();

    [Fact]
    public async Task Branches_AnswerWithWhatEachStepGave()
    {
        await _host.PutAsync("%7Bg%7Da", "x");
        const string body = """
            {"if":[{"key":"{g}b","version":0}],
             "then":[{"put":{"key":"{g}b","text":"1"}},{"increment":{"key":"{g}n","by":41}},
                     {"get":{"prefix":"{g}","limit":1}},{"get":{"prefix":"{g}","count":true}}],
             "else":[{"get":{"key":"{g}a"}},{"get":{"key":"{g}none"}},{"delete":{"key":"{g}none"}}]}
            """;

        var first = await PostAsync(body);
        Assert.Equal((200, "true", "2"), (first.Status, first.Member("succeeded"), first.Member("revision")));
        Assert.Null(first.Json["operations"]);
        Assert.Equal("""{"outcome":"created"}""", first.Json["results"]![0]!.ToJsonString());
        Assert.Equal("""{"value":41}""", first.Json["results"]![1]!.ToJsonString());
        Assert.Equal(
            """{"items":[{"key":"%7Bg%7Da","keyText":"{g}a","revision":1,"size":1""" +
            ""","contentType":"application/octet-stream","createRevision":1,"version":1,"value":"eA=="}]}""",
            first.Json["results"]![2]!.ToJsonString());
        Assert.Equal("""{"count":1}""", first.Json["results"]![3]!.ToJsonString());

        var second = await PostAsync(body);
        Assert.Equal((200, "false", "2"), (second.Status, second.Member("succeeded"), second.Member("revision")));
        Assert.Equal("x"u8.ToArray(), Convert.FromBase64String(second.Json["results"]![0]!["items"]![0]!["value"]!.ToString()));
        Assert.Equal("""{"items":[]}""", second.Json["results"]![1]!.ToJsonString());
        Assert.Equal("""{"outcome":"missing"}""", second.Json["results"]![2]!.ToJsonString());
    }

    [Fact]
    public async Task RetriedId_GetsTheSameAnswer_WhenTheOtherBranchWouldBeTaken()
    {
        const string body =
            """{"if":[{"key":"{g}a","exists":false}],"then":[{"get":{"key":"{g}a"}},{"put":{"key":"{g}a","text":"1"}}]"""
            + ""","else":[{"put":{"key":"{g}a","text":"2"}}]}""";
        var first = await PostAsync(body, ("Idempotency-Key", "t"));
        var again = await PostAsync(body, ("Idempotency-Key", "t"));
        Assert.Equal((200, first.Text), (again.Status, again.Text));
        Assert.Equal("1", (await _host.GetAsync("/v1/kv/%7Bg%7Da")).Text);
    }

    // "{g}a" has the value "5", is at revision 1 and version 1.
    [Theory]
    [InlineData("""{"key":"{g}a","revision":1}""", true)]
    [InlineData("""{"key":"{g}a","revision":2,"op":"<"}""", true)]
    [InlineData("""{"key":"{g}a","revision":1,"op":"!="}""", false)]
    [InlineData("""{"op":">","createRevision":0,"key":"{g}a"}""", true)]
    [InlineData("""{"key":"{g}none","version":0}""", true)]
    [InlineData("""{"key":"{g}a","version":1,"op":">"}""", false)]
    [InlineData("""{"key":"{g}a","value":"NA==","op":">"}""", true)]
    [InlineData("""{"key":"{g}a","text":"4","op":"<"}""", false)]
    [InlineData("""{"key":"{g}none","text":"4","op":"!="}""", true)]
    [InlineData("""{"key":"{g}a","exists":false,"op":"!="}""", true)]
    [InlineData("""{"prefix":"{g}","count":1}""", true)]
    [InlineData("""{"prefix":"{g}","count":1,"op":">"}""", false)]
    [InlineData("""{"prefix":"{g}none","exists":true}""", false)]
    [InlineData("""{"prefix":"{g}","revision":1,"op":">"}""", false)]
    [InlineData("""{"prefix":"{g}none","revision":1}""", true)]
    public async Task Compare_Decides(string compare, bool holds)
    {
        await _host.PutAsync("%7Bg%7Da", "5");
        var reply = await PostAsync($$$"""{"if":[{{{compare}}}],"then":[],"else":[]}""");
        Assert.Equal((200, holds ? "true" : "false"), (reply.Status, reply.Member("succeeded")));
        Assert.Equal(holds ? 200 : 412, (await PostAsync($$$"""{"if":[{{{compare}}}]}""")).Status);
    }

    [Fact]
    public async Task FailedCompare_IsNamed_WhenThereIsNoElse()
    {
        await _host.PutAsync("%7Bg%7Da", "5");
        var reply = await PostAsync("""{"if":[{"key":"{g}a","exists":true},{"key":"{g}a","version":7}],"then":[{"delete":{"key":"{g}a"}}]}""");
        reply.AssertProblem(412, "precondition-failed");
        Assert.Equal("""{"index":1,"key":"%7Bg%7Da","revision":1}""", reply.Json["failedGuard"]!.ToJsonString());
    }

    [Theory]
    [InlineData("""{"if":[{"key":"a"}]}""", "/if/0")]
    [InlineData("""{"if":[{"version":1}]}""", "/if/0")]
    [InlineData("""{"if":[{"key":"a","prefix":"a","version":1}]}""", "/if/0/prefix")]
    [InlineData("""{"if":[{"key":"a","version":1,"revision":1}]}""", "/if/0/revision")]
    [InlineData("""{"if":[{"key":"a","version":1,"op":">="}]}""", "/if/0/op")]
    [InlineData("""{"if":[{"key":"a","exists":true,"op":"<"}]}""", "/if/0")]
    [InlineData("""{"if":[{"key":"a","count":1}]}""", "/if/0")]
    [InlineData("""{"if":[{"prefix":"{a}","count":10001}]}""", "/if/0/count")]
    [InlineData("""{"if":[{"key":"a","exists":true}],"guards":[]}""", "")]
    [InlineData("""{"else":[{"delete":{"key":"a"}}]}""", "")]
    [InlineData("""{"then":[{"delete":{"key":"a"}}],"else":[]}""", "")]
    [InlineData("""{"then":[{"get":{}}]}""", "/then/0/get")]
    [InlineData("""{"then":[{"get":{"key":"a","limit":1}}]}""", "/then/0/get")]
    [InlineData("""{"then":[{"get":{"prefix":"{a}","limit":1001}}]}""", "/then/0/get/limit")]
    [InlineData("""{"then":[{"increment":{"key":"a","by":1.5}}]}""", "/then/0/increment/by")]
    [InlineData("""{"then":[{"increment":{"key":"a","min":1,"max":0}}]}""", "/then/0/increment")]
    [InlineData("""{"then":[{"increment":{"key":"a"}},{"put":{"key":"a","text":""}}]}""", "/then/1/put")]
    public async Task Body_IsRefusedWithAPointer_WhereItIsNotExactlyRight(string body, string place)
    {
        var reply = await PostAsync(body);
        reply.AssertProblem(400, "bad-request");
        Assert.Equal(place, reply.Member("pointer"));
    }

    [Fact]
    public async Task Branches_HaveAtMost128StepsTogether()
    {
        static string Gets(int count) => string.Join(',', Enumerable.Repeat("""{"get":{"key":"{g}"}}""", count));
        Assert.Equal(200, (await PostAsync($$$"""{"if":[{"key":"{g}","exists":false}],"then":[{{{Gets(100)}}}],"else":[{{{Gets(28)}}}]}""")).Status);
        var reply = await PostAsync($$$"""{"if":[{"key":"{g}","exists":false}],"then":[{{{Gets(100)}}}],"else":[{{{Gets(29)}}}]}""");
        Assert.Equal("/else/28", reply.AssertProblem(400, "bad-request").Member("pointer"));
    }

    [Fact]
    public async Task Increment_AnswersWithTheNumber_AndKeepsItsBounds()
    {
        var first = await _host.SendAsync("PATCH", "/v1/kv/n?increment=41");
        Assert.Equal(
            (200, "n", "41", "1", "\"1\""), (first.Status, first.Member("key"), first.Member("value"), first.Member("revision"), first.Header("ETag")));
        Assert.Equal("40", (await _host.SendAsync("PATCH", "/v1/kv?key64=bg&increment=-1&min=0&max=100")).Member("value"));
        (await _host.SendAsync("PATCH", "/v1/kv/n?increment=-41&min=0")).AssertProblem(412, "out-of-range");
        Assert.Equal("40", (await _host.GetAsync("/v1/kv/n")).Text);

        await _host.PutAsync("text", "many");
        (await _host.SendAsync("PATCH", "/v1/kv/text?increment=1")).AssertProblem(409, "not-a-number");
    }

    [Fact]
    public async Task InputOfScripts_IsAcceptedOrExplained()
    {
        await _host.SendAsync("POST", "/v1/txn", """{"then":[{"put":{"key":"echoed","text":"5\n","ttl":null}}]}""");

        Assert.Contains("NQo=", (await _host.GetAsync("/v1/kv?prefix=echoed&values=True")).Text);
        Assert.Contains("line end", (await _host.SendAsync("PATCH", "/v1/kv/echoed?increment=1")).Text);
    }

    [Fact]
    public async Task Increment_HappensOnce_UnderOneKey_AndUnderItsCondition()
    {
        for (var copy = 0; copy < 3; copy++)
        {
            Assert.Equal("1", (await _host.SendAsync("PATCH", "/v1/kv/n?increment=1", null, ("Idempotency-Key", "i"))).Member("value"));
        }

        var refused = await _host.SendAsync("PATCH", "/v1/kv/n?increment=1", null, ("If-Match", "\"9\""));
        refused.AssertProblem(412, "precondition-failed");
        Assert.Equal("\"1\"", refused.Header("ETag"));
        Assert.Equal("2", (await _host.SendAsync("PATCH", "/v1/kv/n?increment=1", null, ("If-Match", "\"1\""))).Member("value"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("?increment=")]
    [InlineData("?increment=x")]
    [InlineData("?increment=1&min=")]
    [InlineData("?increment=1&min=2&max=1")]
    [InlineData("?increment=9223372036854775808")]
    [InlineData("?increment=1&ttl=soon")]
    public async Task Increment_IsRefused_WhereItIsNotExactlyRight(string query) =>
        (await _host.SendAsync("PATCH", "/v1/kv/n" + query)).AssertProblem(400, "bad-request");

    private Task<TestReply> PostAsync(string body, params (string, string)[] headers) => _host.SendAsync("POST", "/v1/txn", body, headers);
}
