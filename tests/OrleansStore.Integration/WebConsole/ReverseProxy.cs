using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace OrleansStore.Integration.WebConsole;

/// <summary>An HTTP proxy on loopback. It serves a server under a path prefix, and nothing outside it.</summary>
internal sealed class ReverseProxy : IAsyncDisposable
{
    private static readonly string[] HopHeaders = ["Connection", "Expect", "Transfer-Encoding"];

    private readonly HttpMessageInvoker _client = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false, AllowAutoRedirect = false });
    private readonly WebApplication _app;
    private readonly Uri _target;
    private readonly string _prefix;

    private ReverseProxy(Uri target, string prefix)
    {
        (_target, _prefix) = (target, prefix);
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static server => server.Listen(IPAddress.Loopback, 0));
        _app = builder.Build();
        _app.Run(ForwardAsync);
    }

    public Uri Address => new($"{_app.Urls.First()}{_prefix}");

    /// <summary>Runs before each request is forwarded.</summary>
    public Func<HttpContext, Task>? Before { get; set; }

    public static async Task<ReverseProxy> StartAsync(Uri target, string prefix = "/")
    {
        var proxy = new ReverseProxy(target, prefix);
        await proxy._app.StartAsync();
        return proxy;
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _client.Dispose();
    }

    private async Task ForwardAsync(HttpContext http)
    {
        var path = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        if (!path.StartsWith(_prefix, StringComparison.Ordinal))
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        await (Before?.Invoke(http) ?? Task.CompletedTask);
        var address = new Uri($"{_target}{path[_prefix.Length..]}", new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        using var request = new HttpRequestMessage(new HttpMethod(http.Request.Method), address);
        request.Content = http.Request.ContentLength is null ? null : new StreamContent(http.Request.Body);
        foreach (var (name, values) in http.Request.Headers.ExceptBy(HopHeaders, static header => header.Key))
        {
            if (!request.Headers.TryAddWithoutValidation(name, values.AsEnumerable()))
            {
                request.Content?.Headers.TryAddWithoutValidation(name, values.AsEnumerable());
            }
        }

        using var response = await _client.SendAsync(request, http.RequestAborted);
        http.Response.StatusCode = (int)response.StatusCode;
        var headers = response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated);
        foreach (var (name, values) in headers.ExceptBy(HopHeaders, static header => header.Key))
        {
            http.Response.Headers[name] = values.ToArray();
        }

        await response.Content.CopyToAsync(http.Response.Body, http.RequestAborted);
    }
}
