using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Requests;

namespace OrleansStore.Files.Tests.Requests;

[Trait("Category", "Simulation")]
public sealed class VersioningStartTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void RepeatedRequest_LeavesTheStartTime_IfTheFirstEndedAfterTheRuleChanged(bool hasMarker)
    {
        using var store = new VirtualCluster(new() { BucketCount = 1 });
        store.Put(1, hasMarker ? "docs/" : "docs/a", []);
        var before = store[1].Buckets.Wall;
        _ = store.Begin(1, () => store.ExecuteAsync(1, Enable()));
        store.RunUntil(() => store[2].Uplink.Topology.KeyspaceSet.ListVersioned().Any());
        store.Kill(1);
        store.World.RunFor(TimeSpan.FromSeconds(5));

        store.Execute(2, Enable());

        using var marker = store.Execute(2, new OpenFileRequest("docs/"));
        Assert.InRange(BucketMarker.FindVersionedSince(marker!.Info)?.UnixMilliseconds ?? 0, before.UnixMilliseconds, store[2].Buckets.Wall.UnixMilliseconds);

        static SetVersionRuleRequest Enable() => new("docs/", new()) { CreatesMarker = true };
    }
}
