namespace OrleansStore.Cli.Mirror.Sources;

/// <summary>A key of etcd or Consul with its value, or the deletion of the key.</summary>
/// <param name="Key">The key. It may be longer than the store allows.</param>
/// <param name="Value">The value; null if the key was deleted.</param>
internal sealed record SourceRecord(byte[] Key, byte[]? Value)
{
    /// <summary>The flags of Consul.</summary>
    public ulong Flags { get; init; }

    /// <summary>How long the key outlives its owner, if a lease or a session would delete it. Null for a permanent key.</summary>
    public TimeSpan? Lifetime { get; init; }
}
