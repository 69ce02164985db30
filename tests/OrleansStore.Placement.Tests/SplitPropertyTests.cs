using OrleansStore.Placement.Hashing;
using OrleansStore.Placement.Keyspaces;

namespace OrleansStore.Placement.Tests;

public sealed class SplitPropertyTests
{
    private readonly SplitMix64 _random = new(45);

    [Fact]
    public void Range_CanBePrinted() => Assert.Equal("bucket 5 of 4 founding ones, after 1 splits", new HashRange(1, 2, 0).Child.ToString());

    [Fact]
    public void Hash_GoesToOneHalfAtEachSplit_AndItsPositionIsItsTopBits()
    {
        for (var i = 0; i < 2000; i++)
        {
            var hash = KeyHash.Of(NamespaceId.Default, BitConverter.GetBytes(_random.NextUInt64()));
            for (var range = HashRange.Of(hash, (byte)_random.Next(HashRange.MaxBits), 0); range.Bits < HashRange.MaxBits;)
            {
                var half = HashRange.Of(hash, range.FoundingBits, (byte)(range.Splits + 1));

                Assert.Equal(half.Position % 2 == 0 ? range.Kept : range.Child, half);
                Assert.Equal(hash.Value >> (64 - half.Bits), half.Position);
                Assert.True(half.IsValid);
                range = half;
            }
        }
    }

    [Fact]
    public void Plans_SurviveEncoding_AndNoPrefixOfTheirBytesIsAccepted()
    {
        var written = KeyspaceSet.Empty;
        for (var i = 0; i < 50; i++)
        {
            var bits = _random.NextUInt64();
            written = written.WithPlan(new((uint)_random.Next(1000)), new((byte)_random.Next(9), (byte)_random.Next(17), (long)(bits >> 1), (int)(bits >> 40)));
            using var stream = new MemoryStream();
            using var writer = new BinaryWriter(stream);
            SplitPlanCodec.Write(writer, written);

            Assert.Equal(written.Splits.ToDictionary(), Read(stream.ToArray()).Splits.ToDictionary());
            Assert.Throws<EndOfStreamException>(() => Read(stream.ToArray()[.._random.Next((int)stream.Length)]));
        }
    }

    private static KeyspaceSet Read(byte[] bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        return SplitPlanCodec.Read(reader, KeyspaceSet.Empty);
    }
}
