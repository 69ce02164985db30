using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

/// <summary>put, get and del against a real store.</summary>
[Trait("Category", "Integration"), Trait("Category", "Quick")]
public sealed class RecordTests(ReplicatedStoreFixture real) : IClassFixture<ReplicatedStoreFixture>
{
    private static readonly byte[] AllBytes = [.. Enumerable.Range(0, 256).Select(value => (byte)value), (byte)'\n', 0];

    private readonly Ostore _ostore = new(real.Addresses);

    [Fact]
    public async Task Put_CreatesThenReplaces()
    {
        Assert.StartsWith("created put/twice at revision ", (await _ostore.RunAsync("put", "put/twice", "one")).Ends(ExitCode.Ok).Output);
        Assert.StartsWith("replaced put/twice at revision ", (await _ostore.RunAsync("put", "put/twice", "two")).Ends(ExitCode.Ok).Output);
        Assert.Equal("two", (await _ostore.RunAsync("get", "put/twice")).Ends(ExitCode.Ok).Output);
    }

    [Fact]
    public async Task Get_WritesExactlyTheBytes_PutFromStandardInput()
    {
        (await _ostore.RunAsync(AllBytes, default, "put", "bytes/input", "-")).Ends(ExitCode.Ok);

        Assert.Equal(AllBytes, (await _ostore.RunAsync("get", "bytes/input")).Ends(ExitCode.Ok).Bytes);
    }

    [Fact]
    public async Task Put_TakesWhatComesThroughAPipe_UnlessThatIsNothing()
    {
        var piped = new Ostore(real.Addresses) { IsPiped = true };

        (await piped.RunAsync("of a pipe"u8.ToArray(), default, "put", "bytes/pipe")).Ends(ExitCode.Ok);

        Assert.Equal("of a pipe", (await _ostore.RunAsync("get", "bytes/pipe")).Output);
        Assert.Contains("value is missing", (await piped.RunAsync("put", "bytes/pipe")).Ends(ExitCode.Usage).Errors);
        (await piped.RunAsync("put", "bytes/pipe", "-")).Ends(ExitCode.Ok);
    }

    [Fact]
    public async Task Put_TakesAFileBehindAnAt_AndTextBehindTwoDashes()
    {
        using var folder = new TestFolder();
        var path = Path.Combine(folder.Path, "value");
        await File.WriteAllTextAsync(path, "of a file");

        (await _ostore.RunAsync("put", "bytes/at", "@" + path)).Ends(ExitCode.Ok);
        Assert.Contains("put -- before the key", (await _ostore.RunAsync("put", "bytes/at", "@alice")).Ends(ExitCode.Usage).Errors);
        Assert.Equal("of a file", (await _ostore.RunAsync("get", "bytes/at")).Output);

        foreach (var text in (string[])["@" + path, "@alice", "-"])
        {
            (await _ostore.RunAsync("put", "--timeout", "60s", "--", "bytes/at", text)).Ends(ExitCode.Ok);
            Assert.Equal(text, (await _ostore.RunAsync("get", "bytes/at")).Output);
        }
    }

    [Fact]
    public async Task Get_EndsTheLine_OnATerminalOnly()
    {
        (await _ostore.RunAsync("put", "bytes/line", "x")).Ends(ExitCode.Ok);

        Assert.Equal("x", (await _ostore.RunAsync("get", "bytes/line")).Output);
        Assert.Equal("x\n", (await new Ostore(real.Addresses) { IsTerminal = true }.RunAsync("get", "bytes/line")).Output);
    }

    [Fact]
    public async Task Get_TellsTypeAndBytesInJson_PutFromAFile()
    {
        using var folder = new TestFolder();
        var path = Path.Combine(folder.Path, "value");
        await File.WriteAllBytesAsync(path, AllBytes);
        var put = (await _ostore.RunAsync("put", "bytes/file", "--file", path, "--content-type", "image/x", "--output", "json")).Ends(ExitCode.Ok).Json;

        var got = (await _ostore.RunAsync("get", "bytes/file", "--output", "json")).Ends(ExitCode.Ok).Json;

        Assert.Equal("created", put.GetProperty("operation").GetString());
        Assert.Equal(put.GetProperty("revision").GetUInt64(), got.GetProperty("revision").GetUInt64());
        Assert.Equal("image/x", got.GetProperty("contentType").GetString());
        Assert.Equal(AllBytes, got.GetProperty("value").GetBytesFromBase64());
    }

    [Fact]
    public async Task Get_ShowsWhatAnAnswerHasShown_ThroughAnyDatacenter()
    {
        var put = (await _ostore.RunAsync("put", "seen/a", "1", "--output", "json")).Ends(ExitCode.Ok).Json;
        var position = put.GetProperty("position").GetString()!;
        foreach (var address in real.Addresses)
        {
            var elsewhere = new Ostore([address]);
            Assert.Equal("1", (await elsewhere.RunAsync("get", "seen/a", "--after", position)).Ends(ExitCode.Ok).Output);
            Assert.Contains(
                "seen/a", (await elsewhere.RunAsync("get", "--prefix", "seen/", "--after", position)).Ends(ExitCode.Ok).Output, StringComparison.Ordinal);
            Assert.NotEqual("", (await elsewhere.RunAsync("get", "seen/a", "--max-stale", "10s", "--output", "json")).Ends(ExitCode.Ok)
                .Json.GetProperty("position").GetString());
            Assert.Contains("seen/a", (await elsewhere.RunAsync("scan", "seen/", "--max-stale", "1ms")).Ends(ExitCode.Ok).Output, StringComparison.Ordinal);
        }

        (await _ostore.RunAsync("get", "seen/a", "--after", position[..^1])).Ends(ExitCode.Usage);
        (await _ostore.RunAsync("get", "seen/a", "--max-stale", "0s")).Ends(ExitCode.Usage);
        (await _ostore.RunAsync("scan", "seen/", "--max-stale", "5s", "--consistency", "eventual")).Ends(ExitCode.Usage);
    }

    [Theory]
    [InlineData("any/a%00b%25", "any/a%00b%25")]
    [InlineData("any/..", "any/..")]
    [InlineData("any/ü x", "any/ü%20x")]
    [InlineData("any/%C3%BC%C3", "any/ü%C3")]
    [InlineData("any/%E2%80%AEx", "any/%E2%80%AEx")]
    public async Task Key_CanBeAnyBytes(string typed, string shown)
    {
        Assert.StartsWith($"created {shown} at", (await _ostore.RunAsync("put", typed, "v")).Ends(ExitCode.Ok).Output);
        Assert.Equal("v", (await _ostore.RunAsync("get", shown)).Ends(ExitCode.Ok).Output);
        Assert.StartsWith($"deleted {shown} at", (await _ostore.RunAsync("del", shown)).Ends(ExitCode.Ok).Output);
    }

    [Theory]
    [InlineData("AP+8")]
    [InlineData("AP-8")]
    public async Task Key_CanBeBase64(string typed)
    {
        (await _ostore.RunAsync("put", typed, "v", "--key-base64")).Ends(ExitCode.Ok);

        Assert.Equal("v", (await _ostore.RunAsync("get", "%00%FF%BC")).Ends(ExitCode.Ok).Output);
    }

    [Fact]
    public async Task Write_EndsWith4_WhenItsConditionDoesNotHold()
    {
        var revision = (await _ostore.RunAsync("put", "if/a", "one", "--if-absent", "--output", "json")).Ends(ExitCode.Ok).Json.GetProperty("revision")
            .GetUInt64();

        foreach (var condition in new[] { "--if-absent", $"--if-revision={revision + 1}" })
        {
            var refused = (await _ostore.RunAsync("put", "if/a", "two", condition, "--output", "json")).Ends(ExitCode.PreconditionFailed);
            Assert.Equal("precondition-failed", refused.Json.GetProperty("status").GetString());
            Assert.Contains("if/a", refused.Errors);
            Assert.Contains($"at revision {revision}.", refused.Errors);
            Assert.Equal(revision, refused.Json.GetProperty("presentRevision").GetUInt64());
        }

        (await _ostore.RunAsync("put", "if/none", "x", "--if-exists")).Ends(ExitCode.PreconditionFailed);
        (await _ostore.RunAsync("del", "if/none", "--if-exists")).Ends(ExitCode.PreconditionFailed);
        (await _ostore.RunAsync("del", "if/a", $"--if-revision={revision + 1}")).Ends(ExitCode.PreconditionFailed);
        Assert.Equal("one", (await _ostore.RunAsync("get", "if/a")).Output);
        (await _ostore.RunAsync("put", "if/a", "two", $"--if-revision={revision}")).Ends(ExitCode.Ok);
        (await _ostore.RunAsync("del", "if/a", "--if-exists")).Ends(ExitCode.Ok);
    }

    [Fact]
    public async Task Reads_EndWith3_WhenThereIsNoRecord()
    {
        var got = (await _ostore.RunAsync("get", "nobody")).Ends(ExitCode.NotFound);
        var deleted = (await _ostore.RunAsync("del", "nobody", "--output", "json")).Ends(ExitCode.NotFound);

        Assert.Empty(got.Bytes);
        Assert.Contains("nobody", got.Errors);
        Assert.Equal("not-found", deleted.Json.GetProperty("status").GetString());
        Assert.StartsWith(
            "{\"code\":\"not-found\",", (await _ostore.RunAsync("get", "nobody", "--output", "json")).Ends(ExitCode.NotFound).Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keys_MayLookLikeOtherToolsOptions()
    {
        foreach (var key in (string[])["/h", "/?"])
        {
            (await _ostore.RunAsync("put", key, "a value")).Ends(ExitCode.Ok);
            Assert.Equal("a value", (await _ostore.RunAsync("get", key)).Ends(ExitCode.Ok).Output);
        }
    }

    [Fact]
    public async Task Put_HappensOnce_UnderOneIdempotencyKey()
    {
        var first = (await _ostore.RunAsync("put", "once", "a", "--idempotency-key", "once-1")).Ends(ExitCode.Ok);
        (await _ostore.RunAsync("put", "once", "b")).Ends(ExitCode.Ok);

        Assert.Equal(first.Output, (await _ostore.RunAsync("put", "once", "a", "--idempotency-key", "once-1")).Ends(ExitCode.Ok).Output);
        Assert.Equal("b", (await _ostore.RunAsync("get", "once")).Output);
        Assert.Contains("--idempotency-key", (await _ostore.RunAsync("put", "once", "c", "--idempotency-key", "once-1")).Ends(ExitCode.Failed).Errors);
    }

    [Fact]
    public async Task Namespace_HasItsOwnKeys()
    {
        (await _ostore.RunAsync("put", "here", "inside", "--namespace", "billing")).Ends(ExitCode.Ok);

        (await _ostore.RunAsync("get", "here")).Ends(ExitCode.NotFound);
        Assert.Equal("inside", (await _ostore.RunAsync("get", "here", "--namespace", "billing")).Ends(ExitCode.Ok).Output);
        Assert.Equal("inside", (await _ostore.RunAsync("get", "~billing/here")).Ends(ExitCode.Ok).Output);
    }

    [Fact]
    public async Task EventualGet_IsServed()
    {
        (await _ostore.RunAsync("put", "eventual", "v")).Ends(ExitCode.Ok);

        await Until.TrueAsync("the replica at hand has the record", async () => (await _ostore.RunAsync("get", "eventual", "--eventual")).Output == "v");
    }

    [Fact]
    public async Task Put_SaysWhatIsWrong_WhenTheValueIsTooLong()
    {
        var refused = (await _ostore.RunAsync(new byte[StoreLimits.DefaultMaxValueBytes + 1], default, "put", "long", "-")).Ends(ExitCode.Usage);
        Assert.Contains("1 MiB", refused.Errors);

        Assert.Contains("larger than the limit",
            (await _ostore.RunAsync(new byte[StoreLimits.MaxValueBytes + 1], default, "put", "long", "-")).Ends(ExitCode.Usage).Errors);
    }

    [Fact]
    public async Task Outcome_TellsEveryFate()
    {
        (await _ostore.RunAsync("put", "fate", "a", "--idempotency-key", "fate-1")).Ends(ExitCode.Ok);
        (await _ostore.RunAsync("put", "fate", "b", "--if-absent", "--idempotency-key", "fate-2")).Ends(ExitCode.PreconditionFailed);

        Assert.StartsWith("applied at revision", (await _ostore.RunAsync("outcome", "fate", "fate-1")).Ends(ExitCode.Ok).Output);
        Assert.Equal(
            "applied", (await _ostore.RunAsync("outcome", "fate", "k:fate-1", "--output", "json")).Ends(ExitCode.Ok).Json.GetProperty("outcome").GetString());
        Assert.StartsWith("rejected", (await _ostore.RunAsync("outcome", "fate", "fate-2")).Ends(ExitCode.Ok).Output);
        Assert.StartsWith("never-applied", (await _ostore.RunAsync("outcome", "fate", "fate-3")).Ends(ExitCode.Ok).Output);

        Assert.StartsWith(
            "never-applied", (await _ostore.RunAsync("outcome", "fate", "fate-4", "--first-sent", "2026-01-31T13:00:00+01:00")).Ends(ExitCode.Ok).Output);
        Assert.Contains("2026-01-31T12:00:00Z", (await _ostore.RunAsync("outcome", "fate", "fate-5", "--first-sent", "yesterday")).Ends(ExitCode.Usage).Errors);

        // It was settled: now it may not happen any more.
        Assert.Contains("new --idempotency-key", (await _ostore.RunAsync("put", "fate", "c", "--idempotency-key", "fate-3")).Ends(ExitCode.Failed).Errors);
    }
}
