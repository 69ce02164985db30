using System.Text;
using OrleansStore.Cli.Indexes;
using OrleansStore.Contract.Collections;
using OrleansStore.Indexes;

namespace OrleansStore.Cli.Tests.Indexes;

[Trait("Category", "Unit")]
public sealed class IndexSyntaxTests
{
    [Theory]
    [InlineData("Team:text", """{"path":["Team"],"kind":"text"}""")]
    [InlineData("Lines[].a%2Eb:guid:required", """{"path":["Lines","[]","a.b"],"kind":"guid","required":true}""")]
    [InlineData("Age:number=0", """{"path":["Age"],"kind":"number","default":0}""")]
    [InlineData("Code:text=0:required", """{"path":["Code"],"kind":"text","default":"0:required"}""")]
    public void Member_IsParsed(string text, string json) => Assert.Contains(
        json, Encoding.UTF8.GetString(IndexJson.Encode(writer => IndexJson.Write(writer, new("i", [IndexSyntax.ParseMember(text)], false, false)))));

    [Theory]
    [InlineData("Age >= 18", """{"path":["Age"],"atLeast":18}""")]
    [InlineData("Zip=01234", """{"path":["Zip"],"anyOf":["01234"]}""")]
    [InlineData("Version == 1.10 ", """{"path":["Version"],"anyOf":[1.10,"1.10"]}""")]
    [InlineData("Zip:text=1234", """{"path":["Zip"],"kind":"text","anyOf":["1234"]}""")]
    [InlineData("Zip^=12", """{"path":["Zip"],"startsWith":"12"}""")]
    [InlineData("Note=a in b", """{"path":["Note"],"anyOf":["a in b"]}""")]
    [InlineData("Note=rock and roll", """{"path":["Note"],"anyOf":["rock and roll"]}""")]
    [InlineData("Note=null", """{"path":["Note"],"anyOf":[null]}""")]
    [InlineData("Note!=null", """{"path":["Note"],"noneOf":[null]}""")]
    [InlineData("Age <> 5", """{"path":["Age"],"noneOf":[5,"5"]}""")]
    [InlineData("Age:number!=5", """{"path":["Age"],"kind":"number","noneOf":["5"]}""")]
    [InlineData("Team NOT IN a , \"b, c\" ", """{"path":["Team"],"noneOf":["a","b, c"]}""")]
    [InlineData("Team in \"a,b\",,null,\"true\"", """{"path":["Team"],"anyOf":["a,b","",null,"true"]}""")]
    public void Filter_IsParsed(string text, string json) =>
        Assert.Contains(json, Encoding.UTF8.GetString(QueryJson.Write(new IndexQuery("i") { Where = [FilterSyntax.Parse(text)] })));

    [Theory]
    [InlineData("Age=>18"), InlineData("Age=<18"), InlineData("Age===18"), InlineData("Age!==18"), InlineData("Age! =18"), InlineData("Age>null")]
    [InlineData("Name~=a"), InlineData("Name=~a"), InlineData("Name$=a"), InlineData("Name like a"), InlineData("Name='a'"), InlineData("Name in ")]
    [InlineData("Name in (a, b)"), InlineData("Age>1 and Age<5"), InlineData("Age=1 || Age=5"), InlineData("Team=a,Age=5")]
    public void DoubtfulFilter_IsRefused(string text) => Assert.Throws<UsageException>(() => FilterSyntax.Parse(text));

    [Fact]
    public void AnyText_IsParsed_OrRefusedAsAMistake()
    {
        string[] pieces =
        [
            "a", "Age", ".", "[]", ":", ":text", ":number", "=", "!", "<", ">", "^=", " not", " in ", ",", "\"",
            "\\", "\\ud800", "%", "%FF", "1", "null", "é",
        ];
        for (var seed = 0; seed < 5000; seed++)
        {
            var random = new Random(seed);
            var text = "a" + string.Concat(random.GetItems(pieces, random.Next(8)));

            var error = Record.Exception(() => seed % 2 == 0 ? FilterSyntax.Parse(text) : IndexSyntax.ParseMember(text));

            Assert.True(error is null or UsageException or StoreException { Code: ErrorCode.BadRequest }, $"Seed {seed}: {text} throws {error}");
        }
    }
}
