using OrleansStore.Cli.Tests.Support;
using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Links;
using OrleansStore.Embedded;

namespace OrleansStore.Cli.Tests;

/// <summary><c>ostore disk</c> and <c>ostore file check</c>, through the client library and HTTP to a real datacenter with two disks.</summary>
[Trait("Category", "Integration")]
public sealed class DiskTests : IAsyncLifetime, IDisposable
{
    private readonly TestFolder _folder = new();
    private HostedDatacenter _datacenter = null!;

    public async Task InitializeAsync()
    {
        _datacenter = await HostedDatacenter.StartAsync(new EmbeddedOptions
        {
            Datacenter = "east",
            Peers = new Dictionary<string, PeerEndpoint> { ["east"] = new("127.0.0.1", FreePorts.Take()) },
            DataDirectory = Path.Combine(_folder.Path, "data"),
            BucketCount = 2,
            Blocks = new BlockOptions { Directories = [$"{_folder.Path}/a", $"{_folder.Path}/b"], SweepInterval = TimeSpan.FromSeconds(1) },
        });
    }

    public async Task DisposeAsync() => await _datacenter.DisposeAsync();

    public void Dispose() => _folder.Dispose();

    [Fact, Trait("Category", "Slow")]
    public async Task Disk_IsListedAndDrained_AndTheCheckNamesADamagedFile()
    {
        var bytes = new byte[100_000];
        new Random(1).NextBytes(bytes);
        (await new Ostore([_datacenter.Address]).RunAsync(bytes, CancellationToken.None, "file", "put", "-", "docs/a.bin", "--timeout", "30s"))
            .Ends(ExitCode.Ok);
        var disks = (await RunAsync("disk list -o json", ExitCode.Ok)).Json.GetProperty("disks").EnumerateArray();
        var id = disks.Single(static disk => disk.GetProperty("blocks").GetInt64() == 1).GetProperty("id").GetString();

        Assert.Contains("Drain it instead", (await RunAsync($"disk lost {id}", ExitCode.Failed)).Errors, StringComparison.Ordinal);
        Assert.Matches($"{id} +east +east +drained +0 ", (await RunAsync($"disk drain {id} --wait 1m", ExitCode.Ok)).Output);
        Assert.Matches($"{id} +east +east +active ", (await RunAsync($"disk resume {id}", ExitCode.Ok)).Output);
        await RunAsync($"disk scrub {id}", ExitCode.Ok);
        Assert.Equal(["checked 1 files and 1 blocks: no faults"], (await RunAsync("file check", ExitCode.Ok)).Lines);

        var copy = new DirectoryInfo(_folder.Path).EnumerateFiles("*", SearchOption.AllDirectories)
            .Single(static file => file.Length > 100_000 && file.Name.IndexOf('.', StringComparison.Ordinal) == 32);
        await File.WriteAllBytesAsync(copy.FullName, bytes);

        Assert.Matches("damaged +file +[0-9a-f]{32} +docs/a.bin", (await RunAsync("file check", ExitCode.Failed)).Output);
        Assert.Contains("0 degraded, 1 damaged", (await RunAsync("disk list", ExitCode.Ok)).Lines[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task WrongId_IsExplained()
    {
        Assert.Contains("16 hexadecimal digits", (await RunAsync("disk drain ../x", ExitCode.Usage)).Errors, StringComparison.Ordinal);
        Assert.Contains("no disk 0000000000000001", (await RunAsync("disk lost 0000000000000001", ExitCode.NotFound)).Errors, StringComparison.Ordinal);
    }

    private async Task<CliResult> RunAsync(string line, ExitCode expected) =>
        (await new Ostore([_datacenter.Address]).RunAsync([.. line.Split(' '), "--timeout", "30s"])).Ends(expected);
}
