using OrleansStore.Archive.Manifests;

namespace OrleansStore.Archive.Chunks;

/// <summary>Refers to the bytes of one block of a file.</summary>
internal sealed record BlobReference(ObjectReference Object)
{
    public int Bytes => Object.Bytes;
}
