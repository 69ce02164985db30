using System.Text.Json.Serialization;

namespace OrleansStore.Archive.Manifests;

/// <summary>The records of one bucket in a backup: a whole copy, and the layers of the changes since.</summary>
/// <param name="Number">Its place in the order of hashes. That is its number in the store only if the keyspace has never split.</param>
/// <param name="Position">The position of its log at the cut.</param>
internal sealed record BackupBucket(uint Number, BucketPosition Position)
{
    public const int MaxLayers = 8;

    /// <summary>The chunks of the whole copy, in the order of their keys.</summary>
    public IReadOnlyList<ChunkReference> Chunks { get; init; } = [];

    /// <summary>The chunks of each layer, oldest first; null for none. A record or tombstone in a layer hides those of its key in all older ones.</summary>
    public IReadOnlyList<IReadOnlyList<ChunkReference>>? Layers { get; init; }

    /// <summary>With layers, the number of records that are not hidden.</summary>
    public long? VisibleRecords { get; init; }

    /// <summary>The facts that the next backup needs to add a layer; null if it must not.</summary>
    public LayerBasis? Basis { get; init; }

    /// <summary>The whole copy, and then the layers.</summary>
    [JsonIgnore]
    public IReadOnlyList<IReadOnlyList<ChunkReference>> Levels => [Chunks, .. Layers ?? []];

    [JsonIgnore]
    public IEnumerable<ChunkReference> AllChunks => Levels.SelectMany(static chunks => chunks);

    [JsonIgnore]
    public long Records => VisibleRecords ?? Chunks.Sum(chunk => (long)chunk.Records);

    /// <summary>The size of the records and blobs before compression, including the hidden ones.</summary>
    [JsonIgnore]
    public long Bytes => AllChunks.Sum(chunk => chunk.Object.Bytes + chunk.Blobs.Bytes);

    [JsonIgnore]
    public long StoredBytes => AllChunks.Sum(chunk => chunk.Object.StoredBytes + chunk.Blobs.StoredBytes);
}
