using System.Globalization;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using OrleansStore.Etcd.Tests.Support;

namespace OrleansStore.Etcd.Tests;

[Trait("Category", "Integration")]
public sealed class GatewayTests(EtcdFixture store) : IDisposable, IClassFixture<EtcdFixture>
{
    private readonly Connection _etcd = store.Connect();

    public void Dispose() => _etcd.Dispose();

    [Fact]
    public async Task LeaseId_KeepsAllItsDigits_WithoutQuotes()
    {
        var (_, granted) = await _etcd.PostAsync("/v3/lease/grant", """{"ID": 9223372036854775783, "TTL": "60", "unknown": [1]}""");
        var (_, kept) = await _etcd.PostAsync("/v3beta/lease/keepalive", """{"ID": 9223372036854775783}""");

        Assert.Equal(("9223372036854775783", "60"), ((string?)granted["ID"], (string?)kept["result"]!["TTL"]));
    }

    [Theory]
    [InlineData("/v3/kv/put", "", 400, 3)]
    [InlineData("/v3/kv/put", "[]", 400, 3)]
    [InlineData("/v3/kv/put", """{"key": "YQ==", "lease": 1.5}""", 400, 3)]
    [InlineData("/v3/kv/put", """{"key": "YQ==", "lease": "\ud800"}""", 400, 3)]
    [InlineData("/v3/kv/range", """{"key": "YQ==", "sort_order": 7}""", 400, 3)]
    [InlineData("/v3/kv/txn", """{"success": [null]}""", 400, 3)]
    [InlineData("/v3/watch", """{"create_request": {""", 400, 3)]
    [InlineData("/v3/watch", "nonsense", 400, 3)]
    [InlineData("/v3/auth/enable", "{}", 403, 7)]
    [InlineData("/v3/cluster/member/add", "{}", 501, 12)]
    [InlineData("/v2/keys/a", "{}", 404, 5)]
    public async Task BadRequest_GetsItsStatusAndCode(string path, string body, int status, int code)
    {
        var response = await _etcd.PostAsync(path, body);

        Assert.Equal((status, code), (response.Status, (int)(response.Body["code"] ?? response.Body["error"]!["grpc_code"])!));
    }

    [Theory]
    [InlineData("/v3/kv/put", 3_200_000)]
    [InlineData("/v3/watch", 70_000)]
    [InlineData("/v3/auth/authenticate", 5_000)]
    public async Task OversizedMessage_IsRefused(string path, int length)
    {
        var (status, body) = await _etcd.PostAsync(path, $$"""{"unknown": "{{new string('x', length)}}"}""");

        Assert.Equal(400, status);
        Assert.Contains("request is too large", body.ToJsonString(), StringComparison.Ordinal);
    }

    // Some releases of Go's client send these, and Kestrel resets such streams.
    [Theory]
    [InlineData("http://10.1.2.3:2379", "http://10.1.2.3:2379")]
    [InlineData("[::1]:2379", "http://[::1]:2379")]
    [InlineData("#initially=[http://a:2379;http://b:2379]", null)]
    public async Task InvalidAuthority_IsRepaired(string authority, string? clientUrl)
    {
        // HttpClient sends no invalid authority. In HPACK, 0x83 is POST, 0x86 is http, and 4 and 1 begin a literal path and authority.
        byte[] headers = [0x83, 0x86, 4, 23, .. "/v3/cluster/member/list"u8, 1, (byte)authority.Length, .. Encoding.ASCII.GetBytes(authority)];
        byte[] settings = [0, 0, 0, 4, 0, 0, 0, 0, 0];
        byte[] request = [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. settings, 0, 0, (byte)headers.Length, 1, 5, 0, 0, 0, 1, .. headers];
        using var socket = new TcpClient();
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        await socket.ConnectAsync(store.Endpoint.Host, store.Endpoint.Port);

        await socket.GetStream().WriteAsync(request);

        var (frame, payload) = (new byte[9], Array.Empty<byte>());
        do
        {
            await socket.GetStream().ReadExactlyAsync(frame, timeout.Token);
            payload = new byte[(frame[1] << 8) | frame[2]];
            await socket.GetStream().ReadExactlyAsync(payload, timeout.Token);
            Assert.False(frame[3] == 3, "The stream was reset.");
        }
        while (frame[3] != 0);
        Assert.Equal(clientUrl, (string?)JsonNode.Parse(payload)!["members"]![0]!["clientURLs"]?[0]);
    }

    [LinuxFact]
    public async Task Connection_EndsWithoutAReset_IfTheClientClosesItDuringAWatch()
    {
        // The flags 4 leave the request open. The frame of type 6 is a ping, whose answer shows that the server has read everything.
        byte[] headers = [0x83, 0x86, 4, 9, .. "/v3/watch"u8, 1, 1, .. "x"u8];
        byte[] settings = [0, 0, 0, 4, 0, 0, 0, 0, 0], ping = [0, 0, 8, 6, 0, 0, 0, 0, 0, .. "pingpong"u8];
        byte[] request = [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. settings, 0, 0, (byte)headers.Length, 1, 4, 0, 0, 0, 1, .. headers, .. ping];
        using var socket = new TcpClient();
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        await socket.ConnectAsync(store.Endpoint.Host, store.Endpoint.Port);
        var (stream, frame) = (socket.GetStream(), new byte[9]);
        await stream.WriteAsync(request);
        do
        {
            await stream.ReadExactlyAsync(frame, timeout.Token);
            await stream.ReadExactlyAsync(new byte[(frame[1] << 8) | frame[2]], timeout.Token);
        }
        while (frame[3] != 6);

        socket.Client.Shutdown(SocketShutdown.Send);

        Assert.Null(await Record.ExceptionAsync(() => stream.CopyToAsync(Stream.Null, timeout.Token)));
    }

    [Fact]
    public async Task WebPage_CannotWrite()
    {
        _etcd.Http.DefaultRequestHeaders.Add("Origin", "https://example.com");

        var (status, _) = await _etcd.PostAsync("/v3/kv/put", $$"""{"key": "{{_etcd.Key("a").ToBase64()}}"}""");

        Assert.Equal((403, 0), (status, (await _etcd.ListAsync()).Count));
    }

    [Fact]
    public async Task OpenStore_RefusesAForeignHostName()
    {
        _etcd.Http.DefaultRequestHeaders.Host = "page.example";

        var (status, body) = await _etcd.PostAsync("/v3/kv/range", """{"key": "YQ=="}""");

        Assert.Equal(403, status);
        Assert.Contains("--allowed-hosts", (string?)body["message"], StringComparison.Ordinal);
    }

    // Patroni and etcd3gw parse each chunk of a watch as one message.
    [Fact]
    public async Task Watch_ServesAnOpenRequestBody_AndSendsEachResponseAsOneChunk()
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync(store.Endpoint.Host, store.Endpoint.Port);
        using var reader = new StreamReader(socket.GetStream());
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        string[] pieces = ["""{"create_request": {"ke""", $$$"""y": "{{{_etcd.Key("a").ToBase64()}}}"}} {"cancel"""];
        var request = "POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"
            + string.Concat(pieces.Select(each => $"{each.Length:x}\r\n{each}\r\n"));

        await socket.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request));
        while (await reader.ReadLineAsync(timeout.Token) is { Length: > 0 })
        {
            // The headers end with an empty line.
        }

        Assert.True((bool)(await ReadChunkAsync())["created"]!);
        await _etcd.PutAsync("a", new string('v', 300_000));
        Assert.Equal(400_000, ((string)(await ReadChunkAsync())["events"]![0]!["kv"]!["value"]!).Length);

        async Task<JsonNode> ReadChunkAsync()
        {
            var chunk = new char[int.Parse((await reader.ReadLineAsync(timeout.Token))!, NumberStyles.HexNumber, CultureInfo.InvariantCulture) + 2];
            await reader.ReadBlockAsync(chunk, timeout.Token);
            return JsonNode.Parse(new string(chunk))!["result"]!;
        }
    }
}
