using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using OrleansStore.Discovery.Views;
using OrleansStore.Discovery.Writes;
using OrleansStore.Embedded.Testing;
using OrleansStore.Http;
using OrleansStore.Http.Targets;
using OrleansStore.S3;
using OrleansStore.S3.Authentication;
using OrleansStore.Service;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Work;

namespace OrleansStore.Embedded.Tests.Costs;

/// <summary>The HTTP API, the S3 API and the service registry of one datacenter, without sockets. Requests run in that datacenter's process.</summary>
internal sealed class Fronts : IDisposable
{
    private const string KeyId = "costs";
    private const string Secret = "the-secret-of-the-table-of-costs";
    private const string Host = "127.0.0.1";

    private readonly TimeProvider _time;
    private readonly StoreFacade _rest;
    private readonly S3Front _s3;

    public Fronts(IStoreService store, VirtualProcess process, ILogger log)
    {
        _time = process.Time;
        _rest = new StoreFacade(new FacadeContext(store, new(), _time, log), CancellationToken.None);
        _s3 = new S3Front(store, new S3Options(new S3RootKey(KeyId, Secret, "default"), new()), _time, log);
        var registry = new RegistryStore((StoreRouter)store, _time);
        View = new RegistryView(registry);
        View.Start(new WorkGroup(new Supervisor(_time, log), _time, process.Scheduler));
        Registry = new RegistryWriter(registry, View);
    }

    public RegistryView View { get; }

    public RegistryWriter Registry { get; }

    /// <summary>Matches the routes once, outside virtual time, because the first match of ASP.NET Core starts work on the thread pool.</summary>
    public void PrepareRoutes() =>
        Assert.True(_rest.Router.MatchAsync(CreateRequest("POST", "/", ""), RequestTarget.Parse("/v1/batch/put")).AsTask().IsCompletedSuccessfully);

    public async Task<string> PostAsync(string path, string json)
    {
        var http = CreateRequest("POST", path, json);
        http.Request.ContentType = "application/json";
        await _rest.HandleAsync(http, static _ => Task.CompletedTask);
        return await ReadAsync(http, StatusCodes.Status200OK);
    }

    /// <summary>Sends a signed S3 request. Its query must be in canonical form.</summary>
    public async Task<string> SendS3Async(string method, string target, string body = "", int status = StatusCodes.Status200OK, string? copySource = null)
    {
        var (http, now) = (CreateRequest(method, target, body), _time.GetUtcNow().ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture));
        List<(string Name, string? Value)> headers =
            [("host", Host), ("x-amz-content-sha256", "UNSIGNED-PAYLOAD"), ("x-amz-copy-source", copySource), ("x-amz-date", now)];
        headers.RemoveAll(static header => header.Value is null);
        headers.ForEach(header => http.Request.Headers[header.Name] = header.Value);
        var (names, scope) = (string.Join(';', headers.Select(static header => header.Name)), $"{now[..8]}/us-east-1/s3/aws4_request");
        string[] request = [method, .. $"{target}?".Split('?')[..2], .. headers.Select(each => $"{each.Name}:{each.Value}"), "", names, "UNSIGNED-PAYLOAD"];
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', request))));
        var signature = scope.Split('/').Append($"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hash}")
            .Aggregate(Encoding.UTF8.GetBytes($"AWS4{Secret}"), static (key, text) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text)));
        http.Request.Headers.Authorization =
            $"AWS4-HMAC-SHA256 Credential={KeyId}/{scope}, SignedHeaders={names}, Signature={Convert.ToHexStringLower(signature)}";
        await _s3.HandleAsync(http);
        return await ReadAsync(http, status);
    }

    public void Dispose()
    {
        _rest.Dispose();
        _s3.Dispose();
    }

    private static DefaultHttpContext CreateRequest(string method, string target, string body)
    {
        var bytes = Encoding.UTF8.GetBytes(body);
        var http = new DefaultHttpContext
        {
            Request = { Method = method, Scheme = "http", Host = new(Host), ContentLength = bytes.Length, Body = new MemoryStream(bytes) },
            Response = { Body = new MemoryStream() },
        };
        http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = target;
        return http;
    }

    private static async Task<string> ReadAsync(HttpContext http, int status)
    {
        await http.Response.CompleteAsync();
        var body = Encoding.UTF8.GetString(((MemoryStream)http.Response.Body).ToArray());
        Assert.True(http.Response.StatusCode == status, $"{http.Response.StatusCode} {body}");
        return body;
    }
}
