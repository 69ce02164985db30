using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Xunit.Abstractions;

namespace OrleansStore.Integration;

/// <summary>How the program starts and ends, as those see it who start it.</summary>
[Trait("Category", "Integration")]
public sealed class StartTests(ITestOutputHelper output) : IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly int _peerPort = FreePorts.Take(Cluster.Size);

    public void Dispose() => _folder.Dispose();

    [LinuxFact]
    public async Task Program_KeepsItsDataInTheCallersFolder_RefusesOtherSettingsForThem_AndServesThemAgain()
    {
        var watch = Stopwatch.StartNew();
        await using (var first = Run())
        {
            using var client = new StoreClient((await first.ReadyAsync(Cluster.Size))[0]);
            output.WriteLine($"ready after {watch.Elapsed}");
            Assert.Equal(HttpStatusCode.Created, (await client.SendAsync("PUT", "/v1/kv/a", "1")).Status);
            Assert.True(Directory.Exists(_folder.Child("data/dc2")));
            Assert.Equal(0, await first.TerminateAsync());
        }

        await AssertRefusedAsync("--buckets 128", stored: "auto", wanted: "128");
        await AssertRefusedAsync("--primary dc3", stored: "by the ring", wanted: "dc3");

        await using var second = Run();
        using var reader = new StoreClient((await second.ReadyAsync(Cluster.Size))[2]);
        Assert.Equal("1", (await reader.SendAsync("GET", "/v1/kv/a")).Body);
    }

    [LinuxFact]
    public async Task Program_Ends2_WithAllMistakes_WhenSettingsAreBad()
    {
        string[] mistakes = ["--nonsense", "63", "akka"];
        await using var run = new SiloRun(_folder.Path, "--nonsense --buckets 63", ("ORLEANSSTORE__ENGINE", "akka"));

        Assert.Equal(2, await run.ExitAsync());
        await Until.TrueAsync("all mistakes are told", () => mistakes.All(part => run.Errors.Contains(part, StringComparison.Ordinal)));
        Assert.Empty(run.Output);
    }

    // With the variable set .NET takes no lock, which is the usual advice for network file systems.
    [LinuxTheory]
    [InlineData(null)]
    [InlineData("1")]
    public async Task Program_Ends3_WhenTheDataFolderIsInUse(string? firstWithoutLocks)
    {
        await using var first = RunWithoutLocks(firstWithoutLocks);
        await first.ReadyAsync(Cluster.Size);
        foreach (var secondWithoutLocks in new[] { firstWithoutLocks, "1" }.Distinct())
        {
            await using var second = RunWithoutLocks(secondWithoutLocks);

            Assert.Equal(3, await second.ExitAsync());
            await Until.TrueAsync("the holder is named", () => second.Errors.Contains($"is in use by process {first.ProcessId}", StringComparison.Ordinal));
        }
    }

    [LinuxFact]
    public async Task Program_Ends4_WithFileAndOffset_WhenTheOnlyCopyIsDamaged()
    {
        var alone = $"--datacenter a --http 127.0.0.1:0 --peers a=127.0.0.1:{_peerPort}";
        await using (var first = new SiloRun(_folder.Path, alone))
        {
            using var client = new StoreClient((await first.ReadyAsync(1))[0]);
            await client.SendAsync("PUT", "/v1/kv/a", "1");
            await first.TerminateAsync();
        }

        var segment = Directory.GetFiles(_folder.Child("data/a/wal")).Order(StringComparer.Ordinal).First();
        FlipBit(segment, 4_200);
        await using var second = new SiloRun(_folder.Path, alone);

        Assert.Equal(4, await second.ExitAsync());
        await Until.TrueAsync("file and offset are told", () => second.Errors.Contains($"{segment} is damaged at offset", StringComparison.Ordinal));
    }

    [LinuxFact]
    public async Task Program_Ends1_WhenAPortIsTaken()
    {
        using var holder = new TcpListener(IPAddress.Loopback, 0);
        holder.Start();
        var port = ((IPEndPoint)holder.LocalEndpoint).Port;
        await using var run = new SiloRun(_folder.Path, $"--datacenter a --http 127.0.0.1:{port} --peers a=127.0.0.1:{_peerPort},b=127.0.0.1:{_peerPort + 1}");

        Assert.Equal(1, await run.ExitAsync());
        await Until.TrueAsync("the port is told", () => run.Errors.Contains($"127.0.0.1:{port}", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("--http-port", "--http-port {0} --peer-port {1}")]
    [InlineData("--peer-port", "--http-port 0 --peer-port {0}")]
    [InlineData("--gateway-port", "--datacenter a --http 127.0.0.1:0 --gateway-port {0} --silo-port {1}")]
    [InlineData("--s3", "--datacenter a --http 127.0.0.1:0 --s3 127.0.0.1:{0} --peers a=127.0.0.1:{1}")]
    public async Task Program_NamesTheFlag_OfAPortThatIsTaken(string flag, string arguments)
    {
        var port = FreePorts.Take(Cluster.Size);
        using var holder = new TcpListener(IPAddress.Loopback, port);
        holder.Start();
        await using var run = new SiloRun(_folder.Path, string.Format(CultureInfo.InvariantCulture, arguments, port, _peerPort));

        Assert.Equal(1, await run.ExitAsync());
        Assert.Matches($":{port}: .*Choose a free port with .*{flag},", run.Errors);
    }

    // The HTTP port reports readiness. If both ports are taken, the error shows which one is opened first.
    [LinuxFact]
    public async Task Program_OpensItsFronts_BeforeItsHttpPort()
    {
        using TcpListener http = new(IPAddress.Loopback, 0), consul = new(IPAddress.Loopback, 0);
        http.Start();
        consul.Start();
        var ports = $"--http {http.LocalEndpoint} --consul {consul.LocalEndpoint}";
        await using var run = new SiloRun(_folder.Path, $"--datacenter a {ports} --peers a=127.0.0.1:{_peerPort}");

        Assert.Equal(1, await run.ExitAsync());
        await Until.TrueAsync("the front is named", () => run.Errors.Contains($" on {consul.LocalEndpoint}", StringComparison.Ordinal));
    }

    [LinuxFact]
    public async Task Program_StopsAtASignal_AlsoBeforeItsStoreIsFormed()
    {
        await using var run = new SiloRun(_folder.Path, $"--datacenter a --http 127.0.0.1:0 --peers a=127.0.0.1:{_peerPort},b=127.0.0.1:{_peerPort + 1}");
        await Until.TrueAsync("it waits for its peer", () => run.Errors.Contains("holds no store yet", StringComparison.Ordinal));

        Assert.Equal(0, await run.TerminateAsync());
        Assert.Empty(run.Output);
    }

    [LinuxFact]
    public async Task Program_IsScheduledForThroughput_AndStopsQuietly()
    {
        const string Batch = "3";
        await using var run = Run();
        await run.ReadyAsync(Cluster.Size);
        await Until.TrueAsync(
            "the last line says where the data are", () => run.Output.Contains($"Data in {_folder.Child("data")}. Try: curl ", StringComparison.Ordinal));
        var policies = Directory.GetDirectories($"/proc/{run.ProcessId}/task").Select(PolicyOf).OfType<string>().ToList();
        Assert.NotEmpty(policies);
        Assert.All(policies, policy => Assert.Equal(Batch, policy));
        var before = run.Errors.Length;

        Assert.Equal(0, await run.TerminateAsync());

        Assert.DoesNotContain("warn:", run.Errors[before..], StringComparison.Ordinal);
    }

    [LinuxFact]
    public async Task Stop_AnswersWhatIsUnderWay()
    {
        await using var run = Run();
        var clients = (await run.ReadyAsync(Cluster.Size)).Select(address => new StoreClient(address)).ToList();
        await Task.WhenAll(clients.Select(client => client.SendAsync("GET", "/health/live")));
        var answers = Enumerable.Range(0, 60).Select(i => clients[i % Cluster.Size].TrySendAsync("PUT", $"/v1/kv/under-way/{i}", "1")).ToList();
        await Task.WhenAny(answers);

        Assert.Equal(0, await run.TerminateAsync());

        // A connection that the server had not accepted yet may be refused; a request that it took is answered, and rightly.
        foreach (var answer in await Task.WhenAll(answers))
        {
            Assert.True(answer is null || answer.Status == HttpStatusCode.Created, $"A request under way was answered {answer}.");
        }

        clients.ForEach(client => client.Dispose());
    }

    private async Task AssertRefusedAsync(string arguments, string stored, string wanted)
    {
        await using var run = Run(arguments);

        Assert.Equal(2, await run.ExitAsync());
        await Until.TrueAsync(
            "both values are reported",
            () => run.Errors.Contains(stored, StringComparison.Ordinal) && run.Errors.Contains(wanted, StringComparison.Ordinal));
    }

    /// <returns>Null for a thread that has ended meanwhile.</returns>
    private static string? PolicyOf(string thread)
    {
        try
        {
            // proc_pid_stat(5): the policy is field 41; the second one, in parentheses, may hold spaces.
            return File.ReadAllText($"{thread}/stat").Split(") ")[^1].Split(' ')[41 - 3];
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static void FlipBit(string file, long offset)
    {
        using var stream = new FileStream(file, FileMode.Open);
        stream.Position = offset;
        var value = stream.ReadByte();
        stream.Position = offset;
        stream.WriteByte((byte)(value ^ 1));
    }

    private SiloRun RunWithoutLocks(string? value) =>
        new(_folder.Path, $"--http-port 0 --peer-port {_peerPort}", value is null ? [] : [("DOTNET_SYSTEM_IO_DISABLEFILELOCKING", value)]);

    private SiloRun Run(string arguments = "") => new(_folder.Path, $"--http-port 0 --peer-port {_peerPort} {arguments}");
}
