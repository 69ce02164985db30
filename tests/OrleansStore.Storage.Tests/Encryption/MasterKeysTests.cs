using System.Text;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Storage.Tests.Encryption;

[Trait("Category", "Unit")]
public sealed class MasterKeysTests
{
    private static readonly string First = Convert.ToBase64String(TestKeys.BytesOf(1));
    private static readonly string Second = Convert.ToHexStringLower(TestKeys.BytesOf(2));

    [Theory]
    [InlineData("{1}\n{2}")]
    [InlineData("{1}\r\n{2}\r\n")]
    [InlineData("{1}\r{2}\r")]
    [InlineData("\uFEFF{1}\n\uFEFF{2}\n")]
    [InlineData("# new\n\n  {1}\t# since May\n\u00A0{2} \n\n")]
    public void Parse_ReadsTheKeysInOrder_HoweverTheTextWasSaved(string pattern)
    {
        var text = Fill(pattern);
        byte[][] forms = [Encoding.UTF8.GetBytes(text), [0xFF, 0xFE, .. Encoding.Unicode.GetBytes(text)]];

        Assert.All(forms, bytes => Assert.Equal(TestKeys.Of(1, 2).Ids, MasterKeys.Parse(bytes, "The file").Ids));
        Assert.NotEqual(TestKeys.Of(1).CurrentId, TestKeys.Of(2).CurrentId);
    }

    [Theory]
    [InlineData("", "has no master key")]
    [InlineData("# {1}\n", "has no master key")]
    [InlineData("{1}{1}\n", "line 1")]
    [InlineData("{1}\n{2}00\n", "line 2")]
    [InlineData("{1}\n\nkey={2}\n", "line 3")]
    [InlineData("c2hvcnQ=", "The line has 8 characters")]
    public void Parse_NamesTheLineButNotTheText_WhenItIsInvalid(string pattern, string expected)
    {
        var error = Assert.Throws<FormatException>(() => MasterKeys.Parse(Encoding.UTF8.GetBytes(Fill(pattern)), "The file k"));

        Assert.StartsWith("The file k ", error.Message, StringComparison.Ordinal);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.All([First[..8], Second[..8]], secret => Assert.DoesNotContain(secret, error.Message, StringComparison.Ordinal));
    }

    [Fact]
    public void Parse_EnforcesItsLimits()
    {
        Assert.Equal(MasterKeys.MaxKeys, TestKeys.Of([.. Enumerable.Range(0, MasterKeys.MaxKeys)]).Ids.Count);
        Assert.Throws<FormatException>(() => TestKeys.Of([.. Enumerable.Range(0, MasterKeys.MaxKeys + 1)]));
        Assert.Single(MasterKeys.Parse(Encoding.ASCII.GetBytes(First.PadRight(MasterKeys.MaxTextBytes)), "The file").Ids);
        Assert.Throws<FormatException>(() => MasterKeys.Parse(Encoding.ASCII.GetBytes(First.PadRight(MasterKeys.MaxTextBytes + 1)), "The file"));
    }

    [Fact]
    public void Parse_ThrowsOnlyFormatException_WhenBytesAreChangedAtRandom()
    {
        var random = new Prng(5);
        for (var round = 0; round < 2000; round++)
        {
            var bytes = Encoding.ASCII.GetBytes(Fill("{1}\n{2}\n"));
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);

            var error = Record.Exception(() => MasterKeys.Parse(bytes.AsSpan(0, 1 + random.Next(bytes.Length)), "The file"));

            Assert.True(error is null or FormatException, $"round {round}: {error}");
        }
    }

    [Fact]
    public void NewKeys_DifferAndShowOnlyTheirIds()
    {
        var keys = MasterKeys.Parse(Encoding.ASCII.GetBytes($"{MasterKeys.NewKey()}\n{MasterKeys.NewKey()}"), "The file");

        Assert.NotEqual(keys.Ids[0], keys.Ids[1]);
        Assert.Matches("^[0-9a-f]{16}, [0-9a-f]{16}$", keys.ToString());
    }

    private static string Fill(string pattern) => pattern.Replace("{1}", First, StringComparison.Ordinal).Replace("{2}", Second, StringComparison.Ordinal);
}
