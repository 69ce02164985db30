namespace OrleansStore.Buckets.Tests.Parts;

/// <summary>Transactions over several buckets under random orders of all messages.</summary>
public sealed class PartInterleavingTests
{
    [Fact, Trait("Category", "Property")]
    public void Transactions_AreAllOrNothing_AndSeeOneInstant()
    {
        Dictionary<string, int> reached = [];
        Seeds.ForEach(400, seed =>
        {
            var world = new PartWorld(seed);
            world.Run(400);
            foreach (var (what, count) in world.Reached)
            {
                reached[what] = reached.GetValueOrDefault(what) + count;
            }
        });

        // What is never met is not tested.
        foreach (var what in new[] { "died", "busy", "done before", "settled", "never applied", "outcome waits", "applied 0", "applied 1", "applied 2",
            "refused 1", "refused 2" })
        {
            Assert.True(reached.GetValueOrDefault(what) > 20, $"{what}: {reached.GetValueOrDefault(what)}");
        }
    }
}
