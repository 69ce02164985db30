using System.Text.Json.Serialization;

namespace OrleansStore.Layers.Tests.Jobs;

/// <summary>Jobs that another version of the program has enqueued.</summary>
[Trait("Category", "Quick")]
public sealed class JobShapeTests(LayerStore fixture) : IClassFixture<LayerStore>
{
    [Theory]
    [InlineData("""{"Account":"a","Cents":1,"Lines":[]}""", true)]
    [InlineData("""{"Account":"a"}""", true)]
    [InlineData("""{"Account":"a","Cents":1,"Lines":[{"Count":1,"Item":"b","Colour":"red"}],"Note":"newer"}""", true)]
    [InlineData("""{"Account":"a","Cents":1,"Lines":[{"$type":"gift","Count":1,"Item":"b","For":"c"}]}""", true)]
    [InlineData("""{"Account":"a","Amount":1,"Lines":[]}""", false)]
    [InlineData("""{"Account":"a","Cents":1,"Lines":[{"Item":"b","Quantity":1}]}""", false)]
    [InlineData("""{"Account":"a","Cents":1,"Lines":[{"$type":"gift","Count":1,"Item":"b","To":"c"}]}""", false)]
    public async Task Attempt_Fails_IfAMemberSeemsRenamed(string value, bool runs)
    {
        var store = fixture.NewView();
        var queue = store.Queue<Payout>("jobs");
        await store.PutTextAsync("jobs/@queue/waiting/0-a", $$"""{"value":{{value}}}""").ThrowIfNotApplied();
        var hasRun = false;

        await queue.ProcessDueAsync(async (_, _) => hasRun = true, new() { MaxAttempts = 1 });

        Assert.Equal(runs, hasRun);
        Assert.Equal(runs ? 0 : 1, (await queue.ListDeadLettersAsync()).Items.Count(static job => job.Error.Contains("renamed", StringComparison.Ordinal)));
    }

    private sealed record Payout(string Account, int Cents, Line[]? Lines)
    {
        public int Euros => Cents / 100;
    }

    [JsonDerivedType(typeof(Gift), "gift")]
    private record Line(string Item, int Count);

    private sealed record Gift(string Item, int Count, string For) : Line(Item, Count);
}
