using System.Text.Json.Serialization;

namespace OrleansStore.Archive.Manifests;

/// <summary>The records of one bucket in a backup.</summary>
/// <param name="Number">Its place in the order of hashes. That is its number in the store only if the keyspace has never split.</param>
/// <param name="Position">The position of its log at the cut.</param>
internal sealed record BackupBucket(uint Number, BucketPosition Position)
{
    /// <summary>The chunks, in the order of their keys.</summary>
    public IReadOnlyList<ChunkReference> Chunks { get; init; } = [];

    [JsonIgnore]
    public long Records => Chunks.Sum(chunk => (long)chunk.Records);

    /// <summary>The size of the records and blobs before compression.</summary>
    [JsonIgnore]
    public long Bytes => Chunks.Sum(chunk => chunk.Object.Bytes + chunk.Blobs.Bytes);

    [JsonIgnore]
    public long StoredBytes => Chunks.Sum(chunk => chunk.Object.StoredBytes + chunk.Blobs.StoredBytes);
}
