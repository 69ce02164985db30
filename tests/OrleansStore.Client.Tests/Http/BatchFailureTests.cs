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

        var results = await ResultsAsync(store, Puts, new PutManyOptions { Timeout = hasTimeout ? TimeSpan.FromSeconds(10) : null });

        Assert.All(results, result => Assert.Equal(hasTimeout, result != "Applied"));
    }

    [Theory]
    [InlineData("throttled")]
    [InlineData("outcome-unknown")]
    public async Task Retry_HasOnlyTheOpenPuts_AndTheSameId(string code)
    {
        await using var server = ScriptedServer.Answering(Results(Created, Error(code)), Results(Created));
        using var store = Scripted.Connect(server);

        var results = await ResultsAsync(store, Puts);

        Assert.Equal(["Applied", "Applied"], results);
        Assert.Equal(server.Requests[0].RequestId, server.Requests[1].RequestId);
        Assert.DoesNotContain("\"a\"", server.Requests[1].Text);
    }

    [Theory]
    [InlineData("outcome-unknown", "forbidden", "OutcomeUnknown")]
    [InlineData("outcome-unknown", "precondition-failed", "PreconditionFailed")]
    [InlineData("outcome-unknown", "unavailable", "OutcomeUnknown")]
    [InlineData("throttled", "forbidden", "Forbidden")]
    [InlineData("throttled", "unavailable", "Unavailable")]
    public async Task Put_IsReportedAsFailed_OnlyIfNoAttemptCanHaveTakenEffect(string first, string later, string expected)
    {
        await using var server = ScriptedServer.Answering(Results(Created, Error(first)), Results(Error(later)));
        using var store = Scripted.Connect([server.Address], options => options.InitialBackoff = options.MaxBackoff = TimeSpan.FromSeconds(2));

        Assert.Equal(["Applied", expected], await ResultsAsync(store, Puts));
    }

    [Fact]
    public async Task LostBatch_IsNotRepeatedAsSinglePuts_AtAnOlderServer()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Reset(), ScriptedReply.Problem(404, "not-found"));
        using var store = Scripted.Connect(server);

        var results = await ResultsAsync(store, Enumerable.Range(0, 130).Select(i => Operation.Put($"{i}", "1")));

        Assert.Equal([.. Enumerable.Repeat("OutcomeUnknown", 128), "Unavailable", "Unavailable"], results);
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

        Assert.Equal(["Applied", "Applied"], await ResultsAsync(store, Puts));
        Assert.Equal(["/v1/kv/a", "/v1/kv/b"], (await store.GetManyAsync(["a", "b"])).Select(item => item!.GetText()));
    }

    // A batch returns only if every put has an outcome.
    private static async Task<string[]> ResultsAsync(IStore store, IEnumerable<Operation> puts, PutManyOptions? options = null)
    {
        try
        {
            return [.. (await store.PutManyAsync(puts, options)).Select(static outcome => outcome.GetType().Name)];
        }
        catch (PutManyException failure)
        {
            Assert.Equal(failure.Results.Any(static result => result.Error is OutcomeUnknownException), failure.Code == ErrorCode.OutcomeUnknown);
            return [.. failure.Results.Select(BatchTests.Describe)];
        }
    }

    private static string Error(string code) => $$"""{"code":"{{code}}"}""";

    private static ScriptedReply Results(params string[] entries) => ScriptedReply.Of(200, $$"""{"results":[{{string.Join(',', entries)}}],"buckets":64}""");
}
