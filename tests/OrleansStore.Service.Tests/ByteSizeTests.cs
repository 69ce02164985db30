namespace OrleansStore.Service.Tests;

[Trait("Category", "Property")]
public sealed class ByteSizeTests
{
    [Theory]
    [InlineData("0", 0L)]
    [InlineData("512M", 512L << 20)]
    [InlineData("1.5GiB", 3L << 29)]
    [InlineData(" .5 kb ", 500L)]
    [InlineData("9223372036854775807", long.MaxValue)]
    [InlineData("8388608T", null)]
    [InlineData("0.4", null)]
    [InlineData("1,5G", null)]
    [InlineData("-1", null)]
    [InlineData("1e3", null)]
    [InlineData("GB", null)]
    [InlineData("", null)]
    public void Size_IsReadOrRefused(string text, long? expected) => Assert.Equal(expected, ByteSize.TryParse(text, out var bytes) ? bytes : null);

    [Fact]
    public void RandomSizes_AreExact_OrRefusedIfTooLarge()
    {
        var random = new SplitMix64(1);
        for (var i = 0; i < 5000; i++)
        {
            var (number, power, suffix) = (random.NextUInt64() >> random.Next(64), 1 + random.Next(4), random.Next(3));
            var text = $"{number}{"KmGt"[power - 1]}{"iB"[suffix..]}";
            var expected = (UInt128)number * (ulong)Math.Pow(suffix == 1 ? 1000 : 1024, power);

            Assert.Equal((text, expected <= long.MaxValue ? (long)expected : -1), (text, ByteSize.TryParse(text, out var bytes) ? bytes : -1));
            Assert.False(ByteSize.TryParse(text.Insert(random.Next(text.Length + 1), "-+,e_٣"[random.Next(6)].ToString()), out _), text);
        }
    }
}
