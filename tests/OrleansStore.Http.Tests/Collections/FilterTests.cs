using OrleansStore.Http.Tests.Support;
using static OrleansStore.Http.Tests.Collections.TestCollection;

namespace OrleansStore.Http.Tests.Collections;

/// <summary>A query means what it says, or is refused.</summary>
[Trait("Category", "Integration")]
public sealed class FilterTests(HostFixture fixture) : IClassFixture<HostFixture>
{
    [Theory]
    [InlineData("""{"path":["Zip"],"equal":1234}""", "c")]
    [InlineData("""{"path":["Zip"],"equal":"1234"}""", "b")]
    [InlineData("""{"path":["Zip"],"anyOf":[1234,"1234"]}""", "b c")]
    [InlineData("""{"path":["Zip"],"kind":"number","equal":1234}""", "a b c")]
    [InlineData("""{"path":["Zip"],"atLeast":0}""", "c")]
    [InlineData("""{"path":["Zip"],"atLeast":""}""", "a b")]
    [InlineData("""{"path":["Zip"],"notEqual":"1234"}""", "a c d")]
    [InlineData("""{"path":["Zip"],"noneOf":[null,1234]}""", "a b")]
    [InlineData("""{"path":["Zip"],"startsWith":"","notEqual":"1234"}""", "a")]
    [InlineData("""{"path":["Tags","[]"],"noneOf":["x"]}""", "b c d")]
    public async Task Filter_FindsAndCountsItsDocuments(string filter, string ids)
    {
        var users = await CreateAsync();

        Assert.Equal(ids, string.Join(' ', IdsOf(await users.QueryAsync($$"""{"index":"email","where":[{{filter}}]}"""))));
        Assert.Equal($"{ids.Split(' ').Length}", (await users.QueryAsync($$"""{"index":"email","count":true,"where":[{{filter}}]}""")).Member("count"));
    }

    [Fact]
    public async Task NextMemberOfTheIndex_CanExcludeValues()
    {
        var users = await CreateAsync();

        Assert.Equal(["a", "d"], IdsOf(await users.QueryAsync("""{"index":"email","noneOf":["B","c"]}""")));
        Assert.Equal(["d"], IdsOf(await users.QueryAsync("""{"index":"email","atLeast":"c","notEqual":"c"}""")));
    }

    [Theory]
    [InlineData("""{"path":["Tags"],"equal":"x"}""", 400, "Add []")]
    [InlineData("""{"path":["Tags","Name"],"notEqual":"x"}""", 400, "Add []")]
    [InlineData("""{"path":["Zip"],"atLeast":1,"atMost":"9"}""", 400, "different types")]
    [InlineData("""{"path":["Zip"],"equal":1,"required":true}""", 412, "'d' lacks")]
    public async Task Filter_ThatCannotDecide_IsRefused(string filter, int status, string message)
    {
        var users = await CreateAsync();

        foreach (var count in new[] { "true", "false" })
        {
            var reply = await users.QueryAsync($$"""{"index":"email","count":{{count}},"where":[{{filter}}]}""");
            Assert.Equal(status, reply.Status);
            Assert.Contains(message, reply.Member("detail"));
        }
    }

    [Theory]
    [InlineData("""{"Note":"cut \ud83d"}""", 422)]
    [InlineData("""{"Note":"\ude00\ud83d"}""", 422)]
    [InlineData("""{"Note":"\ud83d \ude00"}""", 422)]
    [InlineData("""{"\ud83d":1}""", 422)]
    [InlineData("""{"Note":"\ud83d\ude00 \\ud83d"}""", 201)]
    public async Task Document_WithHalfACharacter_IsRefused(string document, int status) =>
        Assert.Equal(status, (await (await CreateAsync()).RecordAsync("PUT", "e", document)).Status);

    [Fact]
    public async Task Duration_MayHaveUnits()
    {
        var calls = NewCollection();
        Ok(await calls.SendAsync("PUT", "/indexes/length", """{"members":[{"path":["Length"],"kind":"duration"}]}"""));
        await calls.SettleAsync();

        await calls.PutAsync("1", """{"Length":"1h30m"}""");
        await calls.PutAsync("2", """{"Length":"00:00:30"}""");
        await calls.PutAsync("3", """{"Length":"500ms"}""");

        Assert.Equal(["2", "1"], IdsOf(await calls.QueryAsync("""{"index":"length","atLeast":"30s"}""")));
        Assert.Contains("such as 30s", (await calls.RecordAsync("PUT", "4", """{"Length":"PT30S"}""")).Member("detail"));
    }

    [Theory]
    [InlineData("false", "1 2")]
    [InlineData("true", "1")]
    public async Task Definition_ShowsWhetherNamesMatchInAnotherCase(string isExact, string ids)
    {
        var readings = NewCollection();
        var index = await readings.SendAsync("PUT", "/indexes/time", $$"""{"members":[{"path":["t"],"kind":"number"}],"exactCase":{{isExact}}}""");
        await readings.SettleAsync();

        await readings.PutAsync("1", """{"t":21,"T":5}""");
        await readings.PutAsync("2", """{"T":21}""");

        Assert.Equal(isExact, index.Member("exactCase"));
        Assert.Equal(ids, string.Join(' ', IdsOf(await readings.QueryAsync("""{"index":"time","equal":[21]}"""))));
        Assert.Equal(ids, string.Join(' ', IdsOf(await readings.QueryAsync("""{"index":"time","where":[{"path":["t"],"equal":21}]}""")).Order()));
    }

    [Theory]
    [InlineData(""","default":0.0""", 200)]
    [InlineData("", 412)]
    [InlineData(""","required":true""", 412)]
    [InlineData(""","default":1""", 412)]
    public async Task Declaration_MustHaveTheStoredRules(string rules, int status)
    {
        var tickets = NewCollection();
        Ok(await tickets.SendAsync("PUT", "/indexes/rank", """{"members":[{"path":["rank"],"kind":"number","default":0}]}"""));

        var reply = await tickets.SendAsync("PUT", "/indexes/rank", $$"""{"members":[{"path":["rank"],"kind":"number"{{rules}}}]}""");

        Assert.Equal(status, reply.Status);
    }

    private TestCollection NewCollection() => new(fixture.Host, Guid.NewGuid().ToString("N"));

    private async Task<TestCollection> CreateAsync()
    {
        var users = await NewCollection().CreateAsync();
        await users.PutAsync("a", """{"Email":"a","Zip":"01234","Tags":["y","x"]}""");
        await users.PutAsync("b", """{"Email":"b","Zip":"1234","Tags":["y"]}""");
        await users.PutAsync("c", """{"Email":"c","Zip":1234,"Tags":[]}""");
        await users.PutAsync("d", """{"Email":"d"}""");
        return users;
    }
}
