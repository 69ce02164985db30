namespace OrleansStore.Service.Tests.Watches;

[Trait("Category", "Unit")]
public sealed class KeyRangeTests
{
    [Theory]
    [InlineData("", "", "", "a", true)]
    [InlineData("ab", "", "", "ab", true)]
    [InlineData("ab", "", "", "abc", true)]
    [InlineData("ab", "", "", "ac", false)]
    [InlineData("ab", "", "", "a", false)]
    [InlineData("ab", "abc", "", "abb", false)]
    [InlineData("ab", "", "abc", "abb", true)]
    [InlineData("ab", "", "abc", "abc", false)]
    [InlineData("ab", "", "zz", "ac", false)]
    [InlineData("a\u007f", "", "", "b", false)]
    public void Range_HoldsTheKeysOfItsPrefixWithinItsBounds(string prefix, string start, string end, string key, bool isInside) =>
        Assert.Equal(isInside, KeyRange.Of(NamespaceId.Default, Bytes(prefix), Bytes(start), Bytes(end)).Contains(StoreKey.FromText(key)));

    [Fact]
    public void Range_OfAPrefixOfLastBytes_HasNoEnd()
    {
        Assert.True(KeyRange.Of(NamespaceId.Default, new byte[] { 0xFF, 0xFF }).End.IsEmpty);
        Assert.Equal([1], KeyRange.Of(NamespaceId.Default, new byte[] { 0, 0xFF }).End.ToArray());
    }

    [Fact]
    public void Range_OfOneKey_HoldsItAlone()
    {
        var range = KeyRange.Of(StoreKey.FromText("a"));
        Assert.True(range is { IsOneKey: true, IsEmpty: false });
        Assert.True(range.Contains(StoreKey.FromText("a")));
        Assert.False(range.Contains(new StoreKey(NamespaceId.Default, "a\0"u8.ToArray())));
        Assert.False(range.Contains(new StoreKey(NamespaceId.System, "a"u8.ToArray())));
        Assert.False(KeyRange.Of(NamespaceId.Default, Bytes("a")).IsOneKey);
        Assert.Equal(range, KeyRange.Of(StoreKey.FromText("a")));
    }

    [Fact]
    public void CommonPrefix_IsTheLongestPrefixWhoseRangeContainsTheRange()
    {
        byte[] alphabet = [0, 1, 2, 0xFE, 0xFF];
        List<byte[]> bounds = [[]];
        for (var i = 0; bounds[i].Length < 3; i++)
        {
            bounds.AddRange(alphabet.Select(last => (byte[])[.. bounds[i], last]));
        }

        foreach (var range in bounds.SelectMany(start => bounds.Select(end => new KeyRange(default, start, end))).Where(static range => !range.IsEmpty))
        {
            var longest = Enumerable.Range(0, range.Start.Length + 1)
                .Last(length => KeyRange.Of(default, range.Start[..length], range.Start, range.End) == range);
            Assert.Equal(longest, range.CommonPrefix.Length);
        }
    }

    private static byte[] Bytes(string text) => System.Text.Encoding.UTF8.GetBytes(text);
}
