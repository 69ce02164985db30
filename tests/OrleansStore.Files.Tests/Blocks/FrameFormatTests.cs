using Microsoft.Extensions.Time.Testing;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Files.Tests.Blocks;

[Trait("Category", "Unit")]
public sealed class FrameFormatTests : IDisposable
{
    private const int Size = TestBlocks.Frame;
    private static readonly BlockId Id = new(0x0102030405060708);
    private static readonly byte[] Key = [.. Enumerable.Range(0, 32).Select(static value => (byte)value)];

    private readonly BlockPool _pool = new(BlockPool.DefaultCapacityBytes, new FakeTimeProvider());

    public void Dispose() => _pool.Dispose();

    // These bytes were computed with other implementations of CRC-32C and AES-GCM.
    [Theory]
    [InlineData(false, "3b6978dc0101040068656c6c6f")]
    [InlineData(true, "1a3ba56e010204008e0b870c95ce6db7bbe34eccf8ea2ff1400b3a6131")]
    public void Frame_HasGoldenBytes(bool encrypt, string golden)
    {
        using var encoder = new FrameEncoder(_pool.Compressors, Id, encrypt ? Key : []);
        using var frame = _pool.TryRent(PoolShare.Upload)!;
        "hello"u8.CopyTo(frame.Buffer.AsSpan(FrameFormat.HeaderBytes));

        encoder.Encode(frame, 2, 5);

        Assert.Equal(golden, Convert.ToHexStringLower(frame.Bytes.Span));
        Assert.Equal("hello"u8.ToArray(), TestBlocks.Decode(_pool, new BlockRecord(Id, (2 * Size) + 5, encrypt ? Key : [], []), 2, frame.Bytes.Span));
    }

    // The payload comes from the zstd program. A new version of the library may compress differently, but it must read this.
    [Fact]
    public void CompressedFrame_IsReadFromGoldenBytes() => Assert.Equal(
        Enumerable.Repeat((byte)'a', 1000),
        TestBlocks.Decode(_pool, new BlockRecord(Id, 1000, default, []), 0, Convert.FromHexString("f85df2390201e70328b52ffd60e8024d00001061610100e32b8005")));

    [Fact, Trait("Category", "Property")]
    public void Block_RoundTrips_WithAnyLengthAndAnyPieces()
    {
        var random = new Prng(0xB10C);
        int[] lengths = [1, Size - 1, Size, Size + 1, 2 * Size, .. Enumerable.Range(0, 19).Select(_ => 1 + random.Next(3 * Size))];
        foreach (var length in lengths)
        {
            var split = random.Next(length);
            byte[] plain = [.. TestBlocks.Text(split), .. random.NextBytes(length - split)];
            using var builder = new BlockBuilder(_pool, Id, FileLimits.MaxBlockBytes, compress: random.Chance(70), encrypt: random.Chance(50));
            TestBlocks.Fill(builder, plain, () => random.Next(40_000));
            using var block = builder.Seal();

            Assert.True(plain.AsSpan().SequenceEqual(TestBlocks.Decode(_pool, block)), $"length {length}");
            Assert.InRange(block.EncodedBytes, 1, block.Shape.MaxEncodedBytes);
        }

        Assert.Equal(0, _pool.UsedBytesOf(PoolShare.Upload));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Frame_IsRefused_WhenAnyBitFlipsOrItIsCutShort(bool compress, bool encrypt)
    {
        using var block = TestBlocks.Encode(_pool, TestBlocks.Text(200), compress: compress, encrypt: encrypt);
        var bytes = block.Frames.Span[0].Bytes.ToArray();
        for (var bit = 0; bit < bytes.Length * 8; bit++)
        {
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.False(FrameFormat.IsIntact(bytes, block.Shape, 0));
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
        }

        Assert.All(Enumerable.Range(0, bytes.Length), length => Assert.Null(TestBlocks.Decode(_pool, block.ToRecord([]), 0, bytes.AsSpan(0, length))));
        Assert.True(FrameFormat.IsIntact(bytes, block.Shape, 0));
    }

    [Fact]
    public void Frame_IsRefused_InAnotherPlaceOrBlock()
    {
        using var block = TestBlocks.Encode(_pool, new byte[2 * Size]);
        var first = block.Frames.Span[0].Bytes.Span;

        Assert.True(FrameFormat.IsIntact(first, block.Shape, 0));
        Assert.False(FrameFormat.IsIntact(first, block.Shape, 1));
        Assert.False(FrameFormat.IsIntact(first, block.Shape with { Id = Id }, 0));
        Assert.False(FrameFormat.IsIntact(first, block.Shape with { Length = 100 }, 0));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Decoder_NeverThrows_WhenAChangedFrameHasAMatchingChecksum(bool encrypt)
    {
        var random = new Prng(5);
        using var block = TestBlocks.Encode(_pool, TestBlocks.Text(2000), encrypt: encrypt);
        for (var round = 0; round < 300; round++)
        {
            var bytes = block.Frames.Span[0].Bytes.ToArray();
            bytes = random.Chance(30) ? bytes[..(9 + random.Next(bytes.Length - 9))] : bytes;
            bytes[4 + random.Next(bytes.Length - 4)] ^= (byte)(1 + random.Next(255));
            FrameFormat.WriteChecksum(bytes, block.Shape.Id, 0);

            var plain = TestBlocks.Decode(_pool, block.ToRecord([]), 0, bytes);

            Assert.True(plain is null || (!encrypt && plain.Length == 2000));
        }
    }

    [Fact]
    public void EncryptedBlock_HidesItsBytes_AndAcceptsNoPlainFrame()
    {
        var text = TestBlocks.Text(500);
        using var first = TestBlocks.Encode(_pool, text, compress: false, encrypt: true);
        using var second = TestBlocks.Encode(_pool, text, compress: false, encrypt: true);
        using var open = TestBlocks.Encode(_pool, text, compress: false);

        Assert.Equal(-1, first.Frames.Span[0].Bytes.Span.IndexOf("this is"u8));
        Assert.Null(TestBlocks.Decode(_pool, second.ToRecord([]), 0, first.Frames.Span[0].Bytes.Span));
        Assert.Null(TestBlocks.Decode(_pool, first.ToRecord([]), 0, open.Frames.Span[0].Bytes.Span));
    }

    [Theory]
    [InlineData(10, false)]
    [InlineData(15, true)]
    public void Compression_IsKept_OnlyIfItSavesAnEighth(int percentZeros, bool isKept)
    {
        var plain = TestBlocks.Noise(Size);
        plain.AsSpan(0, Size * percentZeros / 100).Clear();
        using var block = TestBlocks.Encode(_pool, plain);

        Assert.Equal(isKept, FrameFormat.IsCompressed(block.Frames.Span[0].Bytes.Span));
    }

    [Fact]
    public void Compression_Pauses_AfterFramesThatDoNotShrink()
    {
        // Frames 0 and 2 fail, so frames 1, 3 and 4 are not tried.
        using var block = TestBlocks.Encode(_pool, [.. TestBlocks.Noise(3 * Size), .. new byte[4 * Size]]);

        Assert.Equal([false, false, false, false, false, true, true], block.Frames.ToArray().Select(static one => FrameFormat.IsCompressed(one.Bytes.Span)));
    }
}
