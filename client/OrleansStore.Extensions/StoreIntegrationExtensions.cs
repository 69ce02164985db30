using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using OrleansStore.Client;
using OrleansStore.Client.Connections;
using OrleansStore.Extensions.Health;

namespace OrleansStore.Extensions;

/// <summary>Registers a client with its health check, traces and metrics, as Aspire's integrations do. It does not need Aspire.</summary>
/// <remarks>The settings come from the section <c>Aspire:OrleansStore</c>, then from <c>Aspire:OrleansStore:NAME</c>, and last from the callback.</remarks>
public static class StoreIntegrationExtensions
{
    private const string Section = "Aspire:OrleansStore";

    /// <summary>Registers the <see cref="IStore"/> of the application, the health check <c>orleansstore</c>, and the client's telemetry.</summary>
    /// <param name="builder">The application.</param>
    /// <param name="connectionName">The name in the section <c>ConnectionStrings</c>. In Aspire, it is the name of the resource.</param>
    /// <param name="configureSettings">Changes the settings; null for those of the configuration.</param>
    /// <returns>The options of the client, which are validated when the host starts.</returns>
    /// <exception cref="InvalidOperationException">The connection string is missing, or the application already has a client without a key.</exception>
    /// <exception cref="ArgumentException">The connection string or the key of the health check is invalid.</exception>
    public static OptionsBuilder<StoreClientOptions> AddOrleansStoreClient(
        this IHostApplicationBuilder builder,
        string connectionName = StoreConnectionString.DefaultName,
        Action<StoreIntegrationSettings>? configureSettings = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(connectionName);
        var settings = ReadSettings(builder.Configuration, connectionName, configureSettings);
        var options = builder.Services.AddOrleansStore(settings.ConnectionString!);
        AddMonitoring(builder.Services, settings, "orleansstore", static services => services.GetRequiredService<IStore>());
        return options;
    }

    /// <summary>Registers a keyed <see cref="IStore"/>, the health check <c>orleansstore_NAME</c>, and the client's telemetry.</summary>
    /// <param name="builder">The application.</param>
    /// <param name="name">The service key, and the name in the section <c>ConnectionStrings</c>.</param>
    /// <param name="configureSettings">Changes the settings; null for those of the configuration.</param>
    /// <returns>The options of this client alone, which are validated when the host starts.</returns>
    /// <exception cref="InvalidOperationException">The connection string is missing, or the application already has a client with this key.</exception>
    /// <exception cref="ArgumentException">The connection string or the key of the health check is invalid.</exception>
    public static OptionsBuilder<StoreClientOptions> AddKeyedOrleansStoreClient(
        this IHostApplicationBuilder builder, string name, Action<StoreIntegrationSettings>? configureSettings = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        var settings = ReadSettings(builder.Configuration, name, configureSettings);
        var connection = new StoreConnectionString(settings.ConnectionString!);
        if (builder.Services.Any(service => service.ServiceType == typeof(IStore) && name.Equals(service.ServiceKey)))
        {
            throw new InvalidOperationException($"A store with the key '{name}' is already registered. Give each store a name of its own.");
        }

        builder.Services
            .AddKeyedSingleton(name, (services, _) => new HttpStore(
                services.GetRequiredService<IOptionsMonitor<StoreClientOptions>>().Get(name),
                time: null,
                services.GetService<ILogger<HttpStore>>()))
            .AddKeyedSingleton(name, (services, _) => connection.Select(services.GetRequiredKeyedService<HttpStore>(name)));
        AddMonitoring(builder.Services, settings, $"orleansstore_{name}", services => services.GetRequiredKeyedService<IStore>(name));
        return builder.Services.AddOptions<StoreClientOptions>(name)
            .Configure(options => connection.Apply(options))
            .Validate(options => options.FindErrors() is { Count: > 0 } errors ? throw new OptionsValidationException(name, options.GetType(), errors) : true)
            .ValidateOnStart();
    }

    private static StoreIntegrationSettings ReadSettings(IConfiguration configuration, string name, Action<StoreIntegrationSettings>? configure)
    {
        var settings = new StoreIntegrationSettings();
        configuration.Bind(Section, settings);
        configuration.Bind($"{Section}:{name}", settings);
        settings.ConnectionString = configuration.GetConnectionString(name) ?? settings.ConnectionString;
        configure?.Invoke(settings);
        return string.IsNullOrEmpty(settings.ConnectionString) ? throw StoreConnectionString.Missing(name) : settings;
    }

    private static void AddMonitoring(IServiceCollection services, StoreIntegrationSettings settings, string checkName, Func<IServiceProvider, IStore> getStore)
    {
        if (!settings.DisableHealthChecks)
        {
            var key = StoreKey.FromText(settings.HealthCheckKey);
            services.AddHealthChecks().Add(
                new HealthCheckRegistration(checkName, container => new StoreHealthCheck(getStore(container), key), failureStatus: null, tags: null));
        }

        if (!settings.DisableTracing)
        {
            services.ConfigureOpenTelemetryTracerProvider(static tracing => tracing.AddOrleansStoreInstrumentation());
        }

        if (!settings.DisableMetrics)
        {
            services.ConfigureOpenTelemetryMeterProvider(static metrics => metrics.AddOrleansStoreInstrumentation());
        }
    }
}
