using System.Text;
using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

/// <summary>incr, and transactions with two branches, against a real store.</summary>
[Trait("Category", "Integration")]
public sealed class IncrTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private readonly Ostore _ostore = new(real.Addresses);

    [Fact]
    public async Task Incr_WritesTheSum_AndKeepsItsBounds()
    {
        Assert.Equal("3", (await _ostore.RunAsync("incr", "i1", "--by", "3")).Ends(ExitCode.Ok).Output.Trim());
        Assert.Equal(2, (await _ostore.RunAsync("incr", "i1", "--by", "-1", "--output", "json")).Ends(ExitCode.Ok).Json.GetProperty("value").GetInt64());
        Assert.Contains("outside its bounds", (await _ostore.RunAsync("incr", "i1", "--by", "-3", "--min", "0")).Ends(ExitCode.PreconditionFailed).Errors);
        (await _ostore.RunAsync("incr", "i1", "--min", "1", "--max", "0")).Ends(ExitCode.Usage);

        (await _ostore.RunAsync("put", "i2", "many")).Ends(ExitCode.Ok);
        (await _ostore.RunAsync("incr", "i2")).Ends(ExitCode.Failed);
    }

    [Fact]
    public async Task Incr_GivesANewRecordItsTimeToLive()
    {
        (await _ostore.RunAsync("incr", "i4", "--ttl", "1h")).Ends(ExitCode.Ok);

        Assert.NotNull((await _ostore.RunAsync("get", "i4", "--output", "json")).Ends(ExitCode.Ok).Json.GetProperty("expires").GetString());
        (await _ostore.RunAsync("incr", "i4", "--ttl", "soon")).Ends(ExitCode.Usage);
    }

    [Fact]
    public async Task Transaction_TakesTheElse_AndTellsWhatItRead()
    {
        var json = Encoding.UTF8.GetBytes("""
            {"if":[{"prefix":"{i3}","count":0},{"key":"{i3}a","version":1,"op":"<"}],
             "then":[{"put":{"key":"{i3}a","text":"x"}},{"increment":{"key":"{i3}n","by":2}}],
             "else":[{"get":{"key":"{i3}a"}},{"get":{"prefix":"{i3}","count":true}}]}
            """);

        Assert.Equal(["created {i3}a", "incremented {i3}n: 2"], (await _ostore.RunAsync(json, default, "txn", "-")).Ends(ExitCode.Ok).Lines[..2]);
        Assert.Equal(["read {i3}a", "  {i3}a = x", "read {i3}: 2"], (await _ostore.RunAsync(json, default, "txn", "-")).Ends(ExitCode.Ok).Lines[..3]);
        var again = (await _ostore.RunAsync(json, default, "txn", "-", "--output", "json")).Ends(ExitCode.Ok).Json;
        Assert.False(again.GetProperty("succeeded").GetBoolean());
        Assert.Equal("eA==", again.GetProperty("operations")[0].GetProperty("items")[0].GetProperty("value").GetString());
    }

    [Theory]
    [InlineData("""{"if":[{"key":"a"}],"then":[]}""", "if[0]")]
    [InlineData("""{"if":[{"key":"a","count":1}],"then":[]}""", "if[0]")]
    [InlineData("""{"if":[{"key":"a","version":1,"op":"=="}],"then":[]}""", "if[0].op: The operator must be one of")]
    [InlineData("""{"then":[{"get":{"key":"a","limit":1}}]}""", "then[0].get")]
    [InlineData("""{"then":[{"get":{"key":"a"},"delete":{"key":"a"}}]}""", "then[0]")]
    public async Task Transaction_IsRefused_WhereItIsWrong(string json, string place) =>
        Assert.Contains(place, (await _ostore.RunAsync(Encoding.UTF8.GetBytes(json), default, "txn", "-")).Ends(ExitCode.Usage).Errors);
}
