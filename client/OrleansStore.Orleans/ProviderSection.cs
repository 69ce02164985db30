using System.Globalization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using OrleansStore.Client;
using OrleansStore.Client.Connections;

namespace OrleansStore.Orleans;

/// <summary>The settings of one provider in the configuration.</summary>
/// <param name="configuration">The whole configuration, which has the named connection strings.</param>
/// <param name="section">The section of the provider, such as <c>Orleans:Clustering</c>.</param>
/// <param name="services">The services, which may have a keyed client.</param>
internal sealed class ProviderSection(IConfiguration configuration, IConfigurationSection section, IServiceCollection services)
{
    private static readonly string[] Names = ["ProviderType", "ConnectionString", "ConnectionName", "ServiceKey", "Keyspace"];
    private static readonly string[] StreamNames = [.. Names, "SharedName", "QueueCount", "Retention", "SendTimeout", "CacheBytes"];

    private string? this[string name] => section[name] is { Length: > 0 } value ? value : null;

    /// <summary>Copies the settings to the provider's options.</summary>
    /// <exception cref="OrleansConfigurationException">A setting is unknown or invalid.</exception>
    public void Apply(OrleansStoreProviderOptions options) => ApplyStore(options, Names);

    /// <inheritdoc cref="Apply"/>
    public void ApplyToStreams(OrleansStoreStreamOptions options)
    {
        ApplyStore(options, StreamNames);
        options.SharedName = this["SharedName"];
        options.QueueCount = Parse("QueueCount", options.QueueCount);
        options.Retention = Parse("Retention", options.Retention);
        options.SendTimeout = Parse("SendTimeout", options.SendTimeout);
        options.CacheBytes = Parse("CacheBytes", options.CacheBytes);
    }

    private T Parse<T>(string name, T standard)
        where T : IParsable<T> => this[name] switch
        {
            null => standard,
            var text when T.TryParse(text, CultureInfo.InvariantCulture, out var value) => value,
            var text => throw new OrleansConfigurationException($"The setting {section.Path}:{name} is '{text}'. It must be a value such as {standard}."),
        };

    private void ApplyStore(OrleansStoreProviderOptions options, string[] names)
    {
        // With a misspelled setting, the provider would use another store or keyspace, and grains would start without their state.
        if (section.GetChildren().FirstOrDefault(setting => !names.Contains(setting.Key, StringComparer.OrdinalIgnoreCase)) is { } unknown)
        {
            throw new OrleansConfigurationException($"The setting {unknown.Path} is unknown. The settings are {string.Join(", ", names)}.");
        }

        try
        {
            options.ServiceKey = FindServiceKey();
            var connection = options.ServiceKey is null && FindConnectionString() is { } text ? new StoreConnectionString(text) : null;
            options.Client = connection?.Apply(new StoreClientOptions());
            options.Keyspace = this["Keyspace"] ?? connection?.Keyspace;
        }
        catch (Exception error) when (error is ArgumentException or InvalidOperationException)
        {
            throw new OrleansConfigurationException($"The section {section.Path} selects no store. {error.Message}", error);
        }
    }

    private string? FindServiceKey() => (this["ConnectionString"] ?? this["ConnectionName"]) is null && this["ServiceKey"] is { } key
        && services.Any(service => service.ServiceType == typeof(IStore) && key.Equals(service.ServiceKey)) ? key : null;

    // Aspire passes the name of its resource as ServiceKey, and the connection string under that name.
    private string? FindConnectionString() => this["ConnectionString"]
        ?? ((this["ConnectionName"] ?? this["ServiceKey"]) is { } name ? ReadConnectionString(name) : null);

    private string ReadConnectionString(string name) =>
        configuration.GetConnectionString(name) is { Length: > 0 } text ? text : throw StoreConnectionString.Missing(name);
}
