namespace OrleansStore.Archive.Manifests;

/// <summary>Describes a chunk: a run of consecutive records of one bucket.</summary>
/// <param name="Object">The object that holds it.</param>
/// <param name="Records">The number of its records, at least 1.</param>
/// <param name="FirstNamespace">The namespace of its first key.</param>
/// <param name="FirstKey">The bytes of its first key.</param>
/// <param name="Blobs">The totals of the blobs that its records refer to.</param>
internal sealed record ChunkReference(ObjectReference Object, int Records, uint FirstNamespace, ReadOnlyMemory<byte> FirstKey, BlobTotals Blobs = default)
{
    public StoreKey GetFirstKey() => new(new NamespaceId(FirstNamespace), FirstKey);
}
