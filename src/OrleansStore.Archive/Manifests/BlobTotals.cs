namespace OrleansStore.Archive.Manifests;

/// <summary>The number of blobs in a chunk, and their size before and after compression.</summary>
internal readonly record struct BlobTotals(int Count, long Bytes, long StoredBytes)
{
    // A chunk cannot refer to this much, and the sum over all chunks of a manifest still fits in 63 bits.
    private const long MaxBytes = 1L << 40;

    public bool IsValid() => Count >= 0 && Bytes is >= 0 and <= MaxBytes && StoredBytes is >= 0 and <= MaxBytes;

    public BlobTotals Add(ObjectReference blob) => new(Count + 1, Bytes + blob.Bytes, StoredBytes + blob.StoredBytes);
}
