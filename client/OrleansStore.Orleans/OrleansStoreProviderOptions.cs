using OrleansStore.Client;

namespace OrleansStore.Orleans;

/// <summary>Selects the store and the keyspace of one provider. The options are validated when the silo or client starts.</summary>
public class OrleansStoreProviderOptions
{
    /// <summary>
    /// The endpoints and settings of an HTTP client for this provider alone. The default is null: the provider uses the <see cref="IStore"/> of the
    /// container, which <c>AddOrleansStore</c> or <c>AddOrleansStoreClient</c> registers.
    /// </summary>
    public StoreClientOptions? Client { get; set; }

    /// <summary>The keyspace of the provider's records, which must exist. The default is null, for the default keyspace.</summary>
    public string? Keyspace { get; set; }

    /// <summary>The key of the container's <see cref="IStore"/>; null for the one without a key.</summary>
    internal string? ServiceKey { get; set; }
}
