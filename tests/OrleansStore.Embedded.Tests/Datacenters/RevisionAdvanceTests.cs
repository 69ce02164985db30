using OrleansStore.Embedded.Testing;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>A restore advances the revisions of all buckets.</summary>
[Trait("Category", "Simulation")]
public sealed class RevisionAdvanceTests
{
    private const string Default = "default";

    [Fact]
    public void Advance_ReachesEveryBucket_PageByPage_AndSurvivesARestart()
    {
        using var store = new VirtualCluster(new() { BucketCount = 256 });
        var first = Advance(store, 0);
        var second = Advance(store, first.Next!.Value);
        Assert.Null(second.Next);
        Assert.Equal(ErrorCode.BadRequest, Refuse(() => Advance(store, 256)));

        for (var number = 1; number <= 3; number++)
        {
            store.Kill(number, CrashLoss.All);
            store.Start(number);
        }

        store.AwaitReady();
        Assert.InRange(first.Lowest.Value, 1UL << 40, 1UL << 53);
        Assert.All(Enumerable.Range(0, 20), i => Assert.True(Write(store, 2, Default, $"key-{i}", "1").Revision > first.Lowest));
    }

    private static (Revision Lowest, int? Next) Advance(VirtualCluster store, int first) =>
        In(store, 1, Default, (own, context) => own.AdvanceRevisionsAsync(first, context, CancellationToken.None));
}
