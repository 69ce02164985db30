using System.Text;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Files.Tests.Blocks;

/// <summary>Builds and decodes blocks for tests.</summary>
internal static class TestBlocks
{
    public const int Frame = FrameFormat.PlainBytes;

    public static byte[] Noise(int length, ulong seed = 1) => new Prng(seed).NextBytes(length);

    public static byte[] Text(int length) =>
        Encoding.ASCII.GetBytes(string.Concat(Enumerable.Range(0, (length / 16) + 1).Select(static line => $"this is line {line:d4}\n")))[..length];

    /// <summary>Encodes bytes that fit into the free part of the pool.</summary>
    public static EncodedBlock Encode(BlockPool pool, ReadOnlySpan<byte> plain, ulong id = 7, bool compress = true, bool encrypt = false)
    {
        using var builder = new BlockBuilder(pool, new BlockId(id), plain.Length, compress, encrypt);
        Assert.Equal(plain.Length, Fill(builder, plain));
        return builder.Seal();
    }

    /// <summary>Adds bytes until the builder closes the block, and returns how many it took.</summary>
    public static int Fill(BlockBuilder builder, ReadOnlySpan<byte> plain, Func<int>? pieceBytes = null)
    {
        var done = 0;
        while (done < plain.Length && Completed(builder.GetMemoryAsync(CancellationToken.None)) is { IsEmpty: false } space)
        {
            var count = Math.Min(Math.Min(space.Length, plain.Length - done), pieceBytes?.Invoke() ?? int.MaxValue);
            plain.Slice(done, count).CopyTo(space.Span);
            builder.Advance(count);
            done += count;
        }

        return done;
    }

    /// <summary>Decodes a copy of an encoded frame; null if it is refused.</summary>
    public static byte[]? Decode(BlockPool pool, BlockRecord block, int number, ReadOnlySpan<byte> encoded)
    {
        using var decoder = new FrameDecoder(pool, block);
        using var frame = pool.TryRent(PoolShare.Read)!;
        frame.CopyFrom(encoded);
        return decoder.TryDecode(frame, number, out var plain) ? plain.ToArray() : null;
    }

    public static byte[] Decode(BlockPool pool, EncodedBlock block) =>
        [.. block.Frames.ToArray().SelectMany((frame, number) => Decode(pool, block.ToRecord([]), number, frame.Bytes.Span)!)];

    private static T Completed<T>(ValueTask<T> task) => task.IsCompleted ? task.Result : throw new InvalidOperationException("The builder waits for memory.");
}
