namespace OrleansStore.Archive.Manifests;

/// <summary>The number of blobs in a chunk, and their size before and after compression.</summary>
internal readonly record struct BlobTotals(int Count, long Bytes, long StoredBytes)
{
    public BlobTotals Add(ObjectReference blob) => new(Count + 1, Bytes + blob.Bytes, StoredBytes + blob.StoredBytes);
}
