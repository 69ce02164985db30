using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace OrleansStore.Cli.Tests.Mirror;

/// <summary>Answers the two requests that a mirror sends to Consul. Its queries do not block. A session's id is its behavior.</summary>
internal sealed class FakeConsul : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, Entry> _entries = new();
    private readonly WebApplication _app;
    private long _index = 5_000;

    private FakeConsul()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static server => server.Listen(IPAddress.Loopback, 0));
        _app = builder.Build();
        _app.Run(context => Interception?.Invoke(context) ?? AnswerAsync(context));
    }

    public string Address => $"consul://{new Uri(_app.Urls.Single()).Authority}";

    /// <summary>Answers all requests while it is set.</summary>
    public Func<HttpContext, Task>? Interception { get; set; }

    public static async Task<FakeConsul> StartAsync()
    {
        var consul = new FakeConsul();
        await consul._app.StartAsync();
        return consul;
    }

    public void Put(string key, string value, ulong flags = 0, string? session = null) =>
        _entries[key] = new(key, value.Length == 0 ? null : Encoding.UTF8.GetBytes(value), flags, Interlocked.Increment(ref _index), session);

    public void Delete(string key) => _entries.TryRemove(key, out _);

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private Task AnswerAsync(HttpContext context)
    {
        var path = context.Request.Path.Value!;
        context.Response.Headers["X-Consul-Index"] = Interlocked.Read(ref _index).ToString(CultureInfo.InvariantCulture);
        if (path.StartsWith("/v1/session/info/", StringComparison.Ordinal))
        {
            return context.Response.WriteAsync($$"""[{"Behavior":"{{path.Split('/')[^1]}}","TTL":"1m30s"}]""");
        }

        var found = _entries.Values.Where(entry => entry.Key.StartsWith(path["/v1/kv/".Length..], StringComparison.Ordinal)).ToList();
        context.Response.StatusCode = found.Count == 0 ? StatusCodes.Status404NotFound : StatusCodes.Status200OK;
        return context.Response.WriteAsync(found.Count == 0 ? "" : System.Text.Json.JsonSerializer.Serialize(found));
    }

    private sealed record Entry(string Key, byte[]? Value, ulong Flags, long ModifyIndex, string? Session);
}
