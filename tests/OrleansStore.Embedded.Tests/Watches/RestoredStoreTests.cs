using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Watches.WatchScenario;

namespace OrleansStore.Embedded.Tests.Watches;

/// <summary>Seeded runs in which all datacenters are restored from one copy while watches hold tokens from all times.</summary>
/// <remarks>A token must be refused exactly if it covers a write that the restore has lost, however far the store has come since.</remarks>
[Trait("Category", "Simulation")]
public sealed class RestoredStoreTests
{
    private const int Keys = 6;

    public static TheoryData<ulong> Seeds => [1, 2, 3, 4, 5, 6];

    [Theory, MemberData(nameof(Seeds)), Trait("Category", "Slow")]
    public void Token_IsRefused_ExactlyIfItCoversALostWrite(ulong seed)
    {
        var random = new SplitMix64(seed);
        using var store = new VirtualCluster(new() { Seed = seed, BucketCount = 4, DiskTime = TimeSpan.FromMilliseconds(random.Next(3)) });
        var watcher = Watch(store, Everything, 1 + random.Next(3));
        List<(string Token, bool IsLost)> tokens = [];
        var written = 0;

        WriteAndCollectTokens(isLost: false);
        var copies = CopyDisks(store);
        watcher.Connect(1 + random.Next(3));
        WriteAndCollectTokens(isLost: true);
        Restore(store, copies);

        for (var round = 0; round < 3; round++)
        {
            tokens.ForEach(each => Resume(each.Token, each.IsLost));
            for (var writes = random.Next(25); writes > 0; writes--)
            {
                Write();
            }

            // A long pause moves the old revisions out of the feeds, and a restart empties them.
            store.World.RunFor(TimeSpan.FromSeconds(random.Next(2) * 40));
            var victim = 1 + random.Next(3);
            store.Kill(victim, CrashLoss.All);
            store.Start(victim);
            store.AwaitReady();
        }

        string Write()
        {
            var value = $"v{written++}";
            KeyspaceCalls.Write(store, 1 + random.Next(3), "default", $"k{random.Next(Keys)}", value);
            return value;
        }

        void WriteAndCollectTokens(bool isLost)
        {
            for (var writes = 1 + random.Next(5); writes > 0; writes--)
            {
                AwaitValue(store, watcher, Write());
                tokens.Add((watcher.Token!, isLost));
            }
        }

        void Resume(string token, bool isLost)
        {
            var resumed = Watch(store, Everything with { From = token }, 1 + random.Next(3));
            store.World.RunFor(TimeSpan.FromMilliseconds(50));
            var isRefused = resumed.Events.Any(each => each.Kind == WatchEventKind.Compacted);
            Assert.True(
                resumed.Failure is null && isRefused == isLost && !(isLost && resumed.Changes.Any()),
                $"seed {seed}, found by Watches: a {(isLost ? "lost" : "valid")} token got {string.Join(", ", resumed.Events)} {resumed.Failure}");
            resumed.Disconnect();
        }
    }
}
