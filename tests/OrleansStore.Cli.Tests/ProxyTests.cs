using System.Net.Sockets;
using System.Text;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests;

/// <summary>The configurations in infra/nginx and infra/haproxy, in the real programs.</summary>
[Trait("Category", "Slow")]
public sealed class ProxyTests(ReplicatedStoreFixture real) : IClassFixture<ReplicatedStoreFixture>
{
    private const string Probe = "/health/ready";

    private readonly string _prefix = TestKeys.Unique();

    [Theory, ProgramData("nginx"), ProgramData("haproxy")]
    public async Task Write_IsNotRepeated_AfterItWasSent(string program)
    {
        foreach (var method in (string[])["PUT", "DELETE", "POST", "PATCH"])
        {
            await using var server = Datacenter(ScriptedReply.Reset(), ScriptedReply.Put(1));
            await using var proxy = await ReverseProxy.StartAsync(program, server.Address, server.Address, server.Address);

            Assert.Equal(502, (await proxy.SendAsync(method, "/v1/kv/a", "1")).Status);
            Assert.Single(server.Requests, static each => each.Target != Probe);
        }
    }

    [Theory, ProgramData("nginx"), ProgramData("haproxy")]
    public async Task Read_IsRepeated_AtAnotherDatacenter(string program)
    {
        await using var server = Datacenter(ScriptedReply.Reset(), ScriptedReply.Value("x"));
        await using var proxy = await ReverseProxy.StartAsync(program, server.Address, server.Address, server.Address);

        Assert.Equal((200, "x"), await proxy.SendAsync("GET", "/v1/kv/a"));
    }

    [Theory, ProgramData("nginx"), ProgramData("haproxy")]
    public async Task Write_GoesUnchangedToAnotherDatacenter_IfTheFirstIsDown(string program)
    {
        const string target = "/v1/kv/a//b%2Fc/./d?ttl=1s";
        await using var server = Datacenter(ScriptedReply.Put(1, 201));

        // A failed health check would either spare the request the dead datacenter, or end it while it is connecting there.
        var dead = new Uri($"http://127.0.0.1:{FreePorts.Take()}");
        await using var proxy = await ReverseProxy.StartAsync(program, checksHealth: false, dead, server.Address, server.Address);

        Assert.Equal(201, (await proxy.SendAsync("PUT", target, "value")).Status);
        var request = Assert.Single(server.Requests, static each => each.Target != Probe);
        Assert.Equal(("PUT", target, "value"), (request.Method, request.Target, request.Text));
    }

    [Theory, ProgramData("nginx"), ProgramData("haproxy")]
    public async Task Keys_ArriveUnchanged(string program)
    {
        await using var proxy = await ReverseProxy.StartAsync(program, real.Addresses);
        using var direct = real.Connect();
        using var proxied = new HttpStore(new StoreClientOptions { Endpoints = [proxy.Address], LearnsEndpoints = false, Timeout = TimeSpan.FromMinutes(1) });
        foreach (var path in (string[])["a//b", "a/b/", "a/./b", "a/../b", "a%2Fb%3F%23", "%2525+%20", "%C3%A9"])
        {
            Assert.Equal(201, (await proxy.SendAsync("PUT", $"/v1/kv/{_prefix}/{path}", path)).Status);
            Assert.Equal(path, await direct.GetTextAsync($"{_prefix}/{Uri.UnescapeDataString(path)}"));
        }

        // nginx refuses a zero byte in a path, and dot segments that climb above the root.
        foreach (var key in (string[])[$"{_prefix}\0", $"{_prefix}/../../../../x", _prefix.PadRight(StoreLimits.MaxKeyBytes, '%')])
        {
            (await proxied.PutAsync(key, "value")).ThrowIfNotApplied();
            Assert.Equal("value", await direct.GetTextAsync(key));
        }
    }

    [Theory, ProgramData("nginx"), ProgramData("haproxy")]
    public async Task LargestValue_Passes_AndKeepsAStrongTag(string program)
    {
        await using var proxy = await ReverseProxy.StartAsync(program, real.Addresses);
        var value = new byte[StoreLimits.DefaultMaxValueBytes];
        var transaction = $$$"""{"then":[{"put":{"key":"{{{_prefix}}}","value":"{{{Convert.ToBase64String(value)}}}"}}]}""";
        Assert.Equal(200, (await proxy.SendAsync("POST", "/v1/txn", transaction)).Status);

        proxy.Client.DefaultRequestHeaders.Add("Accept-Encoding", "gzip");
        using var response = await proxy.Client.GetAsync(new Uri($"/v1/kv/{_prefix}", UriKind.Relative));
        Assert.False(response.Headers.ETag!.IsWeak);
        Assert.Equal(value, await response.Content.ReadAsByteArrayAsync());
    }

    // HttpClient always sends Content-Length with a POST. curl does not.
    [Theory, ProgramData("nginx"), ProgramData("haproxy")]
    public async Task Post_NeedsNoBody(string program)
    {
        await using var proxy = await ReverseProxy.StartAsync(program, real.Addresses);
        using var connection = new TcpClient();
        await connection.ConnectAsync(proxy.Address.Host, proxy.Address.Port);
        await connection.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"POST /v1/locks/{_prefix} HTTP/1.1\r\nHost: localhost\r\n\r\n"));

        using var reader = new StreamReader(connection.GetStream());
        Assert.StartsWith("HTTP/1.1 201", await reader.ReadLineAsync());
    }

    [Theory, ProgramData("nginx"), ProgramData("haproxy")]
    public async Task Watch_DeliversAnEvent_WhileTheStreamIsOpen(string program)
    {
        await using var proxy = await ReverseProxy.StartAsync(program, real.Addresses);
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var reader = new StreamReader(await proxy.Client.GetStreamAsync(new Uri($"/v1/watch?prefix={_prefix}", UriKind.Relative), timeout.Token));
        Assert.NotNull(await reader.ReadLineAsync(timeout.Token));

        await proxy.SendAsync("PUT", $"/v1/kv/{_prefix}/changed", "1");

        string? line;
        do
        {
            line = await reader.ReadLineAsync(timeout.Token);
        }
        while (line?.Contains("/changed", StringComparison.Ordinal) == false);
        Assert.NotNull(line);
    }

    [ProgramFact("haproxy")]
    public async Task Datacenter_GetsNoRequests_IfItIsNotReady()
    {
        await using var ready = Datacenter(ScriptedReply.Value("x"));
        await using var cutOff = ScriptedServer.Answering(ScriptedReply.Problem(503, "unavailable"));
        await using var proxy = await ReverseProxy.StartAsync("haproxy", cutOff.Address, ready.Address, cutOff.Address);

        var successesInARow = 0;
        await Until.TrueAsync("all requests succeed", async () =>
        {
            successesInARow = await proxy.SendAsync("GET", "/v1/kv/a") == (200, "x") ? successesInARow + 1 : 0;
            return successesInARow == 6;
        });
    }

    [Theory]
    [InlineData("nginx", "proxy_read_timeout")]
    [InlineData("haproxy", "timeout server")]
    [InlineData("haproxy", "timeout client")]
    public void ReadTimeout_OutlastsTheLongestRequest(string program, string setting)
    {
        var line = ReverseProxy.ReadConfiguration(program).Split('\n').Single(line => line.Contains(setting, StringComparison.Ordinal));
        Assert.True(DurationOption.TryParse(line.Trim().Split(' ')[^1].TrimEnd(';'), out var timeout));
        Assert.True(timeout > new Http.HttpFacadeOptions().MaxTimeout);
    }

    [Fact]
    public void HAProxy_GivesUpRoot_AndAdvisesToVerifyHostNames()
    {
        var lines = ReverseProxy.ReadConfiguration("haproxy").Split('\n', StringSplitOptions.TrimEntries);

        Assert.Contains("user haproxy", lines);
        Assert.Contains("group haproxy", lines);
        Assert.Contains(" verifyhost ", Assert.Single(lines, static line => line.Contains("ssl verify required", StringComparison.Ordinal)));
    }

    /// <summary>Returns a server that is ready, and answers other requests in this order, the last reply over and over.</summary>
    private static ScriptedServer Datacenter(params ScriptedReply[] replies)
    {
        var count = 0;
        return new(request => request.Target == Probe ? ScriptedReply.Of(200) : replies[Math.Min(Interlocked.Increment(ref count), replies.Length) - 1]);
    }
}
