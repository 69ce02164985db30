namespace OrleansStore.Extensions;

/// <summary>Selects the records of the distributed cache. The options are validated when the host starts.</summary>
public sealed class StoreCacheOptions
{
    /// <summary>The start of every key, of at most 256 bytes as UTF-8. The default is <c>cache/</c>. Applications with the same prefix share entries.</summary>
    public string KeyPrefix { get; set; } = "cache/";

    /// <summary>The keyspace of the entries, which must exist. The default is null, for the keyspace of the registered store.</summary>
    public string? Keyspace { get; set; }
}
