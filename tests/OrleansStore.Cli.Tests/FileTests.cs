using System.Text;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests;

/// <summary><c>ostore file</c> against a real store. Each test has a directory of its own in the store, and one on disk.</summary>
[Trait("Category", "Integration")]
public sealed class FileTests(ReplicatedStoreFixture real) : IDisposable, IClassFixture<ReplicatedStoreFixture>
{
    private readonly Ostore _ostore = new(real.Addresses);
    private readonly HttpStore _store = real.Connect();
    private readonly TestFolder _folder = new();
    private readonly string _root = $"{TestKeys.Unique()}/";

    [Fact]
    public async Task File_MakesARoundTrip_ThroughPipesAndLocalFiles()
    {
        var bytes = Random.Shared.GetItems<byte>([0, 10, 255], 100_000);
        var put = await _ostore.RunAsync(bytes, default, "file", "put", "-", At("100% a"), "--meta", "Build=7", "--ttl", "1h", "-o", "json");
        Assert.Equal(("created", At("100% a")), (put.Ends(ExitCode.Ok).Json.GetProperty("status").GetString(), put.Json.GetProperty("path").GetString()));

        await RunAsync("get", At("100% a"), _folder.Path);
        await RunAsync("put", Local("100% a"), At("again/"));
        (await _ostore.RunAsync([1, 2], default, "file", "append", "-", At("again/100% a"), "--offset", "100000")).Ends(ExitCode.Ok);

        Assert.Equal([Local("100% a")], Directory.GetFiles(_folder.Path));
        var range = await RunAsync("cat", At("again/100% a"), "--offset", "99990", "--length", "11");
        Assert.Equal([.. bytes[99_990..], (byte)1], range.Bytes);
        var stat = (await RunAsync("stat", At("100% a"), "--copies", "-o", "json")).Json;
        Assert.Equal("7", stat.GetProperty("metadata").GetProperty("build").GetString());
        Assert.InRange(stat.GetProperty("blocks")[0].GetProperty("copies").GetArrayLength(), 2, 3);
    }

    [Fact]
    public async Task Failures_HaveTheExitCodesOfRecords()
    {
        await WriteAsync("a", "b");

        await EndsAsync(ExitCode.NotFound, "get", At("none"), Local("x"));
        await EndsAsync(ExitCode.NotFound, "ls", At("none"));
        await EndsAsync(ExitCode.NotFound, "rm", At("none"));
        await EndsAsync(ExitCode.NotFound, "mv", "-r", At("none"), At("other"));
        await EndsAsync(ExitCode.PreconditionFailed, "put", "-", At("a"), "--if-absent");
        await EndsAsync(ExitCode.PreconditionFailed, "cp", At("a"), At("b"), "--if-absent");
        await EndsAsync(ExitCode.PreconditionFailed, "rm", "-r", _root, "--expect", "1");
        await EndsAsync(ExitCode.Usage, "put", _folder.Path, At("a"));
        await EndsAsync(ExitCode.Usage, "put", "-", _root);
        await EndsAsync(ExitCode.Usage, "rm", "-r", "");
        await EndsAsync(ExitCode.Usage, "rm", "-r", _root, "--if-revision", "1");
        Assert.Empty(Directory.GetFiles(_folder.Path));
        Assert.Equal(["a", "b"], await ListAsync());
    }

    [Fact]
    public async Task Move_KeepsTheFiles_WhenTheTargetIsTheSourceOrOverlapsIt()
    {
        await WriteAsync("d/a", "d/d/a");

        await EndsAsync(ExitCode.Usage, "mv", At("d/a"), At("d/"));
        await EndsAsync(ExitCode.Usage, "mv", "-r", At("d"), At("d/"));
        await EndsAsync(ExitCode.Usage, "mv", "-r", At("d"), At("d/d"));
        await EndsAsync(ExitCode.Usage, "cp", "-r", At("d/d"), At("d"));

        Assert.Equal(["d/a", "d/d/a"], await ListAsync());
    }

    [Fact]
    public async Task Directory_IsMovedDeletedAndRestored_WithoutItsSiblings()
    {
        // One file has already been moved, as after an interruption.
        await WriteAsync("d", "d-1", "d/a", "d/sub/b", "e/moved");
        await RunAsync("mkdir", At("d/empty"));

        await RunAsync("mv", "-r", At("d"), At("e"));
        Assert.Equal(["d", "d-1", "e/a", "e/empty/", "e/moved", "e/sub/b"], await ListAsync());
        Assert.Equal(["e/a", "e/empty/", "e/moved", "e/sub/"], (await RunAsync("ls", At("e"))).Lines.Select(line => line.Split(_root)[1]));
        Assert.Empty((await RunAsync("ls", At("e/empty"))).Lines);
        await RunAsync("rm", "-r", At("e"), "--expect", "4");
        Assert.Equal(["d", "d-1"], await ListAsync());
        Assert.Equal(4, (await RunAsync("undelete", "-r", At("e"), "-o", "json")).Json.GetProperty("files").GetInt32());
    }

    [LinuxFact]
    public async Task Tree_MakesARoundTrip_WithoutFollowingLinks()
    {
        Directory.CreateDirectory(Local("in/sub/empty"));
        await File.WriteAllTextAsync(Local("in/sub/.hidden"), "h");
        await File.WriteAllTextAsync(Local("in/zero"), "");
        Directory.CreateSymbolicLink(Local("in/loop"), _folder.Path);

        Assert.Contains("symbolic link", (await EndsAsync(ExitCode.Failed, "put", "-r", Local("in"), At("t"))).Errors);
        await RunAsync("get", "-r", At("t"), Local("out"));

        Assert.Equal(["sub", "sub/.hidden", "sub/empty", "zero"], LocalEntries("out"));
        Assert.Equal("h", await File.ReadAllTextAsync(Local("out/sub/.hidden")));
    }

    [LinuxFact]
    public async Task Download_StaysInsideItsRoot()
    {
        await WriteAsync("t/..", "t/../escaped", "t//rooted", "t/./dot", "t/link/through", "t/last", "t/a", "t/a-b", "t/a/b", $"t/{new string('n', 300)}");
        Directory.CreateDirectory(Local("out"));
        Directory.CreateSymbolicLink(Local("out/link"), Directory.CreateDirectory(Local("other")).FullName);
        File.CreateSymbolicLink(Local("out/last"), Local("other/target"));

        var result = await EndsAsync(ExitCode.Failed, "get", "-r", At("t"), Local("out"), "-o", "json");

        Assert.Equal((2, 8), (result.Json.GetProperty("files").GetInt32(), result.Json.GetProperty("skipped").GetInt32()));
        Assert.Equal(["other", "out", "out/a", "out/a-b", "out/last", "out/link"], LocalEntries(""));
        await EndsAsync(ExitCode.Usage, "get", At("t/.."), Local("out"));
    }

    [Fact]
    public async Task Download_KeepsTheOldFile_WhenTheBytesAreWrong()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Of(
            200, "wrong", ("ETag", "\"1\""), ("OrleansStore-Crc32c", "e3069283"), ("OrleansStore-Modified", "2026-01-01T00:00:00.000Z")));
        await File.WriteAllTextAsync(Local("a"), "old");

        var result = (await new Ostore(server.Address).RunAsync("file", "get", "a", Local("a"))).Ends(ExitCode.Failed);

        Assert.Contains("checksum", result.Errors);
        Assert.Equal(["a"], LocalEntries(""));
        Assert.Equal("old", await File.ReadAllTextAsync(Local("a")));
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Upload_IsResumed_EvenIfTheLocalFileHasChanged()
    {
        var bytes = new byte[FileLimits.MaxBlockBytes + 5];

        // A second attempt after a slow first one would begin another upload.
        using var patient = real.Connect(static options => options.AttemptTimeout = options.Timeout);
        var begun = await patient.Files.BeginUploadAsync(At("big"), new() { ContentType = "of/first" });
        await begun.WritePartAsync(1, bytes.AsMemory(0, FileLimits.MaxBlockBytes));
        await begun.WritePartAsync(2, bytes.AsMemory(0, 5));
        bytes[^1] = 1;
        await File.WriteAllBytesAsync(Local("big"), bytes);
        Assert.Contains(begun.Id, (await RunAsync("uploads", _root)).Output);

        var result = await new Ostore(real.Addresses) { IsTerminal = true }.RunAsync("file", "put", Local("big"), _root, "--resume", "-o", "json");

        Assert.Equal("of/first", result.Ends(ExitCode.Ok).Json.GetProperty("contentType").GetString());
        Assert.Contains("%", result.Errors);
        var stored = await RunAsync("cat", At("big"));
        Assert.True(bytes.AsSpan().SequenceEqual(stored.Bytes));
        Assert.Empty((await RunAsync("uploads", _root)).Lines);
    }

    [Fact]
    public async Task Changes_AreRefused_UnderALockThatIsLost()
    {
        var held = await _store.AcquireLockAsync(At("lock"));
        await held.ReleaseAsync();

        (await new Ostore(real.Addresses) { Locks = $"{held.Token}" }.RunAsync("file", "put", "-", At("a"))).Ends(ExitCode.PreconditionFailed);

        Assert.Empty(await ListAsync());
    }

    [Fact]
    public async Task Output_HasNoControlCharactersOfAPath()
    {
        await WriteAsync("a\u001b[2J");

        Assert.EndsWith("a.[2J", Assert.Single((await RunAsync("watch", _root, "--initial", "--count", "1")).Lines));
        Assert.EndsWith("a.[2J", Assert.Single((await RunAsync("ls", _root)).Lines));
    }

    [Fact]
    public async Task Bench_MeasuresFiles_AndRemovesThem()
    {
        string[] command = ["bench", "mixed", "--files", "--keys", "4", "--callers", "2", "--duration", "200ms", "--warm-up", "0s", "-n", "b", "-o", "json"];

        var ostore = new Ostore(real.Addresses) { Time = new CountingClock() };

        Assert.True((await ostore.RunAsync(command)).Ends(ExitCode.Ok).Json.TryGetProperty("fileMebibytesPerSecond", out _));

        Assert.Empty(await _store.Namespace("b").Files.ListAsync().ToListAsync());
        Assert.NotEmpty(await _store.Namespace("b").Files.ListAsync("", new() { ListsDeleted = true }).ToListAsync());
    }

    public void Dispose()
    {
        _store.Dispose();
        _folder.Dispose();
    }

    private string At(string path) => _root + path;

    private string Local(string path) => Path.Join(_folder.Path, path);

    private IEnumerable<string> LocalEntries(string path) => Directory.GetFileSystemEntries(Local(path), "*", SearchOption.AllDirectories)
        .Select(entry => Path.GetRelativePath(Local(path), entry)).Order(StringComparer.Ordinal);

    private Task<CliResult> RunAsync(params string[] arguments) => EndsAsync(ExitCode.Ok, arguments);

    private async Task<CliResult> EndsAsync(ExitCode exit, params string[] arguments) => (await _ostore.RunAsync(["file", .. arguments])).Ends(exit);

    private Task<FileWriteResult[]> WriteAsync(params string[] paths) =>
        Task.WhenAll(paths.Select(path => _store.Files.WriteAsync(At(path), Encoding.UTF8.GetBytes(path)).AsTask()));

    private ValueTask<List<string>> ListAsync() => _store.Files.ListAsync(_root).Select(entry => entry.Path[_root.Length..]).ToListAsync();
}
