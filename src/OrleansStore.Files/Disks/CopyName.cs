using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Disks;

/// <summary>Identifies a copy on a disk.</summary>
internal readonly record struct CopyName(BlockHome Home, CopyId Id)
{
    /// <summary>The number of shards into which a disk divides the copies of a keyspace.</summary>
    public const int ShardCount = 256;

    /// <summary>The first byte of the content id. The block records of a shard therefore have a common key prefix.</summary>
    public byte Shard => (byte)(Home.Content.Bits >> 8);

    public override string ToString() => $"{Home.Content}.{Id}";
}
