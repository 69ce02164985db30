using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

/// <summary>Many records at once: del and get with a prefix, and the short names of commands.</summary>
[Trait("Category", "Integration")]
public sealed class PrefixTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private readonly Ostore _ostore = new(real.Addresses);
    private readonly string _prefix = TestKeys.Unique() + "/";

    [Fact]
    public async Task Del_RemovesWhatBeginsWithThePrefix_AndNothingElse()
    {
        await PutAsync("a/1", "a/2", "b/1");

        Assert.Equal(
            $"would delete 2 records under {_prefix}a/\n", (await _ostore.RunAsync("del", "--prefix", _prefix + "a/", "--dry-run")).Ends(ExitCode.Ok).Output);
        Assert.Contains(
            "There are 2 records", (await _ostore.RunAsync("del", "--prefix", _prefix + "a/", "--expect", "3")).Ends(ExitCode.PreconditionFailed).Errors);
        Assert.Equal(3, await CountAsync());

        Assert.Equal(
            2, (await _ostore.RunAsync("rm", "-p", _prefix + "a/", "--expect", "2", "-o", "json")).Ends(ExitCode.Ok).Json.GetProperty("count").GetInt32());
        Assert.Equal(1, await CountAsync());
        Assert.Equal("deleted 0 records", (await _ostore.RunAsync("del", "--prefix", _prefix + "a/")).Ends(ExitCode.Ok).Output[..17]);
    }

    [Fact]
    public async Task Get_ShowsARecordAsItWasAtARevision()
    {
        var first = (await _ostore.RunAsync("put", _prefix + "k", "old", "-o", "json")).Ends(ExitCode.Ok).Json.GetProperty("revision").GetUInt64();
        var gone = (await _ostore.RunAsync("del", _prefix + "k", "-o", "json")).Ends(ExitCode.Ok).Json.GetProperty("revision").GetUInt64();
        (await _ostore.RunAsync("put", _prefix + "k", "new")).Ends(ExitCode.Ok);

        Assert.Equal("old", (await _ostore.RunAsync("get", _prefix + "k", "--revision", $"{first}")).Ends(ExitCode.Ok).Output.TrimEnd());
        (await _ostore.RunAsync("get", _prefix + "k", "--revision", $"{gone}")).Ends(ExitCode.NotFound);
    }

    [Theory]
    [InlineData("y\n", ExitCode.Ok, 0)]
    [InlineData("\n", ExitCode.Failed, 1)]
    public async Task Del_AsksAPersonFirst(string answer, object exit, int left)
    {
        await PutAsync("x");

        var asked = (await new Ostore(real.Addresses) { IsTerminal = true }.RunAsync(
            System.Text.Encoding.UTF8.GetBytes(answer), default, "del", "--prefix", _prefix)).Ends((ExitCode)exit);

        Assert.Contains("Remove 1 records", asked.Errors);
        Assert.Equal(left, await CountAsync());
    }

    [Fact]
    public async Task Get_ListsRecordsOfAPrefix()
    {
        await PutAsync("a", "b");

        var lines = (await _ostore.RunAsync("get", "--prefix", _prefix)).Ends(ExitCode.Ok).Lines;

        Assert.Equal([$"{_prefix}a  v", $"{_prefix}b  v"], lines[1..].Select(line => line[(line.LastIndexOf(_prefix, StringComparison.Ordinal))..]));
        (await _ostore.RunAsync("get", "--prefix", _prefix + "none")).Ends(ExitCode.NotFound);
    }

    [Fact]
    public async Task ShortNames_DoTheSame()
    {
        (await _ostore.RunAsync("set", _prefix + "größe", "1")).Ends(ExitCode.Ok);

        Assert.Equal([_prefix + "größe"], (await _ostore.RunAsync("ls", _prefix, "--keys-only")).Ends(ExitCode.Ok).Lines);
        Assert.Contains("größe", (await _ostore.RunAsync("scan", _prefix)).Ends(ExitCode.Ok).Output);
        (await _ostore.RunAsync("rm", _prefix + "größe")).Ends(ExitCode.Ok);
    }

    private async Task PutAsync(params string[] keys)
    {
        foreach (var key in keys)
        {
            (await _ostore.RunAsync("put", _prefix + key, "v")).Ends(ExitCode.Ok);
        }
    }

    private async Task<int> CountAsync() => (await _ostore.RunAsync("scan", "--prefix", _prefix, "--keys-only")).Ends(ExitCode.Ok).Lines.Length;
}
