using OrleansStore.S3.Checksums;

namespace OrleansStore.S3.Tests;

[Trait("Category", "Property")]
public sealed class ChecksumTests
{
    [Theory]
    [InlineData("CRC32", "cbf43926")]
    [InlineData("CRC32C", "e3069283")]
    [InlineData("CRC64NVME", "ae8b14860a799888")]
    [InlineData("SHA1", "f7c3bc1d808e04732adf679965ccc34ca7ae3441")]
    [InlineData("SHA256", "15e2b0d3c33891ebb0f1ef609ec419420c20e320ce94c65fbc8c3312448eb225")]
    public void Checksum_HasItsCheckValue(string name, string hex) =>
        Assert.Equal(hex, Convert.ToHexStringLower(Convert.FromBase64String(Of(ChecksumAlgorithm.Find(name)!, "123456789"u8.ToArray()).Value)));

    [Theory]
    [InlineData("CRC32")]
    [InlineData("CRC32C")]
    [InlineData("CRC64NVME")]
    public void Crc_OfTheWhole_IsTheCombinationOfItsParts(string name)
    {
        var (algorithm, random) = (ChecksumAlgorithm.Find(name)!, new Random(1));
        for (var i = 0; i < 100; i++)
        {
            var parts = Enumerable.Range(0, random.Next(1, 6)).Select(_ => new byte[random.Next(1 << random.Next(14))]).ToArray();
            Array.ForEach(parts, random.NextBytes);
            var whole = Of(algorithm, parts.SelectMany(part => part).ToArray());
            Assert.Equal(whole, Of(algorithm, parts));
            Assert.Equal(whole, Checksum.Combine(algorithm, parts.Select(part => (Of(algorithm, part), (long)part.Length))));
        }
    }

    [Fact]
    public void Composite_IsTheChecksumOfTheChecksums()
    {
        var composite = Checksum.Compose(ChecksumAlgorithm.Sha256, [Of(ChecksumAlgorithm.Sha256, Enumerable.Repeat((byte)'A', 1024).ToArray())]);
        Assert.Equal(("Ok6Cs5b96ux6+MWQkJO7UBT5sKPBeXBLwvj/hK89smg=-1", "COMPOSITE"), (composite.Value, composite.Type));
    }

    internal static Checksum Of(ChecksumAlgorithm algorithm, params byte[][] pieces)
    {
        using var running = new RunningChecksum(algorithm);
        Array.ForEach(pieces, piece => running.Append(piece));
        return running.Finish();
    }
}
