using Microsoft.Extensions.Configuration;
using OrleansStore.Client.Connections;
using OrleansStore.Extensions.Configuration;

namespace OrleansStore.Extensions;

/// <summary>Adds a record of the store to the configuration of an application.</summary>
public static class StoreConfigurationExtensions
{
    /// <summary>Adds one record in the format of <c>appsettings.json</c>, and reloads it when it changes.</summary>
    /// <remarks>
    /// If the store is unreachable, or the record is invalid or missing, a running application keeps its settings, and a starting one uses the last good copy.
    /// Without a copy, loading throws a <see cref="StoreException"/>, or an <see cref="InvalidDataException"/> for invalid JSON.
    /// </remarks>
    /// <param name="builder">The configuration.</param>
    /// <param name="key">The key of the record.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <exception cref="ArgumentException">The key or the connection string is invalid.</exception>
    /// <exception cref="InvalidOperationException">There is no connection string.</exception>
    public static IConfigurationBuilder AddOrleansStore(this IConfigurationBuilder builder, string key, Action<StoreConfigurationOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(key);
        var options = new StoreConfigurationOptions();
        configure?.Invoke(options);
        var text = options.ConnectionString ?? FindConnectionString(builder);
        return builder.Add(new StoreConfigurationSource(new StoreConnectionString(text), StoreKey.FromText(key), options));
    }

    // Building a plain builder to look into it would load its sources twice, which a stream does not allow.
    private static string FindConnectionString(IConfigurationBuilder builder) => builder is IConfiguration loaded
        ? loaded.GetConnectionString(StoreConnectionString.DefaultName) ?? throw StoreConnectionString.Missing(StoreConnectionString.DefaultName)
        : throw new InvalidOperationException($"A {builder.GetType().Name} cannot be read before it is built. Set ConnectionString in the options.");
}
