using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansStore.Http.Listening;
using OrleansStore.Service;
using OrleansStore.Service.Routing;

namespace OrleansStore.Http.Tests.Support;

/// <summary>A facade on a real server, on a port of its own. Unless a test gives it a store, it starts an empty one in memory.</summary>
internal sealed class TestHost : IAsyncDisposable
{
    private readonly RecordingLogs _logs;

    private readonly int[] _connections;

    // The connections that are to be slow, by the port of their client.
    private readonly ConcurrentDictionary<int, PausedOutput> _paused;

    private StoreFixture? _ownStore;

    private TestHost(WebApplication app, RecordingLogs logs, int[] connections, ConcurrentDictionary<int, PausedOutput> paused)
    {
        _paused = paused;
        App = app;
        _logs = logs;
        _connections = connections;
    }

    public WebApplication App { get; }

    public Uri Address => new(App.Urls.First());

    public HttpClient Client { get; private set; } = null!;

    /// <summary>The connections that the server has.</summary>
    public int Connections => Volatile.Read(ref _connections[0]);

    /// <summary>What was logged as a warning or worse.</summary>
    public IReadOnlyCollection<string> Complaints => _logs.Lines;

    public static async Task<TestHost> StartAsync(
        IStoreService? store = null, HttpFacadeOptions? options = null, Action<WebApplicationBuilder>? configure = null, Action<WebApplication>? use = null,
        Func<ILoggerFactory, ConnectionLimit>? limit = null, TimeProvider? time = null, int buckets = 4, bool servesOperators = false)
    {
        var own = store is null ? new StoreFixture { BucketCount = buckets, ServesHttp = false } : null;
        await (own?.InitializeAsync() ?? Task.CompletedTask);
        store ??= own!.Store;
        options ??= new();
        if (store is StoreRouter && options.DefaultTimeout == new HttpFacadeOptions().DefaultTimeout)
        {
            options = options with { DefaultTimeout = StoreFixture.RequestTimeout };
        }

        var logs = new RecordingLogs();
        var connections = new int[1];
        var paused = new ConcurrentDictionary<int, PausedOutput>();
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore();
        builder.Services.AddRoutingCore();
        builder.Logging.AddProvider(logs).SetMinimumLevel(LogLevel.Warning);
        builder.WebHost.ConfigureKestrel(server =>
        {
            if (limit is null)
            {
                server.ConfigureOrleansStore();
            }
            else
            {
                server.ConfigureOrleansStore(limit(server.ApplicationServices.GetRequiredService<ILoggerFactory>()), servesOperators);
            }

            server.Listen(IPAddress.Loopback, 0, endpoint => endpoint.Use(next => async connection =>
            {
                if (paused.TryRemove(((IPEndPoint)connection.RemoteEndPoint!).Port, out var output))
                {
                    connection.Transport = output.Wrap(connection.Transport);
                }

                Interlocked.Increment(ref connections[0]);
                try
                {
                    await next(connection);
                }
                finally
                {
                    Interlocked.Decrement(ref connections[0]);
                }
            }));
        });
        builder.Services.Configure<HostOptions>(o => o.ShutdownTimeout = TimeSpan.FromSeconds(5));
        configure?.Invoke(builder);
        var app = builder.Build();
        use?.Invoke(app);
        app.MapOrleansStore(store, options, time ?? TimeProvider.System);
        await app.StartAsync();
        var host = new TestHost(app, logs, connections, paused) { _ownStore = own };
        host.Client = new HttpClient(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false, UseCookies = false })
        {
            BaseAddress = host.Address,
            Timeout = TimeSpan.FromMinutes(1),
        };
        return host;
    }

    public Task<RawClient> ConnectAsync() => RawClient.ConnectAsync(Address.Port);

    /// <summary>Opens a connection on which the server can send only the beginning of a large response until <paramref name="output"/> is resumed.</summary>
    public Task<RawClient> ConnectAsync(PausedOutput output) => RawClient.ConnectAsync(Address.Port, port => _paused[port] = output);

    /// <summary>Sends a request. The path must be one that the client does not change.</summary>
    public async Task<TestReply> SendAsync(string method, string path, string? body = null, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        if (body is not null)
        {
            request.Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body));
        }

        foreach (var (name, value) in headers)
        {
            if (!request.Headers.TryAddWithoutValidation(name, value))
            {
                (request.Content ??= new ByteArrayContent([])).Headers.TryAddWithoutValidation(name, value);
            }
        }

        using var response = await Client.SendAsync(request);
        var all = response.Headers.Concat(response.Content.Headers).ToDictionary(h => h.Key, h => string.Join(", ", h.Value), StringComparer.OrdinalIgnoreCase);
        return new TestReply((int)response.StatusCode, all, await response.Content.ReadAsByteArrayAsync());
    }

    public Task<TestReply> PutAsync(string key, string value, params (string Name, string Value)[] headers) =>
        SendAsync("PUT", $"/v1/kv/{key}", value, headers);

    public Task<TestReply> GetAsync(string path, params (string Name, string Value)[] headers) => SendAsync("GET", path, null, headers);

    /// <summary>Waits until the metrics have a line: a request is counted a moment after its answer was sent.</summary>
    /// <remarks>Hosts in this process that share a datacenter name also share their metrics. Use a unique name, or a collection that runs alone.</remarks>
    public async Task<TestReply> AwaitMetricAsync(string line)
    {
        TestReply reply = null!;
        await Until.TrueAsync($"the metrics have {line}", async () => (reply = await GetAsync("/metrics")).Text.Split('\n').Contains(line));
        return reply;
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();

        // Disposing alone would not tell the facade that the application has stopped.
        await App.StopAsync();
        await App.DisposeAsync();
        await (_ownStore?.DisposeAsync() ?? Task.CompletedTask);
        _ownStore?.Dispose();
    }

    private sealed class RecordingLogs : ILoggerProvider, ILogger
    {
        private readonly ConcurrentQueue<string> _lines = new();

        public IReadOnlyCollection<string> Lines => _lines;

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                _lines.Enqueue($"{logLevel} {formatter(state, exception)} {exception}");
            }
        }

        public void Dispose()
        {
        }
    }
}
