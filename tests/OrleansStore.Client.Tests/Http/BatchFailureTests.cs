using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Http;

/// <summary>Batches whose parts fail, and servers that have no batches.</summary>
public sealed class BatchFailureTests
{
    private const string Created = """{"outcome":"created","revision":4}""";

    private static readonly Operation[] Puts = [Operation.Put("a", "1"), Operation.Put("b", "2")];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Overload_SlowsABatchDown_UnlessItHasItsOwnTimeout(bool hasTimeout)
    {
        var (time, refusals) = (new SteppedTime(), 0);
        await using var server = new ScriptedServer(_ =>
        {
            time.Advance(TimeSpan.FromSeconds(3));
            return ++refusals < 8 ? Results(Error("throttled"), Error("throttled")) : Results(Created, Created);
        });
        using var store = Scripted.Connect([server.Address], time: time);

        var results = await store.PutManyAsync(Puts, new PutManyOptions { Timeout = hasTimeout ? TimeSpan.FromSeconds(10) : null });

        Assert.All(results, result => Assert.Equal(hasTimeout, result.Outcome is not WriteOutcome.Applied));
    }

    [Theory]
    [InlineData("throttled")]
    [InlineData("outcome-unknown")]
    public async Task Retry_HasOnlyTheOpenPuts_AndTheSameId(string code)
    {
        await using var server = ScriptedServer.Answering(Results(Created, Error(code)), Results(Created));
        using var store = Scripted.Connect(server);

        var results = await store.PutManyAsync(Puts);

        Assert.Equal(["Applied", "Applied"], results.Select(BatchTests.Describe));
        Assert.Equal(server.Requests[0].RequestId, server.Requests[1].RequestId);
        Assert.DoesNotContain("\"a\"", server.Requests[1].Text);
    }

    [Theory]
    [InlineData("outcome-unknown", "forbidden", "Unknown")]
    [InlineData("outcome-unknown", "precondition-failed", "PreconditionFailed")]
    [InlineData("outcome-unknown", "unavailable", "Unknown")]
    [InlineData("throttled", "forbidden", "Forbidden")]
    [InlineData("throttled", "unavailable", "Unavailable")]
    public async Task Put_IsReportedAsFailed_OnlyIfNoAttemptCanHaveTakenEffect(string first, string later, string expected)
    {
        await using var server = ScriptedServer.Answering(Results(Created, Error(first)), Results(Error(later)));
        using var store = Scripted.Connect([server.Address], options => options.InitialBackoff = options.MaxBackoff = TimeSpan.FromSeconds(2));

        Assert.Equal(["Applied", expected], (await store.PutManyAsync(Puts)).Select(BatchTests.Describe));
    }

    [Fact]
    public async Task LostBatch_IsNotRepeatedAsSinglePuts_AtAnOlderServer()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Reset(), ScriptedReply.Problem(404, "not-found"));
        using var store = Scripted.Connect(server);

        var results = await store.PutManyAsync(Enumerable.Range(0, 130).Select(i => Operation.Put($"{i}", "1")));

        Assert.Equal([.. Enumerable.Repeat("Unknown", 128), "Unavailable", "Unavailable"], results.Select(BatchTests.Describe));
        Assert.Equal(2, server.Requests.Count);
    }

    [Fact]
    public async Task OlderServer_GetsOneRequestForEachKey()
    {
        await using var server = new ScriptedServer(request => request.Method switch
        {
            "POST" => ScriptedReply.Problem(404, "not-found"),
            "PUT" => ScriptedReply.Put(1),
            _ => ScriptedReply.Value(request.Target),
        });
        using var store = Scripted.Connect(server);

        Assert.Equal(["Applied", "Applied"], (await store.PutManyAsync(Puts)).Select(BatchTests.Describe));
        Assert.Equal(["/v1/kv/a", "/v1/kv/b"], (await store.GetManyAsync(["a", "b"])).Select(item => item!.GetText()));
    }

    private static string Error(string code) => $$"""{"code":"{{code}}"}""";

    private static ScriptedReply Results(params string[] entries) => ScriptedReply.Of(200, $$"""{"results":[{{string.Join(',', entries)}}],"buckets":64}""");
}
