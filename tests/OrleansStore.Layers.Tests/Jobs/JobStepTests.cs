using System.Text.Json;

namespace OrleansStore.Layers.Tests.Jobs;

/// <summary>Enqueues, cancels and completes jobs in transactions, as steps and as the records of release 0.9.</summary>
public sealed class JobStepTests(LayerStore fixture) : IClassFixture<LayerStore>, IDisposable
{
    private readonly RestCaller _rest = new(fixture.Server.Address);
    private readonly string _name = $"{Guid.NewGuid():N}";

    private JobQueue<int> Queue => fixture.Client.Queue<int>(_name);

    public void Dispose() => _rest.Dispose();

    [Fact, Trait("Category", "Quick")]
    public async Task StepsWithAnId_SeeEachOther_AndTheWaitingJob()
    {
        var first = await RunAsync("{'enqueue':{Q,'value':1,'id':'a b','delay':'4h'}},{'enqueue':{Q,'value':2,'id':'a b'}}");
        var token = first.Json.GetProperty("results")[0].GetProperty("token").GetString();
        Assert.Equal($"[{{'added':true,'token':'{token}'}},{{'added':false,'token':'{token}'}}]", first.Results);
        var waiting = Assert.Single((await Queue.ListAsync(JobState.Delayed)).Items);
        Assert.Equal((1, token), (waiting.Value, waiting.Token));
        Assert.Equal("412 precondition-failed", (await TransactAsync("{'if':[{Q,'id':'a b','exists':false}]}")).Problem);

        var second = await RunAsync(
            "{'cancelJob':{Q,'id':'a b'}},{'cancelJob':{Q,'id':'a b'}},{'enqueue':{Q,'value':3,'id':'a b','at':'2100-01-01T00:00:00.123Z'}}");

        Assert.StartsWith("[{'outcome':'deleted'},{'outcome':'missing'},{'added':true", second.Results);
        var listed = (await _rest.SendAsync("GET", $"/v1/queues/{_name}/jobs?state=waiting")).Json.GetProperty("items").EnumerateArray().Single();
        Assert.Equal((3, "2100-01-01T00:00:00.123Z"), (listed.GetProperty("value").GetInt32(), listed.GetProperty("at").GetString()));
        Assert.Equal("[{'outcome':'deleted'}]", (await RunAsync($"{{'cancelJob':{{Q,'key':'{listed.GetProperty("key")}'}}}}")).Results);
        Assert.Empty(await fixture.Client.ScanAsync(_name).ToListAsync());
    }

    [Fact, Trait("Category", "Quick")]
    public async Task Completion_OfAJobThatAnotherWorkerHolds_WritesNothing()
    {
        await RunAsync("{'enqueue':{Q,'value':null,'id':null,'delay':null}}");
        var lost = await ClaimAsync("{}");
        var held = await ClaimAsync("""{"now":"2100-01-01T00:00:00Z"}""");

        Assert.Equal("412 lock-lost", (await CompleteAsync(lost)).Problem);
        Assert.Equal("[{'value':1},{'outcome':'deleted'}]", (await CompleteAsync(held)).Results);
        Assert.Equal("412 lock-lost", (await CompleteAsync(held)).Problem);

        Assert.Equal("1", Assert.Single(await fixture.Client.ScanAsync(_name).ToListAsync()).GetText());

        Task<RestCaller.Answer> CompleteAsync(JsonElement job) =>
            RunAsync("{'increment':{'key':'NAME/done'}},{'completeJob':{Q,'key':'" + job.GetProperty("key") + "'}}");
    }

    [Theory, Trait("Category", "Quick")]
    [InlineData("{'enqueue':{Q}}", "'value' is missing")]
    [InlineData("{'enqueue':{'value':1}}", "'queue' is missing")]
    [InlineData("{'enqueue':{'queue':'a/@queue/b','value':1}}", "name of a queue")]
    [InlineData("{'enqueue':{Q,'value':1,'id':''}}", "An id has")]
    [InlineData("{'enqueue':{Q,'value':1,'delay':'1s','at':'2100-01-01T00:00:00Z'}}", "either 'delay' or 'at'")]
    [InlineData("{'enqueue':{Q,'value':1,'at':'9000-01-01T00:00:00Z'}}", "100 years")]
    [InlineData("{'cancelJob':{Q}}", "either 'id' or 'key'")]
    [InlineData("{'cancelJob':{Q,'key':'NAME/@queue/ids/a'}}", "not that of a job")]
    [InlineData("{'completeJob':{Q,'key':'other/@queue/running/a'}}", "not a receipt")]
    [InlineData("{'put':{'key':'NAME/@queue/waiting/21000101T000000.000Z-a','text':'{}'}}", "20300131T120000.0000000Z")]
    [InlineData("{'put':{'key':'NAME/@queue/waiting/2100-01-01T00:00:00.000Z-a','text':'{}'}}", "No queue can use")]
    [InlineData("{'put':{'key':'NAME/@queue/wating/0-a','text':'{}'}}", "No queue can use")]
    public async Task BadStep_IsRefused_AndWritesNothing(string step, string message)
    {
        var answer = await RunAsync("{'put':{'key':'NAME/a','text':''}}," + step);

        Assert.Equal("400 bad-request", answer.Problem);
        Assert.Contains(message, answer.Json.GetProperty("detail").GetString());
        Assert.Empty(await fixture.Client.ScanAsync(_name).ToListAsync());
    }

    [Fact, Trait("Category", "Quick")]
    public async Task JobThatIsPutAsARecord_HasItsId_AndNoDefaultExpiry()
    {
        await fixture.Client.CreateKeyspaceAsync($"k{_name}", new KeyspaceOptions { Policy = new() { DefaultTimeToLive = TimeSpan.FromHours(1) } });
        var store = fixture.Client.InKeyspace($"k{_name}");
        const string Named = """{"value":1,"id":"a"}""";

        await store.WriteAsync("q/@queue/waiting/0-x", """{"value":0}""");
        await store.WriteAsync("q/@queue/waiting/21000101T000000.0000000Z-y", Named);
        await store.WriteAsync("q/@queue/waiting/21000101T000000.0000000Z-y", Named);

        Assert.All(await store.ScanAsync().ToListAsync(), record => Assert.Null(record.ExpiresAt));
        await Assert.ThrowsAsync<StoreException>(() => store.WriteAsync("q/@queue/waiting/0-z", Named));
        Assert.False(await store.Queue<int>("q").EnqueueAsync(2, id: "a"));
        Assert.True(await store.Queue<int>("q").CancelAsync("a"));
        Assert.Equal(1, (await store.CountAsync("q/")).Count);
    }

    [Fact, Trait("Category", "Quick")]
    public async Task Round_CancelsAndEnqueuesOneIdInTurn()
    {
        await Queue.EnqueueAsync(1, id: "a");

        var answers = await fixture.Client.TransactAsync(async tx => new[]
        {
            await Queue.In(tx).EnqueueAsync(2, id: "a"), await Queue.In(tx).CancelAsync("a"), await Queue.In(tx).EnqueueAsync(3, id: "a"),
            await Queue.In(tx).CancelAsync("a"), await Queue.In(tx).CancelAsync("a"), await Queue.In(tx).EnqueueAsync(4, id: "a"),
        });

        Assert.Equal([false, true, true, true, false, true], answers);
        Assert.Equal(4, Assert.Single((await Queue.ListAsync(JobState.Due)).Items).Value);
    }

    [Fact, Trait("Category", "Integration")]
    public async Task OverHttp_AWrongClockOfTheClientDoesNotMoveAJob()
    {
        using var server = new StoreFixture { Mode = AccessMode.On, BucketCount = 4 };
        await server.InitializeAsync();
        try
        {
            await EnqueueWithAWrongClockAsync(server.Administrator);
        }
        finally
        {
            await server.DisposeAsync();
        }
    }

    [Fact, Trait("Category", "Slow")]
    public async Task OverGrains_AWrongClockOfTheClientDoesNotMoveAJob()
    {
        await using var clusters = await ThreeClusters.StartAsync();

        await EnqueueWithAWrongClockAsync(clusters.Client(0).Namespace("client"));
        await EnqueueWithAWrongClockAsync(clusters.InSilo(1).Namespace("silo"));
    }

    private static async Task EnqueueWithAWrongClockAsync(IStore store)
    {
        var (queue, delay, started) = (store.Queue<int>("timers", new LateClock()), TimeSpan.FromHours(4), DateTimeOffset.UtcNow);

        await queue.EnqueueAsync(1, delay);
        await queue.EnqueueAsync(2, delay, "a");
        await queue.EnqueueManyAsync([3, 4], delay);
        await store.TransactAsync(async tx =>
        {
            queue.In(tx).Enqueue(5, delay);
            Assert.Equal((false, true), (await queue.In(tx).EnqueueAsync(0, delay, "a"), await queue.In(tx).EnqueueAsync(6, delay, "b")));
        });

        var jobs = (await store.Queue<int>("timers").ListAsync(JobState.Delayed)).Items;
        Assert.Equal([1, 2, 3, 4, 5, 6], jobs.Select(static job => job.Value).Order());
        Assert.All(jobs, job => Assert.InRange(job.Time - delay, started.AddSeconds(-1), DateTimeOffset.UtcNow.AddSeconds(1)));
    }

    private async Task<JsonElement> ClaimAsync(string body) => (await _rest.SendAsync("POST", $"/v1/queues/{_name}/claim", body)).Json.GetProperty("jobs")[0];

    private Task<RestCaller.Answer> RunAsync(string steps) => TransactAsync($"{{'then':[{steps}]}}");

    private Task<RestCaller.Answer> TransactAsync(string body) =>
        _rest.TransactAsync(body.Replace("{Q", "{'queue':'NAME'", StringComparison.Ordinal).Replace("NAME", _name, StringComparison.Ordinal));

    private sealed class LateClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddDays(-1);
    }
}
