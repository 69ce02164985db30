using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests;

/// <summary>The samples run, as programs, against a real store, and say what they should.</summary>
/// <remarks>A sample has the default timeout of five seconds, so its store must not share the process with other running tests.</remarks>
[Collection(AloneCollection.Name), Trait("Category", "Slow")]
public sealed class SampleTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    [Theory]
    [InlineData("QuickStart", "written", "read: hello", "not written: the condition failed", "outcome: Applied")]
    [InlineData("Counter", "visits: 20")]
    [InlineData("Coordination watch", "settings/color is red", "settings/color is green", "settings/color is gone; 0 settings are left")]
    [InlineData("Coordination lock", "a second caller does not get the lock", "the former holder changed nothing: sent")]
    [InlineData("Coordination lease", "services/api/1 is ready", "services/api/1 ended with its lease")]
    [InlineData("Coordination transact", "3 payments; alice has 10, bob has 90")]
    [InlineData("Coordination file", "invoiced: 2 books: 30 EUR")]
    public async Task Sample_SaysWhatItShould(string command, params string[] lines)
    {
        var words = command.Split(' ');
        var binary = BuiltFiles.Output($"client/samples/OrleansStore.Samples.{words[0]}");

        // The first write compiles the server's code, which must not count against the sample's timeout.
        using var store = real.Connect();
        await store.PutAsync("warm-up", "").ThrowIfNotApplied();

        var output = await BuiltFiles.RunAsync(Repository.Root, [binary, .. words[1..], .. real.Addresses.Select(address => address.ToString())]);

        var said = output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(lines.Length, said.Length);
        Assert.All(lines.Zip(said), pair => Assert.True(
            pair.First == pair.Second || (pair.First.EndsWith('*') && pair.Second.StartsWith(pair.First[..^1], StringComparison.Ordinal)),
                $"expected {pair.First}, got {pair.Second}"));
    }
}
