using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests;

/// <summary>Deletions that are taken back.</summary>
[Trait("Category", "Integration")]
public sealed class UndeleteTests(StoreFixture own) : IClassFixture<StoreFixture>
{
    private readonly Ostore _ostore = new(own.Addresses);

    [Fact]
    public async Task Undelete_BringsBackWhatWasDeleted_AndKeepsWhatIsNew()
    {
        foreach (var key in new[] { "a", "b", "c" })
        {
            (await _ostore.RunAsync("put", "u/" + key, "v")).Ends(ExitCode.Ok);
        }

        (await _ostore.RunAsync("del", "--prefix", "u/", "--expect", "3")).Ends(ExitCode.Ok);
        (await _ostore.RunAsync("put", "u/b", "new")).Ends(ExitCode.Ok);

        Assert.StartsWith("would restore 2 records", (await _ostore.RunAsync("undelete", "u/", "--since", "10m", "--dry-run")).Ends(ExitCode.Ok).Output,
            StringComparison.Ordinal);
        Assert.Equal(["u/b"], (await _ostore.RunAsync("scan", "--prefix", "u/", "--keys-only")).Ends(ExitCode.Ok).Lines);

        var done = (await _ostore.RunAsync("undelete", "u/", "--since", "10m", "-o", "json")).Ends(ExitCode.Ok).Json;
        Assert.Equal((2, 0), (done.GetProperty("count").GetInt32(), done.GetProperty("replaced").GetInt32()));
        Assert.Equal("v", (await _ostore.RunAsync("get", "u/a")).Ends(ExitCode.Ok).Output.TrimEnd());
        Assert.Equal("new", (await _ostore.RunAsync("get", "u/b")).Ends(ExitCode.Ok).Output.TrimEnd());
    }

    [Theory]
    [InlineData("whole", "~whole/")]
    [InlineData("view", "", "--namespace", "view")]
    public async Task Undelete_SkipsAndCountsTheRecordsOfQueues(string space, params string[] selection)
    {
        foreach (var key in new[] { "mail@queue/1", "mails/@queue/running/1", "mails/@queue/waiting/0-1" })
        {
            await RunAsync("put", key, """{"value":1}""", "--namespace", space);
        }

        await RunAsync("del", "--prefix", $"~{space}/", "--expect", "3");

        Assert.StartsWith("would restore 1 records", (await RunAsync(["undelete", .. selection, "--dry-run"])).Output, StringComparison.Ordinal);
        var done = await RunAsync(["undelete", .. selection, "-o", "json"]);

        Assert.Equal((1, 2), (done.Json.GetProperty("count").GetInt32(), done.Json.GetProperty("queueRecords").GetInt32()));
        Assert.Contains("2 records of queues were skipped", done.Errors);
        Assert.Equal(["mail@queue/1"], (await RunAsync("scan", "--keys-only", "--namespace", space)).Lines);
    }

    [Fact]
    public async Task Undelete_KeepsRecordsPermanent_AndListsThoseWhoseLeaseHasEnded()
    {
        await RunAsync("keyspace", "create", "cache", "--buckets", "1", "--default-ttl", "1h");
        var lease = (await RunAsync("lease", "grant", "-k", "cache")).Lines[0];
        await RunAsync("put", "c/permanent", "v", "--ttl", "never", "-k", "cache");
        await RunAsync("put", "c/leased", "v", "--lease", lease, "-k", "cache");
        await RunAsync("del", "--prefix", "c/", "--expect", "2", "-k", "cache");
        await RunAsync("lease", "revoke", lease, "-k", "cache");

        Assert.Contains("not restored: c/leased: its lease has ended", (await RunAsync("undelete", "c/", "-k", "cache")).Errors);

        Assert.DoesNotContain("expires", Assert.Single((await RunAsync("export", "-k", "cache")).Records));
    }

    [Fact]
    public async Task Undelete_RestoresWhatTheHistoryStillHas_AndReportsTheGap()
    {
        await RunAsync("keyspace", "create", "busy", "--buckets", "2", "--history-bytes", "64KiB");
        using var whole = own.Connect();
        var store = whole.InKeyspace("busy");
        for (var i = 0; i < 20; i++)
        {
            (await store.PutAsync(StoreKey.FromText($"b/{i}"), "v"u8.ToArray())).ThrowIfNotApplied();
        }

        await store.DeletePrefixAsync("b/"u8.ToArray());

        // Recent changes may take four times the size of the history.
        for (var i = 0; i < 15; i++)
        {
            (await store.PutAsync(StoreKey.FromText("b/{report}"), new byte[20_000])).ThrowIfNotApplied();
        }

        (await store.PutAsync(StoreKey.FromText("b/{report}late"), "v"u8.ToArray())).ThrowIfNotApplied();
        (await store.DeleteAsync(StoreKey.FromText("b/{report}late"))).ThrowIfNotApplied();
        var since = DateTimeOffset.UtcNow.AddMinutes(-5);
        var refused = await Assert.ThrowsAsync<StoreException>(() => store.UndeletePrefixAsync("b/", since, new UndeleteOptions { IsDryRun = true }).AsTask());
        Assert.Equal(ErrorCode.Compacted, refused.Code);

        var done = (await _ostore.RunAsync("undelete", "b/", "-k", "busy", "-o", "json")).Ends(ExitCode.Failed);

        Assert.Equal(1, done.Json.GetProperty("incompleteBuckets").GetInt32());
        Assert.InRange(done.Json.GetProperty("count").GetInt32(), 2, 20);
        Assert.Contains("In 1 buckets the history reaches back to", done.Errors);
        Assert.NotNull(await store.GetAsync(StoreKey.FromText("b/{report}late")));
    }

    private async Task<CliResult> RunAsync(params string[] arguments) => (await _ostore.RunAsync(arguments)).Ends(ExitCode.Ok);
}
