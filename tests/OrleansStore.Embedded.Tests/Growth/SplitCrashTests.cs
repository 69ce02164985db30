namespace OrleansStore.Embedded.Tests.Growth;

[Trait("Category", "Simulation")]
public sealed class SplitCrashTests
{
    /// <summary>A start deletes the snapshots of a bucket that has no log record, so the parent must keep both halves until the child has one.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Crash_AfterTheChildsSnapshotAndBeforeItsFirstLogRecord_LosesNothing(bool usesTables)
    {
        using var store = new SplittingStore(datacenters: 1, usesTables);
        var (disk, never, hasChild) = (store.Cluster.DiskOf(1), new TaskCompletionSource(), false);
        var childFolder = $"snapshots/{store.Child.Keyspace}-{store.Child.Number}/";
        var isLogHeld = false;
        disk.Latency = operation =>
        {
            hasChild |= operation.Path.Contains(childFolder, StringComparison.Ordinal) && operation.Path.Contains(".snap", StringComparison.Ordinal);
            var waits = hasChild && operation.Path.Contains("/wal/", StringComparison.Ordinal);
            isLogHeld |= waits;
            return waits ? new ValueTask(never.Task) : default;
        };
        store.Order(4);
        store.Cluster.RunUntil(() => isLogHeld);

        // Everything that does not need the log completes in this virtual time.
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(1));
        store.Cluster.Kill(1);
        disk.Latency = null;
        store.Cluster.Start(1);
        store.Cluster.AwaitReady();

        store.AwaitCount(4);
        store.AssertAll("old");
    }
}
