using OrleansStore.Embedded.Testing;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>An increment can give the record that it creates an expiry.</summary>
[Trait("Category", "Simulation")]
public sealed class ExpiringIncrementTests
{
    private const string Default = "default";
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    public void Counters_StartAgainAfterTheirWindow_AlsoAfterARestart(int keys)
    {
        using var store = new VirtualCluster(new() { BucketCount = 4 });
        store.World.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(WriteStatus.Applied, Count(store, 1, keys).Status);
        store.World.RunFor(Window * 0.6);
        Assert.All(Count(store, 2, keys).Steps, step => Assert.Equal(2, step.Number));
        for (var number = 1; number <= 3; number++)
        {
            store.Kill(number, CrashLoss.All);
            store.Start(number);
        }

        store.AwaitReady();
        store.World.RunFor(Window * 0.6);

        Assert.Null(Read(store, 3, Default, "hits-0"));
        Assert.Equal(Enumerable.Repeat<long?>(1, keys), Count(store, 3, keys).Steps.Select(step => step.Number));
    }

    private static WriteResult Count(VirtualCluster store, int through, int keys) => Commit(store, through, Default, new Transaction(
        [], [.. Enumerable.Range(0, keys).Select(i => Operation.Increment($"hits-{i}").WithInitialExpiry(Expiry.After(Window)))]));
}
