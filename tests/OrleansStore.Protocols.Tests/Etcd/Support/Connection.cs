using System.Net.Security;
using System.Text.Json.Nodes;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace OrleansStore.Etcd.Tests.Support;

/// <summary>A client of a front. It uses the messages and stubs of dotnet-etcd, which share no code with the server. Keys get a prefix.</summary>
internal sealed class Connection : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly string _prefix;

    public Connection(Uri endpoint, string prefix = "", string? token = null, SslClientAuthenticationOptions? tls = null)
    {
        _prefix = prefix;
        Http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = tls ?? new() }) { BaseAddress = endpoint, Timeout = Timeout };
        if (token is not null)
        {
            Http.DefaultRequestHeaders.Add("token", token);
        }

        Channel = GrpcChannel.ForAddress(endpoint, new GrpcChannelOptions { HttpClient = Http, MaxReceiveMessageSize = null });
    }

    public HttpClient Http { get; }

    public GrpcChannel Channel { get; }

    public KV.KVClient Keys => new(Channel);

    public Lease.LeaseClient Leases => new(Channel);

    public V3Lockpb.Lock.LockClient Locks => new(Channel);

    public V3Electionpb.Election.ElectionClient Elections => new(Channel);

    public ByteString Start => Key("");

    public ByteString End => Key("~");

    public static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    public static async Task<T> NextAsync<T>(IAsyncStreamReader<T> responses)
    {
        Assert.True(await responses.MoveNext(default).WaitAsync(Timeout), "The stream has ended.");
        return responses.Current;
    }

    /// <summary>Asserts the code of an error, and the start of its text.</summary>
    public static async Task RefusedAsync(StatusCode code, string text, Task call)
    {
        var error = await Assert.ThrowsAsync<RpcException>(() => call.WaitAsync(Timeout));
        Assert.True(error.StatusCode == code && error.Status.Detail.StartsWith(text, StringComparison.Ordinal), $"Expected {code} {text}, but got {error}");
    }

    public ByteString Key(string name) => Bytes(_prefix + name);

    /// <returns>The revision of the put.</returns>
    public async Task<long> PutAsync(string name, string value = "v", long lease = 0) =>
        (await Keys.PutAsync(new() { Key = Key(name), Value = Bytes(value), Lease = lease })).Header.Revision;

    public Task<RangeResponse> GetAsync(string name, long revision = 0) => Keys.RangeAsync(new() { Key = Key(name), Revision = revision }).ResponseAsync;

    public Task<RangeResponse> ListAsync(long limit = 0) => Keys.RangeAsync(new() { Key = Start, RangeEnd = End, Limit = limit }).ResponseAsync;

    public async Task<long> GrantAsync() => (await Leases.LeaseGrantAsync(new() { TTL = 600 })).ID;

    public WatchStream Watch() => new(new Watch.WatchClient(Channel).Watch());

    public async Task<(int Status, JsonNode Body)> PostAsync(string path, string json)
    {
        using var content = new StringContent(json);
        using var response = await Http.PostAsync(new Uri(path, UriKind.Relative), content);
        return ((int)response.StatusCode, JsonNode.Parse(await response.Content.ReadAsStringAsync())!);
    }

    public void Dispose()
    {
        Channel.Dispose();
        Http.Dispose();
    }
}
