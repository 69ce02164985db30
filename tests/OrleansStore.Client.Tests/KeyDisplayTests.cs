namespace OrleansStore.Client.Tests;

[Trait("Category", "Unit")]
public sealed class KeyDisplayTests
{
    [Theory]
    [InlineData("orders/17")]
    [InlineData("{ä}/100% 🙂")]
    [InlineData(@"dir\xyz\new")]
    [InlineData("0:6b")]
    public void TextKey_PrintsAsItIs(string text) => Assert.Equal(text, $"{StoreKey.FromText(text)}");

    [Theory]
    [InlineData(0, "61ff00", @"a\xff\x00")]
    [InlineData(0, "610a62", @"a\x0ab")]
    [InlineData(0, "e282", @"\xe2\x82")]
    [InlineData(0, "5c786666", @"\x5cxff")]
    [InlineData(1, "61", @"\#1:a")]
    public void OtherKey_IsEscaped(uint space, string hex, string expected) =>
        Assert.Equal(expected, new StoreKey(new NamespaceId(space), Convert.FromHexString(hex)).ToString());

    [Fact]
    public void DifferentKeys_PrintDifferently()
    {
        byte[] alphabet = [.. @"\xf#1:"u8, 0xff];
        List<byte[]> all = [[]];
        for (var index = 0; all[index].Length < 5; index++)
        {
            all.AddRange([.. alphabet.Select(next => (byte[])[.. all[index], next])]);
        }

        var keys = all.Skip(1).SelectMany(bytes => (StoreKey[])[new(NamespaceId.Default, bytes), new(NamespaceId.System, bytes)]).ToList();

        Assert.Equal(keys.Count, keys.Select(key => key.ToString()).Distinct(StringComparer.Ordinal).Count());
    }
}
