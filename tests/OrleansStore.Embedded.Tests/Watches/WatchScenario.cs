using System.Text;
using OrleansStore.Embedded.Testing;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Watches;

/// <summary>The steps that tests of watches share.</summary>
internal static class WatchScenario
{
    public static readonly WatchRequest Everything = WatchRequest.ForRange(NamespaceId.Default);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>Starts a watch and waits for its first event or its failure.</summary>
    public static WatchingClient Watch(VirtualCluster store, WatchRequest request, int datacenter, string? keyspace = null)
    {
        var watcher = new WatchingClient(store, request, datacenter, keyspace);
        watcher.Connect(datacenter);
        RunUntil(store, () => watcher.Events.Count > 0 || watcher.Failure is not null);
        return watcher;
    }

    public static void RunUntil(VirtualCluster store, Func<bool> condition) => store.World.RunUntil(condition, Timeout);

    /// <summary>Waits for a value, and fails if the watch ends first.</summary>
    public static void AwaitValue(VirtualCluster store, WatchingClient watcher, string value)
    {
        RunUntil(store, () => HasValue(watcher, value) || !watcher.IsWatching);
        Assert.True(HasValue(watcher, value), $"The watch ended with {watcher.Events[^1]} {watcher.Failure}");
    }

    public static bool HasValue(WatchingClient watcher, string value) =>
        watcher.Changes.Any(each => each.Change.Record is { } record && record.Value.Span.SequenceEqual(Encoding.ASCII.GetBytes(value)));

    /// <summary>Kills all datacenters, copies their disks and starts them again.</summary>
    public static MemoryDisk[] CopyDisks(VirtualCluster store)
    {
        MemoryDisk[] copies = [];
        Restart(store, () => copies = [.. Enumerable.Range(1, store.Count).Select(number => store.DiskOf(number).Clone())]);
        return copies;
    }

    /// <summary>Kills all datacenters and starts them on the copies.</summary>
    public static void Restore(VirtualCluster store, MemoryDisk[] copies) => Restart(store, () =>
    {
        for (var number = 1; number <= store.Count; number++)
        {
            store.MachineOf(number).Disk = copies[number - 1].Clone();
        }
    });

    private static void Restart(VirtualCluster store, Action whileDown)
    {
        for (var number = 1; number <= store.Count; number++)
        {
            store.Kill(number, CrashLoss.All);
        }

        whileDown();
        for (var number = 1; number <= store.Count; number++)
        {
            store.Start(number);
        }

        store.AwaitReady();
    }
}
