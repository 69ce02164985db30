using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests.Queues;

/// <summary><c>ostore queue</c>. Each test has a namespace of its own.</summary>
[Trait("Category", "Integration")]
public sealed class QueueTests(StoreFixture fixture) : IClassFixture<StoreFixture>
{
    private readonly string _namespace = $"n{Guid.NewGuid():N}";

    [Fact]
    public async Task List_CountsTheJobsOfEachQueue_InItsNamespaceAndKeyspace()
    {
        (await new Ostore(fixture.Addresses).RunAsync("keyspace", "create", "work", "--buckets", "1")).Ends(ExitCode.Ok);
        (await new Ostore(fixture.Addresses).RunAsync("queue", "add", "foreign", "1")).Ends(ExitCode.Ok);
        await RunAsync("add", "a/mails", "1");
        await RunAsync("add", "a/mails", "2", "--delay", "1h");
        await RunAsync("add", "b", "3", "--at", "2100-01-01T00:00:00Z");
        await RunAsync("add", "elsewhere", "4", "--keyspace", "work");

        Assert.Matches(@"^QUEUE +DUE +DELAYED +RUNNING +DEAD +OLDEST\na/mails +1 +1 +0 +0 +\d+[sm]\nb +0 +1 +0 +0 +-\n$", (await RunAsync("list")).Output);
        Assert.Equal(["a/mails"], await MembersAsync("name", "list", "a/"));
        Assert.Equal(["elsewhere"], await MembersAsync("name", "list", "--keyspace", "work"));
    }

    [Fact]
    public async Task Jobs_AreOneLineEach_AndCannotControlTheTerminal()
    {
        (await SendAsync("{\n\"n\": 12345678901234567890\r\n}", isTerminal: false, "add", "q", "-", "--id", "a\u001b[2J")).Ends(ExitCode.Ok);
        await BuryAsync("first\n\u001b[31msecond");
        await RunAsync("add", "q", "2");

        var (table, limited) = (await RunAsync("jobs", "q"), await RunAsync("jobs", "q", "--limit", "1", "-o", "json"));

        Assert.Equal(["STATE", "dead", "due"], table.Lines.Select(line => line.Split(' ')[0]));
        Assert.EndsWith("first..[31msecond", table.Lines[1], StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', table.Output);
        Assert.Contains("12345678901234567890", Assert.Single(limited.Lines));
        Assert.Equal("first\n\u001b[31msecond", limited.Json.GetProperty("error").GetString());
        Assert.Contains("Only the first 1 jobs", limited.Errors);
    }

    [Fact]
    public async Task OneJob_IsSelectedByItsListedKey_OrByItsId()
    {
        await RunAsync("add", "q", "1");
        await BuryAsync("no paper");
        var key = (await RunAsync("jobs", "q")).Lines[1].Split(' ').Single(cell => cell.Contains("/@queue/", StringComparison.Ordinal));

        Assert.Equal(["retried 1 jobs"], (await RunAsync("retry", "q", key)).Lines);
        (await SendAsync("", isTerminal: false, "cancel", "q", key)).Ends(ExitCode.NotFound);
        await RunAsync("add", "q", "2", "--id", "two");
        Assert.Contains("still waiting", (await RunAsync("add", "q", "3", "--id", "two")).Output);
        await RunAsync("reschedule", "q", "--id", "two", "--delay", "1h");
        Assert.Equal(["2"], await MembersAsync("value", "jobs", "q", "--state", "delayed"));
        await RunAsync("cancel", "q", "--id", "two");
        Assert.Equal(["1"], await MembersAsync("value", "jobs", "q"));
    }

    [Fact]
    public async Task AllJobsOfAState_AreChanged_OverSeveralPages()
    {
        const int Jobs = 300;
        using var store = fixture.Connect();
        foreach (var numbers in Enumerable.Range(0, Jobs).Chunk(50))
        {
            await Task.WhenAll(numbers.Select(async i =>
                (await store.PutAsync(StoreKey.FromText($"~{_namespace}/q/@queue/dead/0-{i}"), """{"value":1}"""u8.ToArray())).ThrowIfNotApplied()));
        }

        Assert.Equal(Jobs, (await MembersAsync("key", "jobs", "q", "--limit", "1000")).Distinct().Count());
        Assert.Equal([$"retried {Jobs} jobs"], (await RunAsync("retry", "q", "--all")).Lines);
        Assert.Equal([$"rescheduled {Jobs} jobs"], (await RunAsync("reschedule", "q", "--state", "waiting", "--delay", "1h")).Lines);
        Assert.Equal([$"{Jobs}"], await MembersAsync("count", "cancel", "q", "--state", "delayed"));
        Assert.Empty((await RunAsync("jobs", "q")).Lines);
    }

    [Theory]
    [InlineData("purge", "q")]
    [InlineData("cancel", "q", "--state", "due")]
    public async Task Deletion_AsksOnATerminal_AndKeepsOtherQueues(params string[] command)
    {
        await RunAsync("add", "q", "1");
        await RunAsync("add", "q/other", "2");
        await RunAsync("schedule", "q", "daily", "3", "--every", "1d");

        Assert.Contains("The queue q has 1 due,", (await SendAsync("n\n", isTerminal: true, command)).Ends(ExitCode.Failed).Errors);
        Assert.Single(await MembersAsync("value", "jobs", "q"));
        (await SendAsync("y\n", isTerminal: true, command)).Ends(ExitCode.Ok);

        Assert.Empty(await MembersAsync("value", "jobs", "q"));
        Assert.Equal(command[0] == "purge" ? 0 : 1, (await MembersAsync("id", "schedules", "q")).Count);
        Assert.Equal(["2"], await MembersAsync("value", "jobs", "q/other"));
    }

    [Fact]
    public async Task Schedules_AreSetListedAndDeleted()
    {
        await RunAsync("schedule", "q", "a/b", "{}", "--cron", "0 7 * * *", "--zone", "Asia/Tokyo");
        await RunAsync("schedule", "q", "c", "1", "--every", "10m");

        Assert.Matches(@"\na/b +\S+T22:00:00\S*Z +0 7 \* \* \* Asia/Tokyo +\{\}\nc +\S+ +every 10m +1\n$", (await RunAsync("schedules", "q")).Output);
        await RunAsync("unschedule", "q", "a/b");
        (await SendAsync("", isTerminal: false, "unschedule", "q", "a/b")).Ends(ExitCode.NotFound);
        Assert.Equal(["c"], await MembersAsync("id", "schedules", "q"));
    }

    [Theory]
    [InlineData("not JSON", "add", "q", "hello")]
    [InlineData("name of a queue", "add", "", "1")]
    [InlineData("name of a queue", "purge", "q/@queue/dead")]
    [InlineData("exactly one of: key, --all", "retry", "q")]
    [InlineData("exactly one of: key, --id, --state", "cancel", "q")]
    [InlineData("exactly one of: key, --id, --state", "cancel", "q", "--id", "a", "--state", "due")]
    [InlineData("one of due, delayed", "cancel", "q", "--state", "all")]
    [InlineData("exactly one of: --delay, --at", "reschedule", "q", "--id", "a")]
    [InlineData("exactly one of: --cron, --every", "schedule", "q", "s", "1")]
    [InlineData("cannot be empty", "unschedule", "q", "")]
    [InlineData("cron", "schedule", "q", "s", "1", "--cron", "61 * * * *")]
    [InlineData("zone", "schedule", "q", "s", "1", "--cron", "0 7 * * *", "--zone", "Mars/Olympus")]
    public async Task InvalidInput_IsExplained_AndChangesNothing(string message, params string[] command)
    {
        await RunAsync("add", "q", "1", "--id", "a");

        Assert.Contains(message, (await SendAsync("", isTerminal: false, command)).Ends(ExitCode.Usage).Errors);

        Assert.Equal(["due"], await MembersAsync("state", "jobs", "q"));
    }

    /// <summary>Makes a dead job of the only one in the queue q.</summary>
    private async Task BuryAsync(string error)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = fixture.Addresses[0] };
        using var claim = await http.PostAsJsonAsync($"/v1/queues/~{_namespace}%2Fq/claim", new { wait = "30s" });
        var key = (await claim.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("jobs")[0].GetProperty("key");
        using var failed = await http.PostAsJsonAsync($"/v1/queues/~{_namespace}%2Fq/fail", new { key, error, permanent = true });
        failed.EnsureSuccessStatusCode();
    }

    private async Task<List<string>> MembersAsync(string member, params string[] command) =>
        [.. (await RunAsync([.. command, "-o", "json"])).Lines.Select(line => JsonSerializer.Deserialize<JsonElement>(line).GetProperty(member).ToString())];

    private async Task<CliResult> RunAsync(params string[] command) => (await SendAsync("", isTerminal: false, command)).Ends(ExitCode.Ok);

    private Task<CliResult> SendAsync(string input, bool isTerminal, params string[] command) => new Ostore(fixture.Addresses) { IsTerminal = isTerminal }
        .RunAsync(Encoding.UTF8.GetBytes(input), CancellationToken.None, ["queue", .. command, "--namespace", _namespace]);
}
