using System.Text;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests;

/// <summary>The commands of <c>ostore file</c> for versions. Each test has a top-level directory of its own.</summary>
[Trait("Category", "Integration")]
public sealed class FileVersionTests(ReplicatedStoreFixture real) : IDisposable, IClassFixture<ReplicatedStoreFixture>
{
    private readonly Ostore _ostore = new(real.Addresses);
    private readonly HttpStore _store = real.Connect();
    private readonly string _root = $"{TestKeys.Unique()}/";

    private StoreFiles Files => _store.Files;

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task Rewind_BringsTheStateBack_DestroysNothing_AndCanBeRepeated()
    {
        await WriteAsync("good", "early");
        await RunAsync("versioning", _root, "--set", "enabled");
        await WriteAsync("good", "same", "deleted", "replaced", "absent");
        await Files.DeleteAsync(_root + "absent");
        var time = await PassTimeAsync();
        await WriteAsync("evil", "early", "replaced", "absent", "new");
        await Files.DeleteAsync(_root + "deleted");
        var before = await ListVersionsAsync();

        Assert.Equal(["would have restored 3 files: 12 bytes; deleted 2; kept 1 existing"], (await RunAsync("rewind", _root, "--to", time, "--dry-run")).Lines);
        Assert.Equal(["restored 3 files: 12 bytes; deleted 2; kept 1 existing"], (await RunAsync("rewind", _root, "--to", time)).Lines);
        Assert.Equal(["restored 0 files: 0 bytes; kept 4 existing"], (await RunAsync("rewind", _root, "--to", time)).Lines);

        Assert.Equal(["deleted=good", "early=good", "replaced=good", "same=good"], await ReadAllAsync());
        Assert.Equal(before.Count + 5, (await ListVersionsAsync()).Count);
    }

    [Fact]
    public async Task Rewind_ReplacesAForgeryWithTheSameChecksum()
    {
        // The second file differs from the first by the polynomial of CRC-32C.
        await RunAsync("versioning", _root, "--set", "enabled");
        var original = (await Files.WriteAsync(_root + "a", new byte[5])).File;
        var time = await PassTimeAsync();
        Assert.Equal(original.Crc32C, (await Files.WriteAsync(_root + "a", Convert.FromHexString("F176EC0501"))).File.Crc32C);

        await RunAsync("rewind", _root, "--to", time);

        Assert.Equal(new byte[5], (await RunAsync("cat", _root + "a")).Bytes);
    }

    [Fact]
    public async Task Rewind_IsRefused_UnlessVersioningIsEnabled()
    {
        await WriteAsync("kept", "a");
        await EndsAsync(ExitCode.PreconditionFailed, "rewind", _root, "--to", "2001-01-01T00:00:00Z");
        await RunAsync("versioning", _root, "--set", "suspended");
        await EndsAsync(ExitCode.PreconditionFailed, "rewind", _root, "--to", "2001-01-01T00:00:00Z");

        Assert.Equal(["a=kept"], await ReadAllAsync());
    }

    [Fact]
    public async Task Rewind_IsRefused_ForATimeBeforeVersioningBegan_UnlessForced()
    {
        await RunAsync("versioning", _root, "--set", "enabled");
        await WriteAsync("kept", "a");

        Assert.Contains("began only at", (await EndsAsync(ExitCode.PreconditionFailed, "rewind", _root, "--to", "2001-01-01T00:00:00Z")).Errors);
        Assert.Equal(["a=kept"], await ReadAllAsync());

        await RunAsync("rewind", _root, "--to", "2001-01-01T00:00:00Z", "--force");
        Assert.Empty(await ReadAllAsync());
    }

    [Fact]
    public async Task Rewind_IsRefused_IfAFileWasReplacedWhileVersioningWasSuspended()
    {
        await RunAsync("versioning", _root, "--set", "suspended");
        await WriteAsync("first", "a");
        var time = await PassTimeAsync();
        await WriteAsync("edited", "a");
        await RunAsync("versioning", _root, "--set", "enabled");

        Assert.Contains("changed without versioning", (await EndsAsync(ExitCode.PreconditionFailed, "rewind", _root, "--to", time)).Errors);

        Assert.Equal(["a=edited"], await ReadAllAsync());
    }

    [Fact]
    public async Task Rewind_MakesFilesPermanent_AndChecksTheQuotaFirst()
    {
        var name = $"k{Guid.NewGuid():N}";
        var policy = new KeyspacePolicy { DefaultTimeToLive = TimeSpan.FromHours(1), QuotaFileBytes = 2500 };
        await _store.CreateKeyspaceAsync(name, new KeyspaceOptions { Buckets = 1, Policy = policy });
        var files = _store.InKeyspace(name).Files;
        await RunAsync("versioning", _root, "--set", "enabled", "--keyspace", name);
        var time = await PassAsync((await files.WriteAsync(_root + "a", new byte[1000])).File.Modified);
        await files.WriteAsync(_root + "a", new byte[1001]);

        var refused = await EndsAsync(ExitCode.Unavailable, "rewind", _root, "--to", time, "--keyspace", name);
        Assert.Matches("(?s)need 1000 bytes.*--quota-file-bytes", refused.Errors);

        (await _ostore.RunAsync("keyspace", "set", name, "--quota-file-bytes", "none")).Ends(ExitCode.Ok);
        await RunAsync("rewind", _root, "--to", time, "--keyspace", name);
        Assert.True(await files.GetInfoAsync(_root + "a") is { Size: 1000, ExpiresAt: null });
        Assert.Equal(["restored 0 files: 0 bytes; kept 1 existing"], (await RunAsync("rewind", _root, "--to", time, "--keyspace", name)).Lines);
    }

    [Theory, InlineData("", "", true), InlineData("", "ab", false), InlineData(null, null, false)]
    public void Rewind_KeepsAFile_OnlyIfItsStoredHeadersAreKnownToBeEqual(string? wanted, string? present, bool isKept)
    {
        Assert.Equal(isKept, Cli.Files.FileRewind.LooksRestored(new(Version(present), Version(wanted), Version(present))));

        static StoreFileInfo Version(string? digest) => new() { Path = "a/b", Size = 1, Versioning = new() { AttributeDigest = digest } };
    }

    [Theory, InlineData(false, "wanted=x"), InlineData(true, "old=x,wanted=x")]
    public async Task Undelete_LeavesTheDeletionsKnownToARewind_UnlessItRemovesTheMarkers(bool removesMarkers, string expected)
    {
        await RunAsync("versioning", _root, "--set", "enabled");
        await WriteAsync("x", "old", "wanted");
        await Files.DeleteAsync(_root + "old");
        var time = await PassTimeAsync();
        await Files.DeleteAsync(_root + "wanted");

        await RunAsync(["undelete", "-r", _root, .. removesMarkers ? (string[])["--remove-markers"] : []]);
        await RunAsync("rewind", _root, "--to", time);

        Assert.Equal(expected.Split(','), await ReadAllAsync());
    }

    [Fact]
    public async Task Undelete_RemovesTheMarkersOnlyOnRequest_IfCopiesWouldExceedTheQuota()
    {
        var name = $"k{Guid.NewGuid():N}";
        await _store.CreateKeyspaceAsync(name, new() { Buckets = 1, Policy = new() { QuotaFileBytes = 5000 } });
        var (files, paths) = (_store.InKeyspace(name).Files, (string[])["docs/a", "docs/b", "docs/c"]);
        await RunAsync("versioning", "docs/", "--set", "enabled", "--keyspace", name);
        foreach (var path in paths)
        {
            await files.WriteAsync(path, new byte[1000]);
            await files.DeleteAsync(path);
        }

        var refused = await _ostore.RunAsync("file", "undelete", "-r", "docs/", "--keyspace", name);
        Assert.Contains("--remove-markers", refused.Errors);
        Assert.Null(await files.GetInfoAsync(paths[0]));

        await RunAsync("undelete", "-r", "docs/", "--keyspace", name, "--remove-markers");
        Assert.Equal(paths, await files.ListAsync("docs/", new() { ListsVersions = true }).Select(entry => entry.Path).Where(paths.Contains).ToArrayAsync());
    }

    [Fact]
    public async Task DefaultRetention_Stays_UnlessItsModeIsSetToNone()
    {
        await RunAsync("versioning", _root, "--set", "locked", "--mode", "governance", "--days", "30");

        Assert.Contains("governance, 30 days", (await RunAsync("versioning", _root, "--set", "locked")).Output);
        Assert.DoesNotContain("retention", (await RunAsync("versioning", _root, "--set", "locked", "--mode", "none")).Output);
    }

    [Fact]
    public async Task Undelete_FindsFilesByTheirMarkers_AndInTheHistory()
    {
        await WriteAsync("x", "unversioned", "marked", "present");
        await Files.DeleteAsync(_root + "unversioned");
        await EndsAsync(ExitCode.Usage, "undelete", "-r", _root, "--since", "1h");
        await RunAsync("versioning", _root, "--set", "enabled");
        await Files.DeleteAsync(_root + "marked");

        Assert.Equal(["would have restored 1 files: 1 bytes; left 2 alone"], (await RunAsync("undelete", "-r", _root, "--since", "1h", "--dry-run")).Lines);
        await Until.TrueAsync(
            "the marker is too old for --since",
            async () => (await _ostore.RunAsync("file", "undelete", "-r", _root, "--since", "1s", "--dry-run")).Errors.Contains("all 3 were left alone"));
        Assert.Equal(["restored 2 files: 2 bytes; left 1 alone"], (await RunAsync("undelete", "-r", _root)).Lines);

        Assert.Equal(["marked=x", "present=x", "unversioned=x"], await ReadAllAsync());
    }

    [Fact]
    public async Task Lock_IsShown_AndOnlyTheMarkerCanBeRemoved()
    {
        var path = _root + "a";
        Assert.Contains("compliance, 3 days", (await RunAsync("versioning", _root, "--set", "locked", "--mode", "compliance", "--days", "3")).Output);
        await WriteAsync("x", "a");
        await RunAsync("protect", path, "--legal-hold", "on");
        Assert.Matches("retained until .*, compliance; legal hold", (await RunAsync("stat", path)).Output);
        await RunAsync("rm", path);
        var numbers = (await ListVersionsAsync()).ConvertAll(static version => $"{version.Revision.Value}");

        Assert.Matches("(?s)is a delete marker.*file versions", (await EndsAsync(ExitCode.Failed, "cat", path, "--revision", numbers[0])).Errors);
        Assert.Contains("is a delete marker", (await EndsAsync(ExitCode.Failed, "undelete", path, "--revision", numbers[0])).Errors);
        await EndsAsync(ExitCode.Forbidden, "rm-version", path, "--revision", numbers[1], "--bypass-governance");
        await EndsAsync(ExitCode.NotFound, "rm-version", path, "--revision", numbers[0]);
        await RunAsync("rm-version", path, "--revision", numbers[0], "--marker");

        Assert.Equal(["a=x"], await ReadAllAsync());
    }

    /// <summary>Returns a time after all versions so far, once it has passed.</summary>
    private async Task<string> PassTimeAsync() => await PassAsync((await ListVersionsAsync()).Max(static version => version.Versioning!.Since));

    private async Task<string> PassAsync(DateTimeOffset time)
    {
        await Until.TrueAsync("the clock has advanced", () => real.Clock.GetUtcNow() > time.AddMilliseconds(1));
        return new WallTime(time.ToUnixTimeMilliseconds()).ToString();
    }

    private Task<CliResult> RunAsync(params string[] arguments) => EndsAsync(ExitCode.Ok, arguments);

    private async Task<CliResult> EndsAsync(ExitCode exit, params string[] arguments) => (await _ostore.RunAsync(["file", .. arguments])).Ends(exit);

    private Task<FileWriteResult[]> WriteAsync(string text, params string[] names) =>
        Task.WhenAll(names.Select(name => Files.WriteAsync(_root + name, Encoding.UTF8.GetBytes(text)).AsTask()));

    private ValueTask<List<StoreFileInfo>> ListVersionsAsync() =>
        Files.ListAsync(_root, new() { ListsVersions = true }).Select(static entry => entry.File!).ToListAsync();

    private async Task<string[]> ReadAllAsync()
    {
        var paths = await Files.ListAsync(_root).Select(static entry => entry.Path).Where(path => path != _root).ToListAsync();
        return await Task.WhenAll(paths.Select(async path => $"{path[_root.Length..]}={(await RunAsync("cat", path)).Output}"));
    }
}
