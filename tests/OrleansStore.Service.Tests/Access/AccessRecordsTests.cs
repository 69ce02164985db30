using System.Text;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Service.Tests.Access;

[Trait("Category", "Unit")]
public sealed class AccessRecordsTests
{
    private const string Token = "ost_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";
    private const string Sha256OfToken = "66ce1c7fd00ed2af84254dd112bfb08d22bb725daf0d1a2ac5be79c002ec8c4f";

    // The stored form of release 0.3. Every later release must read it.
    private static readonly (string Key, string Value)[] Golden =
    [
        ("U{access}u/app", """{"id":7,"roles":["writer"]}"""),
        ("U{access}r/writer", """{"rights":1,"rules":[{"keyspace":"default","prefix":"YXBwLw==","rights":6}]}"""),
        ("U{access}c/00000000000000aa", $$"""{"user":"app","userId":7,"kind":1,"created":5,"expires":9,"hash":"sha256:{{Sha256OfToken}}"}"""),
        ("U{access}c/00000000000000bb", """{"user":"app","userId":7,"kind":2,"created":5,"subject":"s-1","description":"ci"}"""),
    ];

    [Fact]
    public void GoldenRecords_AreRead_AndWrittenAgainUnchanged()
    {
        var table = AccessRecords.ToTable(Golden.Select(static each => RecordOf(each.Key, Encoding.UTF8.GetBytes(each.Value))));

        var (user, role) = (table.FindUser(7)!, table.FindRole("writer")!);
        var (token, subject) = (table.FindToken(TokenHash.Of(Token))!, table.FindSubject(CredentialKind.OpenId, "s-1")!);
        Assert.Equal(AccessRule.Of("app/", KeyRights.Write | KeyRights.Lock), Assert.Single(role.Rules));
        Assert.Equal(new WallTime(9), token.Info.ExpiresAt);
        Assert.Null(table.FindSubject(CredentialKind.Certificate, "s-1"));
        Operation[] written = [AccessRecords.Put(user), AccessRecords.Put(role), AccessRecords.Put(token), AccessRecords.Put(subject)];
        Assert.Equal(Golden, written.Select(static put => (Encoding.UTF8.GetString(put.Key.Bytes.Span), Encoding.UTF8.GetString(put.Value.Span))));
    }

    [Fact]
    public void DamagedRecords_AreCounted_AndNeverStopTheTableFromLoading()
    {
        string[] replacements = ["null", "[null]", "{}", "\"\"", "-1", "[]"];
        var unreadable = 0;
        for (var seed = 0UL; seed < 1000; seed++)
        {
            var random = new SplitMix64(seed);
            var (key, text) = Golden[random.Next(Golden.Length)];
            var start = random.Next(text.Length);
            var damaged = text[..start] + replacements[random.Next(replacements.Length)] + text[Math.Min(text.Length, start + random.Next(12))..];

            var table = AccessRecords.ToTable(Golden.Select(each => RecordOf(each.Key, Encoding.UTF8.GetBytes(each.Key == key ? damaged : each.Value))));

            Assert.InRange(table.UnreadableRecords, 0, 1);
            Assert.All(table.Users, user => Assert.False(table.GrantsOf(user).Has(StoreRights.Admin) && key != "U{access}r/writer"));
            unreadable += table.UnreadableRecords;
        }

        Assert.InRange(unreadable, 500, 999);
    }

    [Fact]
    public void TokenHash_SurvivesItsTextForm_AndRefusesOtherTexts()
    {
        var token = AccessTokens.Create();
        var text = TokenHash.Of(token).ToString();

        Assert.True(AccessTokens.IsToken(token));
        Assert.True(TokenHash.TryParse(text, out var parsed));
        Assert.Equal(TokenHash.Of(token), parsed);
        Assert.All(new[] { "", token, text[..^1], text + "0", text[..^1] + "g", "sha512:" + text[7..] }, bad => Assert.False(TokenHash.TryParse(bad, out _)));
        Assert.All(new[] { "", token[..^1], token + "A", token[..^1] + "é", "x" + token[1..] }, bad => Assert.False(AccessTokens.IsToken(bad)));
    }

    private static StoreRecord RecordOf(string key, byte[] value) => StoredTable.RecordOf(new(NamespaceId.System, Encoding.UTF8.GetBytes(key)), value);
}
