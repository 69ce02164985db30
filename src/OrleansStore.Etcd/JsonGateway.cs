using System.Collections.Frozen;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Gateway;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Http.Metrics;
using OrleansStore.Service.Requests;

namespace OrleansStore.Etcd;

/// <summary>Serves all requests that are not gRPC: the methods in JSON, the version, the metrics, and the probes.</summary>
internal sealed class JsonGateway(FrontState front, CallRunner runner)
{
    private const string Version = $$"""{"etcdserver":"{{EtcdLimits.Version}}","etcdcluster":"{{EtcdLimits.ClusterVersion}}"}""";

    private static readonly FrozenDictionary<string, EtcdMethod> Methods = EtcdMethods.All.Concat(UnsupportedMethods.All)
        .SelectMany(static method => method.Paths.Select(path => KeyValuePair.Create(path, method))).ToFrozenDictionary();

    private bool IsReady => front.Store.NotReadyReason is null && !front.Stopping.IsCancellationRequested;

    public Task HandleAsync(HttpContext http) => http.Request.Path.Value switch
    {
        "/version" => SendAsync(http, isOk: true, "application/json", Version),
        "/health" when IsReady => SendAsync(http, isOk: true, "application/json", """{"health":"true","reason":""}"""),
        "/health" => SendAsync(http, isOk: false, "application/json", """{"health":"false","reason":"NOT READY"}"""),
        "/readyz" when !IsReady => SendAsync(http, isOk: false, "text/plain", "not ready\n"),
        "/readyz" or "/livez" => SendAsync(http, isOk: true, "text/plain", "ok\n"),
        "/metrics" when front.Options.Limits.Shared?.Metrics is { } metrics => ReportErrorAsync(
            http, isStream: false, runner.CallAsync("Metrics", CallKind.Public, http, DateTime.MaxValue, call => SendMetricsAsync(call, metrics))),
        var path => CallAsync(http, path?.Split('/', 3) is ["", "v3" or "v3beta", var method] ? method : string.Empty),
    };

    private static Task SendAsync(HttpContext http, bool isOk, string contentType, string text)
    {
        http.Response.StatusCode = isOk ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        (http.Response.ContentType, http.Response.ContentLength) = (contentType, text.Length);
        return http.Response.WriteAsync(text, http.RequestAborted);
    }

    private static RpcException? FindRefusal(HttpRequest request, EtcdMethod? method) =>
        method is null ? EtcdErrors.Of(StatusCode.NotFound, "Not Found")
        : !HttpMethods.IsPost(request.Method) ? EtcdErrors.Unimplemented("this HTTP method. Use POST")

        // Any web page could otherwise write through a visitor's browser, because the gateway takes every content type.
        : request.Headers.Origin.Count > 0 ? EtcdErrors.Of(StatusCode.PermissionDenied, "Web pages cannot call the etcd port. Use the HTTP API.")
        : null;

    private static async Task SendMetricsAsync(EtcdCall call, MetricsHandler metrics)
    {
        try
        {
            await call.Store.RequireMonitorAsync("metrics", call.Context, call.Ended);
        }
        catch (StoreException refusal) when (refusal.Code is ErrorCode.Unauthenticated or ErrorCode.Forbidden)
        {
            // A scraper is no client of etcd, so it gets the usual statuses 401 and 403.
            throw EtcdErrors.Of(refusal.Code == ErrorCode.Forbidden ? StatusCode.PermissionDenied : StatusCode.Unauthenticated, refusal.Message);
        }

        await metrics.HandleAsync(call.Exchange);
    }

    private static async Task ReportErrorAsync(HttpContext http, bool isStream, Task call)
    {
        try
        {
            await call;
        }
        catch (RpcException error)
        {
            if (!http.RequestAborted.IsCancellationRequested)
            {
                await JsonExchange.SendErrorAsync(http, error.Status, isStream);
            }
        }
    }

    private Task CallAsync(HttpContext http, string path)
    {
        var method = Methods.GetValueOrDefault(path);
        var call = FindRefusal(http.Request, method) is { } refusal ? Task.FromException(refusal) : method!.ServeJsonAsync(runner, http);
        return ReportErrorAsync(http, method is { IsStream: true }, call);
    }
}
