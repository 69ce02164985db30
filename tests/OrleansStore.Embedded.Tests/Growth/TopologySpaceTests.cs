using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;
using OrleansStore.Storage;
using OrleansStore.Storage.Files;

namespace OrleansStore.Embedded.Tests.Growth;

[Trait("Category", "Simulation")]
public sealed class TopologySpaceTests
{
    // These make the file of the topology larger than the 32 KiB that the most urgent use leaves of the reserve.
    private const int Keyspaces = 150;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void LargeTopology_IsStored_AfterAdmittedWritesTookAllTheirSpace(bool restarts)
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = 1 });
        for (var number = 0; number < Keyspaces; number++)
        {
            store.PutKeyspace(WishOf(number));
        }

        if (restarts)
        {
            store.Restart(1);
        }

        var (disk, account) = (store.DiskOf(1), store[1].Buckets.Storage.Account!);
        var foundFull = new List<string>();
        disk.FoundFull = operation => foundFull.Add(operation.Path);
        disk.ForeignBytes = disk.CapacityBytes - disk.UsedBytes - (1 << 20);
        store.Run(1, async () =>
        {
            await using var file = await disk.OpenAsync("/snapshot", FileOpenMode.Create);
            await account.CheckAsync();
            var bytes = new byte[account.SpaceFor(SpaceUse.Release)];
            using var space = await account.ReserveAsync(SpaceUse.Release, bytes.Length);
            await space.SpendAsync(bytes.Length, admitted => admitted.WriteAsync(file, 0, bytes));
        });

        var epoch = store[1].Uplink.Topology.Epoch;
        store.Begin(1, async () => await store[1].Store.PutKeyspaceAsync(WishOf(Keyspaces), default));
        store.RunUntil(() => foundFull.Count > 0 || store[1].Uplink.Topology.Epoch > epoch);

        Assert.Empty(foundFull);
    }

    private static KeyspaceWish WishOf(int number) => new($"k{number}".PadRight(63, 'x')) { Buckets = 1 };
}
