using System.Net.Sockets;
using System.Text;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests;

/// <summary>The configuration in infra/nginx, in a real nginx.</summary>
[Trait("Category", "Slow")]
public sealed class NginxTests(ReplicatedStoreFixture real) : IClassFixture<ReplicatedStoreFixture>
{
    private readonly string _prefix = TestKeys.Unique();

    [ProgramFact("nginx")]
    public async Task Write_IsNotRepeated_AfterItWasSent()
    {
        foreach (var method in (string[])["PUT", "DELETE", "POST", "PATCH"])
        {
            await using var server = ScriptedServer.Answering(ScriptedReply.Reset(), ScriptedReply.Put(1));
            await using var nginx = await NginxProxy.StartAsync(server.Address, server.Address, server.Address);

            Assert.Equal(502, (await nginx.SendAsync(method, "/v1/kv/a", "1")).Status);
            Assert.Single(server.Requests);
        }
    }

    [ProgramFact("nginx")]
    public async Task Read_IsRepeated_AtAnotherDatacenter()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Reset(), ScriptedReply.Value("x"));
        await using var nginx = await NginxProxy.StartAsync(server.Address, server.Address, server.Address);

        Assert.Equal((200, "x"), await nginx.SendAsync("GET", "/v1/kv/a"));
    }

    [ProgramFact("nginx")]
    public async Task Write_GoesUnchangedToAnotherDatacenter_IfTheFirstIsDown()
    {
        const string target = "/v1/kv/a//b%2Fc/./d?ttl=1s";
        await using var server = ScriptedServer.Answering(ScriptedReply.Put(1, 201));
        await using var nginx = await NginxProxy.StartAsync(new Uri($"http://127.0.0.1:{FreePorts.Take()}"), server.Address, server.Address);

        Assert.Equal(201, (await nginx.SendAsync("PUT", target, "value")).Status);
        var request = Assert.Single(server.Requests);
        Assert.Equal(("PUT", target, "value"), (request.Method, request.Target, request.Text));
    }

    [ProgramFact("nginx")]
    public async Task Keys_ArriveUnchanged()
    {
        await using var nginx = await NginxProxy.StartAsync(real.Addresses);
        using var direct = real.Connect();
        using var proxied = new HttpStore(new StoreClientOptions { Endpoints = [nginx.Address], LearnsEndpoints = false, Timeout = TimeSpan.FromMinutes(1) });
        foreach (var path in (string[])["a//b", "a/b/", "a/./b", "a/../b", "a%2Fb%3F%23", "%2525+%20", "%C3%A9"])
        {
            Assert.Equal(201, (await nginx.SendAsync("PUT", $"/v1/kv/{_prefix}/{path}", path)).Status);
            Assert.Equal(path, await direct.GetTextAsync($"{_prefix}/{Uri.UnescapeDataString(path)}"));
        }

        // nginx refuses a zero byte in a path, and dot segments that climb above the root.
        foreach (var key in (string[])[$"{_prefix}\0", $"{_prefix}/../../../../x", _prefix.PadRight(StoreLimits.MaxKeyBytes, '%')])
        {
            (await proxied.PutAsync(key, "value")).ThrowIfNotApplied();
            Assert.Equal("value", await direct.GetTextAsync(key));
        }
    }

    [ProgramFact("nginx")]
    public async Task LargestValue_Passes_AndKeepsAStrongTag()
    {
        await using var nginx = await NginxProxy.StartAsync(real.Addresses);
        var value = new byte[StoreLimits.DefaultMaxValueBytes];
        var transaction = $$$"""{"then":[{"put":{"key":"{{{_prefix}}}","value":"{{{Convert.ToBase64String(value)}}}"}}]}""";
        Assert.Equal(200, (await nginx.SendAsync("POST", "/v1/txn", transaction)).Status);

        nginx.Client.DefaultRequestHeaders.Add("Accept-Encoding", "gzip");
        using var response = await nginx.Client.GetAsync(new Uri($"/v1/kv/{_prefix}", UriKind.Relative));
        Assert.False(response.Headers.ETag!.IsWeak);
        Assert.Equal(value, await response.Content.ReadAsByteArrayAsync());
    }

    // HttpClient always sends Content-Length with a POST. curl does not.
    [ProgramFact("nginx")]
    public async Task Post_NeedsNoBody()
    {
        await using var nginx = await NginxProxy.StartAsync(real.Addresses);
        using var connection = new TcpClient();
        await connection.ConnectAsync(nginx.Address.Host, nginx.Address.Port);
        await connection.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"POST /v1/locks/{_prefix} HTTP/1.1\r\nHost: store\r\n\r\n"));

        using var reader = new StreamReader(connection.GetStream());
        Assert.StartsWith("HTTP/1.1 201", await reader.ReadLineAsync());
    }

    [ProgramFact("nginx")]
    public async Task Watch_DeliversAnEvent_WhileTheStreamIsOpen()
    {
        await using var nginx = await NginxProxy.StartAsync(real.Addresses);
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var reader = new StreamReader(await nginx.Client.GetStreamAsync(new Uri($"/v1/watch?prefix={_prefix}", UriKind.Relative), timeout.Token));
        Assert.NotNull(await reader.ReadLineAsync(timeout.Token));

        await nginx.SendAsync("PUT", $"/v1/kv/{_prefix}/changed", "1");

        string? line;
        do
        {
            line = await reader.ReadLineAsync(timeout.Token);
        }
        while (line?.Contains("/changed", StringComparison.Ordinal) == false);
        Assert.NotNull(line);
    }

    [Fact]
    public void ReadTimeout_OutlastsTheLongestRequest()
    {
        var line = File.ReadLines(Path.Combine(Repository.Root, "infra", "nginx", "orleansstore.conf"))
            .Single(static line => line.Contains("proxy_read_timeout", StringComparison.Ordinal));
        Assert.True(DurationOption.TryParse(line.Split(' ')[^1].TrimEnd(';'), out var timeout));
        Assert.True(timeout > new Http.HttpFacadeOptions().MaxTimeout);
    }
}
