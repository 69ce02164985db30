using System.Collections.Frozen;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Gateway;
using OrleansStore.Etcd.Protocol;

namespace OrleansStore.Etcd;

/// <summary>Serves all requests that are not gRPC: the methods in JSON, the version, and the probes.</summary>
internal sealed class JsonGateway(FrontState front, CallRunner runner)
{
    private const string Version = $$"""{"etcdserver":"{{EtcdLimits.Version}}","etcdcluster":"{{EtcdLimits.ClusterVersion}}"}""";

    private static readonly FrozenDictionary<string, EtcdMethod> Methods =
        EtcdMethods.All.SelectMany(static method => method.Paths.Select(path => KeyValuePair.Create(path, method))).ToFrozenDictionary();

    // etcd has more methods below these paths than the front does.
    private static readonly string[] PartlyServed = ["auth/", "cluster/", "maintenance/"];

    private bool IsReady => front.Store.NotReadyReason is null && !front.Stopping.IsCancellationRequested;

    public Task HandleAsync(HttpContext http) => http.Request.Path.Value switch
    {
        "/version" => SendAsync(http, isOk: true, "application/json", Version),
        "/health" when IsReady => SendAsync(http, isOk: true, "application/json", """{"health":"true","reason":""}"""),
        "/health" => SendAsync(http, isOk: false, "application/json", """{"health":"false","reason":"NOT READY"}"""),
        "/readyz" when !IsReady => SendAsync(http, isOk: false, "text/plain", "not ready\n"),
        "/readyz" or "/livez" => SendAsync(http, isOk: true, "text/plain", "ok\n"),
        var path => CallAsync(http, path?.Split('/', 3) is ["", "v3" or "v3beta", var method] ? method : string.Empty),
    };

    private static Task SendAsync(HttpContext http, bool isOk, string contentType, string text)
    {
        http.Response.StatusCode = isOk ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        (http.Response.ContentType, http.Response.ContentLength) = (contentType, text.Length);
        return http.Response.WriteAsync(text, http.RequestAborted);
    }

    private static RpcException? FindRefusal(HttpRequest request, string path, EtcdMethod? method) =>
        method is null && PartlyServed.Any(prefix => path.StartsWith(prefix, StringComparison.Ordinal)) ? EtcdErrors.Unimplemented("this method")
        : method is null ? EtcdErrors.Of(StatusCode.NotFound, "Not Found")
        : !HttpMethods.IsPost(request.Method) ? EtcdErrors.Unimplemented("this HTTP method. Use POST")

        // Any web page could otherwise write through a visitor's browser, because the gateway takes every content type.
        : request.Headers.Origin.Count > 0 ? EtcdErrors.Of(StatusCode.PermissionDenied, "Web pages cannot call the etcd port. Use the HTTP API.")
        : null;

    private async Task CallAsync(HttpContext http, string path)
    {
        var method = Methods.GetValueOrDefault(path);
        try
        {
            await (FindRefusal(http.Request, path, method) is { } refusal ? throw refusal : method!.ServeJsonAsync(runner, http));
        }
        catch (RpcException error)
        {
            if (!http.RequestAborted.IsCancellationRequested)
            {
                await JsonExchange.SendErrorAsync(http, error.Status, method is { IsStream: true });
            }
        }
    }
}
