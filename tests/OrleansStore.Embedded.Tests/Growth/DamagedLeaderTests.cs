using OrleansStore.Consensus;

namespace OrleansStore.Embedded.Tests.Growth;

[Trait("Category", "Simulation")]
public sealed class DamagedLeaderTests
{
    [Fact]
    public void DamagedLeader_HandsOverToTheWitness_IfOnlyThatHasTheEntriesForTheLastCopy()
    {
        using var store = new SplittingStore(policy: new() { Synchronous = ["dc1", "dc2"], Witness = "dc3" });
        var disk = store.Cluster.DiskOf(1);
        store.Cluster.Kill(2);
        "abcde".ToList().ForEach(letter => store.WriteAll(new string(letter, 1_000)));
        store.Cluster.Stop(1);
        disk.Files().Where(static file => file.Path.EndsWith(".table", StringComparison.Ordinal)).ToList().ForEach(file => disk.Remove(file.Path));
        store.Cluster.Start(1);
        store.Cluster.RunUntil(() => store.Cluster.Find(1)?.Buckets.StatusOf(store.Parent) is { Role: RaftRole.Leader, IsHollow: true });

        store.Cluster.Start(2);

        store.Cluster.AwaitReady();
        store.AssertAll(new string('e', 1_000));
    }
}
