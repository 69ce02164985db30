using OrleansStore.Grains.Abstractions.Surrogates;

namespace OrleansStore.Grains.Abstractions.Files;

/// <summary>Splits the bytes of a file for messages. One call carries one batch of pieces.</summary>
/// <remarks>
/// Orleans serializes an array of <see cref="ReadOnlyMemory{T}"/> byte by byte, as a field each. Large batches for another process are therefore packed
/// into arrays of bytes.
/// </remarks>
internal static class FileBatches
{
    /// <summary>The length at which a batch is full. It is that of the largest value, so a transfer delays other calls no more than a put does.</summary>
    public const int BatchBytes = 16 * PieceBytes;

    // The receiver allocates an array for each piece. This length keeps them out of the large object heap.
    private const int PieceBytes = 64 * 1024;

    /// <summary>Returns the batches of some bytes, without copying them.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>[]> Split(IEnumerable<ReadOnlyMemory<byte>> bytes) => bytes.SelectMany(Slice).Chunk(BatchBytes / PieceBytes);

    /// <summary>Copies the next batch. It is shorter than <see cref="BatchBytes"/> only at the end.</summary>
    public static async ValueTask<ReadOnlyMemory<byte>[]> ReadAsync(IAsyncEnumerator<ReadOnlyMemory<byte>> source)
    {
        List<ReadOnlyMemory<byte>> batch = [];
        for (var length = 0; length < BatchBytes && await source.MoveNextAsync(); length += source.Current.Length)
        {
            batch.AddRange(Slice(source.Current).Select(static piece => new ReadOnlyMemory<byte>(piece.ToArray())));
        }

        return [.. batch];
    }

    public static byte[][] Pack(ReadOnlyMemory<byte>[] batch) => [.. batch.SelectMany(Slice).Select(static piece => piece.AsArray())];

    public static ReadOnlyMemory<byte>[] Unpack(byte[][] packed) => Array.ConvertAll(packed, static piece => new ReadOnlyMemory<byte>(piece));

    public static long LengthOf(ReadOnlyMemory<byte>[] batch) => batch.Sum(static piece => (long)piece.Length);

    private static IEnumerable<ReadOnlyMemory<byte>> Slice(ReadOnlyMemory<byte> bytes)
    {
        for (var at = 0; at < bytes.Length; at += PieceBytes)
        {
            yield return bytes.Slice(at, Math.Min(PieceBytes, bytes.Length - at));
        }
    }
}
