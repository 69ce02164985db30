using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Discovery;
using OrleansStore.Http.Listening;
using OrleansStore.Service;

namespace OrleansStore.Http;

/// <summary>Puts the REST facade into a web application. One application serves one datacenter.</summary>
public static class StoreFacadeExtensions
{
    // Prefix, start and end of a scan may each need three characters for each of their bytes.
    private const int MaxRequestLineBytes = 16 * 1024;

    /// <summary>Sets the server up for the facade, without a bound on its connections.</summary>
    /// <param name="server">The options of the server.</param>
    public static void ConfigureOrleansStore(this KestrelServerOptions server) =>
        server.ConfigureOrleansStore(new ConnectionLimit("http", int.MaxValue, TimeProvider.System, NullLoggerFactory.Instance));

    /// <summary>
    /// Configures the server for the facade. It removes the <c>Server</c> header, allows request lines long enough for every key and range, and leaves body
    /// limits and slow readers to the facade. Connections are counted and closed gracefully. Other limits are unchanged.
    /// </summary>
    /// <remarks>Call this before adding endpoints. It replaces any earlier call of <see cref="KestrelServerOptions.ConfigureEndpointDefaults"/>.</remarks>
    /// <param name="server">The options of the server.</param>
    /// <param name="connections">The bound on connections; servers may share one. Not owned.</param>
    public static void ConfigureOrleansStore(this KestrelServerOptions server, ConnectionLimit connections) =>
        server.ConfigureOrleansStore(connections, servesOperators: false);

    internal static void ConfigureOrleansStore(this KestrelServerOptions server, ConnectionLimit connections, bool servesOperators)
    {
        ArgumentNullException.ThrowIfNull(server);
        ArgumentNullException.ThrowIfNull(connections);
        server.AddServerHeader = false;
        server.Limits.MaxRequestBodySize = null;

        // The request deadline already covers the body. A slow or briefly stalled connection is not a client error.
        server.Limits.MinRequestBodyDataRate = null;

        // Long responses have their own timeout. The server's grace period of 5 s would cut off a steady reader whose system acknowledges in large steps.
        server.Limits.MinResponseDataRate = new MinDataRate(bytesPerSecond: 240, gracePeriod: TimeSpan.FromMinutes(5));
        server.Limits.MaxRequestLineSize = Math.Max(server.Limits.MaxRequestLineSize, MaxRequestLineBytes);
        server.ConfigureEndpointDefaults(endpoint =>
            endpoint.Use(next => connection => connections.ServeAsync(SendBuffer.Limit(connection), next, servesOperators)));
    }

    /// <summary>
    /// Serves a store under <c>/v1</c>, <c>/health</c>, <c>/metrics</c> and <c>/openapi</c>, with links to them at <c>/</c>. A path that belongs to neither the
    /// facade nor another endpoint gets status 404.
    /// </summary>
    /// <remarks>
    /// <para>The facade authenticates the credentials of the store's own users. For other requests it passes on the user that earlier middleware has
    /// authenticated, whom access control treats as anonymous. The server must not limit request bodies itself
    /// (see <see cref="ConfigureOrleansStore(KestrelServerOptions)"/>).</para>
    /// <para>When the application stops, <c>/health/ready</c> returns 503 immediately, and requests in flight finish within the shutdown timeout. The facade
    /// frees its resources when the application has stopped, so stop a started application before you dispose of it.</para>
    /// </remarks>
    /// <param name="app">The application; not started.</param>
    /// <param name="store">The store; not owned.</param>
    /// <param name="options">The bounds.</param>
    /// <param name="timeProvider">The clock of deadlines and durations.</param>
    /// <returns><paramref name="app"/>.</returns>
    /// <exception cref="ArgumentException">The options break a rule; the message names all mistakes.</exception>
    public static WebApplication MapOrleansStore(this WebApplication app, IStoreService store, HttpFacadeOptions options, TimeProvider timeProvider)
    {
        ArgumentNullException.ThrowIfNull(app);
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(timeProvider);
        options.Validate();
        var loggers = app.Services.GetRequiredService<ILoggerFactory>();
        if (options.Registry is null && ServiceRegistry.Supports(store))
        {
            var registry = new ServiceRegistry(store, new RegistryOptions { CheckNetworks = options.CheckNetworks }, timeProvider, loggers);
            options = options with { Registry = registry };

            // The callback cannot wait. If the engine stops before the locks of the checks are released, they expire.
            app.Lifetime.ApplicationStopped.Register(() => _ = registry.DisposeAsync().AsTask());
        }

        var log = loggers.CreateLogger("OrleansStore.Http");
        var facade = new StoreFacade(new FacadeContext(store, options, timeProvider, log), app.Services, conventions: null, app.Lifetime.ApplicationStopping);
        app.Lifetime.ApplicationStopped.Register(facade.Dispose);
        Http2StreamRepair.WarnIfUnavailable(log);
        app.Use(Http2StreamRepair.ServeAsync);
        app.Use(facade.HandleAsync);
        return app;
    }
}
