using Microsoft.Extensions.Configuration;
using OrleansStore.Client;
using OrleansStore.Client.Connections;

namespace OrleansStore.Orleans;

/// <summary>The settings of one provider in the configuration.</summary>
/// <param name="configuration">The whole configuration, which has the named connection strings.</param>
/// <param name="section">The section of the provider, such as <c>Orleans:Clustering</c>.</param>
internal sealed class ProviderSection(IConfiguration configuration, IConfigurationSection section)
{
    private static readonly string[] Names = ["ProviderType", "ConnectionString", "ConnectionName", "ServiceKey", "Keyspace"];

    private string? this[string name] => section[name] is { Length: > 0 } value ? value : null;

    /// <summary>Copies the settings to the provider's options.</summary>
    /// <exception cref="OrleansConfigurationException">A setting is unknown or invalid.</exception>
    public void Apply(OrleansStoreProviderOptions options)
    {
        // With a misspelled setting, the provider would use another store or keyspace, and grains would start without their state.
        if (section.GetChildren().FirstOrDefault(static setting => !Names.Contains(setting.Key, StringComparer.OrdinalIgnoreCase)) is { } unknown)
        {
            throw new OrleansConfigurationException($"The setting {unknown.Path} is unknown. The settings are {string.Join(", ", Names)}.");
        }

        try
        {
            var connection = FindConnectionString() is { } text ? new StoreConnectionString(text) : null;
            options.Client = connection?.Apply(new StoreClientOptions());
            options.Keyspace = this["Keyspace"] ?? connection?.Keyspace;
        }
        catch (Exception error) when (error is ArgumentException or InvalidOperationException)
        {
            throw new OrleansConfigurationException($"The section {section.Path} selects no store. {error.Message}", error);
        }
    }

    // Aspire passes the name of its resource as ServiceKey, and the connection string under that name.
    private string? FindConnectionString() => this["ConnectionString"]
        ?? ((this["ConnectionName"] ?? this["ServiceKey"]) is { } name ? ReadConnectionString(name) : null);

    private string ReadConnectionString(string name) =>
        configuration.GetConnectionString(name) is { Length: > 0 } text ? text : throw StoreConnectionString.Missing(name);
}
