using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansStore.Client;
using OrleansStore.Client.Connections;

namespace OrleansStore.Extensions;

/// <summary>Registers an <see cref="IStore"/> from a connection string. The cache, the key ring and the health check use that store.</summary>
public static class ConnectionExtensions
{
    /// <summary>Registers the store that a connection string of the configuration names.</summary>
    /// <param name="builder">The application.</param>
    /// <param name="connectionName">The name in the section <c>ConnectionStrings</c>. In Aspire, it is the name of the resource.</param>
    /// <returns>The options of the client, for settings that a connection string does not have.</returns>
    /// <exception cref="InvalidOperationException">The configuration has no such connection string.</exception>
    /// <exception cref="ArgumentException">The connection string is invalid.</exception>
    public static OptionsBuilder<StoreClientOptions> AddOrleansStore(
        this IHostApplicationBuilder builder, string connectionName = StoreConnectionString.DefaultName)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(connectionName);
        return builder.Configuration.GetConnectionString(connectionName) is { Length: > 0 } text
            ? builder.Services.AddOrleansStore(text)
            : throw StoreConnectionString.Missing(connectionName);
    }

    /// <summary>Registers the store of a connection string as a singleton, unless the services already have an <see cref="IStore"/>.</summary>
    /// <param name="services">The services.</param>
    /// <param name="connectionString">
    /// <c>Endpoints</c>, and optionally <c>Keyspace</c>, <c>Token</c> or <c>TokenFile</c>, <c>CA</c>, <c>Timeout</c> and <c>AllowInsecureHttp</c>.
    /// At most 32,768 characters.
    /// </param>
    /// <returns>The options of the client, which are validated when the host starts.</returns>
    /// <exception cref="ArgumentException">The connection string is invalid.</exception>
    /// <exception cref="InvalidOperationException">The services already have a connection string. The endpoints of two stores must not be mixed.</exception>
    public static OptionsBuilder<StoreClientOptions> AddOrleansStore(this IServiceCollection services, string connectionString)
    {
        ArgumentNullException.ThrowIfNull(services);
        var connection = new StoreConnectionString(connectionString);
        if (services.Any(static service => service.ServiceType == typeof(StoreConnectionString)))
        {
            throw new InvalidOperationException("A store with a connection string is already registered. For another one, call AddKeyedOrleansStoreClient.");
        }

        // The container disposes of the client. A view of a keyspace does not own the connections.
        services.AddSingleton(connection).TryAddSingleton(static provider => new HttpStore(
            provider.GetRequiredService<IOptions<StoreClientOptions>>().Value, time: null, provider.GetService<ILogger<HttpStore>>()));
        services.TryAddSingleton(provider => connection.Select(provider.GetRequiredService<HttpStore>()));
        return services.AddOrleansStore(options => connection.Apply(options));
    }
}
