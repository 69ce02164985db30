using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Status;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>An operator asks whether a datacenter may be stopped while somebody else changes the topology.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow")]
public sealed class StopAdviceTests
{
    private const string Orders = "orders";
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(20);

    [Fact]
    public void Datacenter_MayNotBeStopped_WhenItLearnsOfAKeyspaceThatNeedsItWhileItAsksTheOthers()
    {
        var answers = Enumerable.Range(0, 25).Select(step => AskWhileAKeyspaceIsCreated(step * Latency / 2)).ToList();

        Assert.Contains(answers, answer => answer is { KnewBefore: false, KnewAfter: true });
        Assert.All(answers.Where(answer => answer.KnewAfter),
            answer => Assert.Contains(StopObstacle.TooFewReplicas, answer.Advice.Obstacles.Select(obstacle => obstacle.Code)));
    }

    private static (StopAdvice Advice, bool KnewBefore, bool KnewAfter) AskWhileAKeyspaceIsCreated(TimeSpan headStart)
    {
        using var store = new VirtualCluster(new() { Latency = Latency, BucketCount = 4 });
        store.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.True(store.AdviseStop(1).IsSafe);
        var wish = new KeyspaceWish(Orders) { Buckets = 4, Policy = new KeyspacePolicy { Synchronous = ["dc1"] } };
        var created = store.ProcessOf(2).Start(async () => await store[2].Store.PutKeyspaceAsync(wish, CancellationToken.None));
        store.World.RunFor(headStart);

        var answer = store.Run(1, async (datacenter, _) =>
        {
            var knewBefore = Knows();
            var advice = await datacenter.AdviseStopAsync();
            return (advice, knewBefore, Knows());
        });
        store.World.RunUntil(() => created.IsCompleted, TimeSpan.FromMinutes(1));
        Assert.True(created.IsCompletedSuccessfully, $"{created.Exception}");
        return answer;

        bool Knows() => store[1].Buckets.Placement.Topology.Keyspaces.Any(keyspace => keyspace.Name == Orders);
    }
}
