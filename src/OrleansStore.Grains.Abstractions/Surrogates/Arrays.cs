using System.Runtime.InteropServices;

namespace OrleansStore.Grains.Abstractions.Surrogates;

/// <summary>Converts memory to arrays, which is how messages hold bytes.</summary>
internal static class Arrays
{
    /// <summary>
    /// Returns the bytes as an array. If the memory spans a whole array, that array is returned to avoid copying large values. It must not be modified.
    /// </summary>
    public static byte[] AsArray(this ReadOnlyMemory<byte> memory) =>
        MemoryMarshal.TryGetArray(memory, out var segment) && segment.Offset == 0 && segment.Count == segment.Array!.Length ? segment.Array : memory.ToArray();
}
