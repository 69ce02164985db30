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
    private async Task<string> PassTimeAsync()
    {
        var time = (await ListVersionsAsync()).Max(static version => version.Versioning!.Since);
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
