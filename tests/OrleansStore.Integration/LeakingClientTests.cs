using System.Net;
using System.Net.Sockets;

namespace OrleansStore.Integration;

/// <summary>
/// Clients that leak connections use up what a process may have open. Log and snapshots must go on (etcd-io/etcd#2477, hashicorp/consul#3886).
/// </summary>
[Trait("Category", "Slow")]
public sealed class LeakingClientTests : IDisposable
{
    private const int Descriptors = 400;

    private readonly TestFolder _folder = new();
    private readonly List<Socket> _leaked = [];

    public void Dispose()
    {
        _leaked.ForEach(static socket => socket.Dispose());
        _folder.Dispose();
    }

    [LinuxFact]
    public async Task Store_GoesOn_WhenClientsLeakMoreConnectionsThanItMayOpen()
    {
        await using var run = SiloRun.WithDescriptors(Descriptors, _folder.Path, $"--http-port 0 --peer-port {FreePorts.Take(Cluster.Size)}");
        var addresses = await run.ReadyAsync(Cluster.Size);
        using var client = new StoreClient(addresses[0]);
        Assert.Equal(HttpStatusCode.Created, (await client.SendAsync("PUT", "/v1/kv/a", "1")).Status);
        for (var i = 0; i < Descriptors; i++)
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            _leaked.Add(socket);
            try
            {
                await socket.ConnectAsync(IPAddress.Loopback, addresses[i % addresses.Count].Port);
            }
            catch (SocketException refusal) when (refusal.SocketErrorCode is SocketError.ConnectionReset)
            {
                // A full process closes what it has just accepted, sometimes before the connect returns here.
            }
        }

        // Enough for log segments to fill and snapshots to be due: both open files.
        var value = new string('x', 500_000);
        for (var i = 0; i < 300; i++)
        {
            var answer = await client.TrySendAsync("PUT", $"/v1/kv/{i % 50}", value);
            Assert.True(answer is null or { Status: HttpStatusCode.OK or HttpStatusCode.Created }, $"{answer}\n{run.Errors}");
        }

        // While the connections are still there: idle ones make room.
        using var other = new StoreClient(addresses[1]);
        await Until.TrueAsync(
            "another client is served", async () => (await other.TrySendAsync("PUT", "/v1/kv/b", "1"))?.Status is HttpStatusCode.OK or HttpStatusCode.Created);
        Assert.DoesNotContain("stops until", run.Errors, StringComparison.Ordinal);
        Assert.Equal(0, await run.TerminateAsync());
    }

    [LinuxFact]
    public async Task Tables_TakeOnlyAShare_OfTheOpenFiles()
    {
        await using var run = SiloRun.WithDescriptors(
            1024, _folder.Path, $"--http-port 0 --peer-port {FreePorts.Take(Cluster.Size)} --memory-limit 384M --buckets 64");
        using var client = new StoreClient((await run.ReadyAsync(Cluster.Size))[0]);
        var value = new string('x', 100_000);
        for (var i = 0; i < 600; i++)
        {
            await Until.TrueAsync(
                "the put succeeds",
                async () => (await client.SendAsync("PUT", $"/v1/kv/{i % 500}", value)).Status is HttpStatusCode.OK or HttpStatusCode.Created);
        }

        // The datacenters share 64 idle files. Running reads and merges have a few more.
        await Until.TrueAsync("most tables are closed", () => Task.FromResult(CountOpenTables() is > 32 and <= 64));
        Assert.True(Directory.GetFiles(_folder.Path, "*.table", SearchOption.AllDirectories).Length > 128);

        int CountOpenTables() => new DirectoryInfo($"/proc/{run.ProcessId}/fd").EnumerateFileSystemInfos()
            .Count(static file => file.LinkTarget?.EndsWith(".table", StringComparison.Ordinal) == true);
    }

    // The runtime would call it a missing assembly, or missing memory.
    [LinuxFact]
    public async Task Process_DoesNotStart_WhereItMayOpenTooFewFiles()
    {
        await using var run = SiloRun.WithDescriptors(180, _folder.Path, $"--http-port 0 --peer-port {FreePorts.Take(Cluster.Size)}");
        Assert.Equal(2, await run.ExitAsync());
        Assert.Contains("ulimit -n", run.Errors, StringComparison.Ordinal);
    }
}
