using System.Text.Json;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests;

/// <summary>watch against a real store.</summary>
[Trait("Category", "Integration")]
public sealed class WatchTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private readonly Ostore _ostore = new(real.Addresses);

    [Fact]
    public async Task Watch_GoesOnFromATokenOfItsJson()
    {
        using var store = real.Connect();
        var watching = ChangesAsync("--prefix", "w1/", "--count", "3");
        var told = await PutUntilAsync(watching, store, "w1/a");
        var again = await ChangesAsync("--prefix", "w1/", "--count", "2", "--from", told[0].GetProperty("token").GetString()!);

        Assert.Equal("v"u8, told[0].GetProperty("changes")[0].GetProperty("value").GetBytesFromBase64());
        Assert.Equal(told[1..].Select(RevisionOf), again.Select(RevisionOf));
    }

    [Fact]
    public async Task Watch_TellsTheRecordBeforeAChange()
    {
        using var store = real.Connect();
        var watching = ChangesAsync("--prefix", "w2/", "--count", "2", "--previous");
        var told = await PutUntilAsync(watching, store, "w2/a");
        var previous = told[1].GetProperty("changes")[0].GetProperty("previous");

        Assert.Equal(RevisionOf(told[0]), RevisionOf(previous));
        Assert.Equal("v"u8, previous.GetProperty("value").GetBytesFromBase64());
    }

    /// <summary>Changes a record again and again: nobody can tell when a command has begun to watch.</summary>
    private static async Task<List<JsonElement>> PutUntilAsync(Task<List<JsonElement>> watching, HttpStore store, string key)
    {
        while (!watching.IsCompleted)
        {
            (await store.PutTextAsync(key, "v")).ThrowIfNotApplied();
            await Task.WhenAny(watching, Task.Delay(50));
        }

        return await watching;
    }

    private static ulong RevisionOf(JsonElement told) => told.GetProperty("revision").GetUInt64();

    private async Task<List<JsonElement>> ChangesAsync(params string[] arguments) =>
        [.. (await _ostore.RunAsync(["watch", .. arguments, "--output", "json"])).Ends(ExitCode.Ok).Lines
            .Select(line => JsonSerializer.Deserialize<JsonElement>(line))
            .Where(told => told.GetProperty("event").GetString() == "change")];
}
