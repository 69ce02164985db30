using System.Net;
using System.Text;
using System.Text.Json;

namespace OrleansStore.Layers.Tests.Jobs;

/// <summary>Uses queues as a program in another language does.</summary>
[Trait("Category", "Quick")]
public sealed class QueueRouteTests(LayerStore fixture) : IClassFixture<LayerStore>, IDisposable
{
    private readonly HttpClient _http = new() { BaseAddress = fixture.Server.Address, DefaultRequestHeaders = { { "OrleansStore-Timeout", "30000" } } };
    private readonly string _name = $"{Guid.NewGuid():N}";

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Job_IsEnqueuedAndCompletedInTransactions_AndItsQueueIsListed()
    {
        await OkAsync("/v1/txn", $$$"""{"then":[{"put":{"key":"{{{_name}}}/@queue/waiting/0-a","text":"{\"value\":7}"}}]}""");
        Assert.Equal(_name, (await OkAsync($"/v1/queues?prefix={_name}")).GetProperty("items")[0].GetString());
        Assert.Equal($$"""{"name":"{{_name}}","due":1,"delayed":0,"running":0,"dead":0,"oldestAge":"0s"}""", $"{await OkAsync("")}");

        var job = (await OkAsync("claim", """{"wait":"20s"}""")).GetProperty("jobs")[0];

        var key = job.GetProperty("key").GetString();
        Assert.Equal("running", (await OkAsync("renew", $$"""{"key":"{{key}}"}""")).GetProperty("state").GetString());
        var completion = $$$"""{"if":[{"key":"{{{key}}}","exists":true}],"then":[{"delete":{"key":"{{{key}}}"}}]}""";
        await OkAsync("/v1/txn", completion);
        Assert.Equal((7, HttpStatusCode.PreconditionFailed), (job.GetProperty("value").GetInt32(), (await SendAsync("/v1/txn", completion)).Status));
        foreach (var (action, rest) in new[] { ("renew", ""), ("complete", ""), ("release", ""), ("fail", ""","error":"late" """) })
        {
            Assert.Equal("lock-lost", (await SendAsync(action, $$"""{"key":"{{key}}"{{rest}}}""")).Body.GetProperty("code").GetString());
        }
    }

    [Theory]
    [InlineData("""{"value":1}""")]
    [InlineData("""{"value":1,"id":"a"}""")]
    public async Task RepeatedRequests_GetTheirFirstOutcome_EvenAfterTheJobHasMoved(string body)
    {
        var first = $"{await OkAsync("jobs", body, _name)}";
        Assert.Equal(first, $"{await OkAsync("jobs", body, _name)}");
        var receipt = $$"""{"key":"{{(await OkAsync("claim", "")).GetProperty("jobs")[0].GetProperty("key")}}"}""";

        Assert.Equal(first, $"{await OkAsync("jobs", body, _name)}");
        await OkAsync("cancel", receipt, $"cancel-{_name}");
        await OkAsync("cancel", receipt, $"cancel-{_name}");

        Assert.Equal(HttpStatusCode.NotFound, (await SendAsync("cancel", receipt)).Status);
        Assert.Empty(await fixture.Client.DumpAsync(_name));

        // A key that is used again for another job must not lose that silently.
        Assert.Equal(HttpStatusCode.UnprocessableEntity, (await SendAsync("jobs", """{"value":2}""", _name)).Status);
    }

    [Theory]
    [InlineData("cut \\ud83d", "cut \ufffd")]
    [InlineData("\\ude00 \\ud83d\\ude00 \\\\ud83d", "\ufffd \ud83d\ude00 \\ud83d")]
    [InlineData("LONG", "LONG")]
    public async Task Failure_IsRecorded_WhateverItsText(string sent, string stored)
    {
        await OkAsync("jobs", """{"value":1}""");
        var key = (await OkAsync("claim", "")).GetProperty("jobs")[0].GetProperty("key");
        sent = sent == "LONG" ? string.Concat(Enumerable.Repeat("\\u044f", 100_000)) : sent;

        await OkAsync("fail", $$"""{"key":"{{key}}","error":"{{sent}}","permanent":true}""");

        var error = (await OkAsync("jobs?state=dead")).GetProperty("items")[0].GetProperty("error").GetString();
        Assert.Equal(stored == "LONG" ? new string('\u044f', 2000) : stored, error);
    }

    [Fact]
    public async Task Values_ComeBackByteForByte()
    {
        string[] values = ["null", "1.0e400", "\"\\ud800 é<\"", new string('[', 120) + new string(']', 120), $"\"{new string('é', 65_535)}\""];
        foreach (var value in values)
        {
            await OkAsync("jobs", $"\ufeff{{\r\n\"value\": {value}}}");
        }

        var jobs = (await OkAsync("claim", """{"limit":100}""")).GetProperty("jobs");

        Assert.Equal(values, jobs.EnumerateArray().Select(job => job.GetProperty("value").GetRawText()));
    }

    [Theory]
    [InlineData("jobs", "{}", "'value' is missing")]
    [InlineData("jobs", """{"value":1,"dealy":"1h"}""", "'dealy' is unknown")]
    [InlineData("jobs", """{"value":1,"id":""}""", "An id has")]
    [InlineData("jobs", """{"value":1,"delay":"1h","at":"2030-01-01T00:00:00Z"}""", "either")]
    [InlineData("jobs", """{"value":1,"at":"9999-01-01T00:00:00Z"}""", "100 years")]
    [InlineData("jobs", "LARGE", "the limit is 131072")]
    [InlineData("jobs", "DEEP", "nested")]
    [InlineData("claim", """{"limit":101}""", "0 to 100")]
    [InlineData("claim", """{"wait":"2m"}""", "0s to 1m")]
    [InlineData("claim", """{"visibility":"0s"}""", "1s to 1d")]
    [InlineData("claim", """{"maxAttempts":0}""", "an attempt")]
    [InlineData("complete", """{"key":"other/@queue/running/a"}""", "not a receipt")]
    [InlineData("complete", """{"key":"NAME/@queue/waiting/0"}""", "not a receipt")]
    [InlineData("cancel", """{"key":"NAME/@queue/ids/a"}""", "not that of a job")]
    [InlineData("cancel", "{}", "Give one of")]
    [InlineData("cancel", """{"state":"due","id":"a"}""", "Give one of")]
    [InlineData("cancel", """{"state":"due","through":"other"}""", "another selection")]
    [InlineData("cancel", """{"state":"due","through":"1.ZGVhZC8"}""", "another selection")]
    [InlineData("cancel", """{"state":"due","through":"999999999999999999.d2FpdGluZy8x"}""", "another selection")]
    [InlineData("retry", """{"state":"running"}""", "only be cancelled")]
    [InlineData("reschedule", """{"state":"due"}""", "needs 'delay'")]
    [InlineData("jobs?state=lost", null, "The state must be")]
    [InlineData("/v1/queues/a%2F@queue%2Fb", null, "name of a queue")]
    public async Task BadInput_IsExplained_AndChangesNothing(string path, string? body, string cause)
    {
        await fixture.Client.PutTextAsync($"{_name}/@queue/waiting/0", """{"value":1}""").ThrowIfNotApplied();
        var before = await fixture.Client.DumpAsync(_name);
        body = body == "LARGE" ? $$"""{"value":"{{new string('a', 128 * 1024)}}"}"""
            : body == "DEEP" ? $$"""{"value":{{new string('[', 200)}}{{new string(']', 200)}}}"""
            : body?.Replace("NAME", _name, StringComparison.Ordinal);

        var (status, problem) = await SendAsync(path, body);

        Assert.InRange((int)status, 400, 413);
        Assert.Contains(cause, problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
        Assert.Equal(before, await fixture.Client.DumpAsync(_name));
    }

    [Fact]
    public async Task AllJobsOfAState_AreSteeredInPages()
    {
        await fixture.Client.Queue<int>(_name).EnqueueManyAsync(Enumerable.Range(0, 600), TimeSpan.FromDays(1));

        Assert.Equal(600, await SteerAllAsync("retry", "delayed"));
        Assert.Equal(600, await SteerAllAsync("cancel", "waiting"));
        Assert.Empty(await fixture.Client.DumpAsync(_name));
    }

    [Theory]
    [InlineData("delayed", "\"delay\":\"1h\"")]
    [InlineData("delayed", "\"delay\":\"48h\"")]
    [InlineData("waiting", "\"delay\":\"0s\"")]
    [InlineData("waiting", "\"at\":\"2000-01-01T00:00:00Z\"")]
    public async Task ReschedulingAState_MovesEachJobOnce_ToTheSameTime(string state, string time)
    {
        await fixture.Client.Queue<int>(_name).EnqueueManyAsync(Enumerable.Range(0, 600), TimeSpan.FromDays(1));

        Assert.Equal(600, await SteerAllAsync("reschedule", state, $",{time}"));

        var jobs = (await OkAsync("jobs?state=waiting&limit=1000")).GetProperty("items").EnumerateArray().ToArray();
        Assert.Equal(600, jobs.Length);
        Assert.Single(jobs.DistinctBy(job => job.GetProperty("at").GetString()));
    }

    // In queue-jobs-worker, the recovery of stalled jobs could take one whose claim had just been renewed.
    [Fact]
    public async Task RenewalAndTakeover_NeverBothSucceed()
    {
        for (var round = 0; round < 20; round++)
        {
            await OkAsync("jobs", """{"value":1}""");
            var key = (await OkAsync("claim", """{"now":"2100-01-01T00:00:00Z"}""")).GetProperty("jobs")[0].GetProperty("key");
            const string late = "\"now\":\"2100-01-01T00:01:00Z\"";

            var (takeover, renewal) = (OkAsync("claim", $"{{{late}}}"), SendAsync("renew", $$"""{"key":"{{key}}",{{late}}}"""));

            Assert.Equal((await renewal).Status == HttpStatusCode.OK ? 0 : 1, (await takeover).GetProperty("jobs").GetArrayLength());
            Assert.Equal(1, (await OkAsync("cancel", """{"state":"running"}""")).GetProperty("count").GetInt32());
        }
    }

    private async Task<int> SteerAllAsync(string action, string state, string members = "")
    {
        var (count, through) = (0, "");
        do
        {
            var page = await OkAsync(action, $$"""{"state":"{{state}}"{{members}}{{through}}}""");
            count += page.GetProperty("count").GetInt32();
            through = page.TryGetProperty("through", out var next) ? $",\"through\":\"{next}\"" : "";
        }
        while (through.Length > 0);

        return count;
    }

    private async Task<JsonElement> OkAsync(string path, string? body = null, string? idempotencyKey = null)
    {
        var (status, answer) = await SendAsync(path, body, idempotencyKey);
        Assert.True(status == HttpStatusCode.OK, $"{answer}");
        return answer;
    }

    private async Task<(HttpStatusCode Status, JsonElement Body)> SendAsync(string path, string? body = null, string? idempotencyKey = null)
    {
        var target = path.StartsWith('/') ? path : $"/v1/queues/{_name}/{path}".TrimEnd('/');
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, target);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8);
        request.Headers.TryAddWithoutValidation("Idempotency-Key", idempotencyKey is null ? [] : (IEnumerable<string>)[idempotencyKey]);
        using var response = await _http.SendAsync(request);
        return (response.StatusCode, JsonElement.Parse(await response.Content.ReadAsByteArrayAsync(), new JsonDocumentOptions { MaxDepth = 200 }));
    }
}
