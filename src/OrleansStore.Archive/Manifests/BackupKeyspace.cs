using System.Text.Json.Serialization;

namespace OrleansStore.Archive.Manifests;

/// <summary>A keyspace in a backup.</summary>
/// <param name="Id">Its number in the store that was backed up.</param>
/// <param name="Name">Its name.</param>
/// <param name="BucketCount">The number of its buckets, or of those in use if it grows.</param>
internal sealed record BackupKeyspace(uint Id, string Name, int BucketCount)
{
    /// <summary>Whether it behaves like a keyspace of 64 buckets, and doubles as it grows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Grows { get; init; }

    /// <summary>The name of its primary datacenter, or <c>follow-callers</c>; null if the ring spreads the leaders.</summary>
    public string? Primary { get; init; }

    public KeyspacePolicy Policy { get; init; } = new();

    /// <summary>Its encoded <see cref="VersionRules"/>; null if it has none.</summary>
    public byte[]? Versioning { get; init; }

    /// <summary>All its buckets, by number.</summary>
    public IReadOnlyList<BackupBucket> Buckets { get; init; } = [];

    public BucketId IdOf(uint number) => new(number) { Keyspace = new KeyspaceId(Id) };

    public VersionRules GetVersions() => VersionRules.Decode(Versioning)!.Value;
}
