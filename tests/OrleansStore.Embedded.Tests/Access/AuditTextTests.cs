using System.Text;
using System.Text.Json;
using OrleansStore.Datacenters.Access.Audit;
using OrleansStore.Service.Access.Audit;

namespace OrleansStore.Embedded.Tests.Access;

[Trait("Category", "Unit")]
public sealed class AuditTextTests
{
    [Theory]
    [InlineData("größe/鍵/😀 \"a\"", "größe/鍵/😀 \"a\"")]
    [InlineData("a\r\n{\u001b[2J", @"a\x0d\x0a{\x1b[2J")]
    [InlineData("a\u202eb\u2028", @"a\xe2\x80\xaeb\xe2\x80\xa8")]
    [InlineData(@"\x0a", @"\x5cx0a")]
    [InlineData("post_550e8400-e29b-41d4-a716-446655440000", "post_550e8400-e29b-41d4-a716-446655440000")]
    public void Text_StaysPrintable(string text, string expected) => Assert.Equal(expected, AuditText.Of(text));

    [Fact]
    public void InvalidUtf8_IsEscaped() => Assert.Equal(@"a\xff\xe2\x80", AuditText.Of([(byte)'a', 0xff, 0xe2, 0x80]));

    [Fact]
    public void Token_IsMasked_AtEveryDistanceFromTheCut()
    {
        var token = AccessTokens.Create();
        Assert.Equal("Bearer ost_***.", AuditText.Of($"Bearer ost_{token}."));
        for (var before = 0; before < 300; before++)
        {
            Assert.DoesNotContain(token[..9], AuditText.Of(new string('/', before) + token), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("app/1", "app/2", "app/")]
    [InlineData(@"a\x01", @"a\x02", "a")]
    [InlineData(@"a\x01b", @"a\x01c", @"a\x01")]
    [InlineData("a😀", "a😁", "a")]
    public void CommonPrefix_SplitsNothing(string left, string right, string expected) => Assert.Equal(expected, AuditText.CommonPrefix(left, right));

    [Fact]
    public void AnyBytes_GiveOneShortLineOfJson()
    {
        var random = new SplitMix64(1);
        for (var run = 0; run < 500; run++)
        {
            var bytes = Enumerable.Range(0, random.Next(400)).Select(_ => (byte)random.Next(256)).ToArray();
            var text = Encoding.Unicode.GetString(bytes) + '\ud800';
            var entry = AuditEntry.Of(new AuditEvent(AuditEventKind.Refused, "dc1", "read", text) { Key = bytes, Detail = text });

            var line = entry.Encode(DateTimeOffset.UnixEpoch, 1);

            Assert.Equal(line.Length - 1, Array.FindIndex(line, static value => value < ' '));
            var fields = JsonSerializer.Deserialize<JsonElement>(line);
            Assert.All([fields.GetProperty("key").GetString()!, fields.GetProperty("user").GetString()!], static field =>
                Assert.True(field.Length <= AuditText.MaxLength + 1 && !field.Any(char.IsControl), field));
        }
    }
}
