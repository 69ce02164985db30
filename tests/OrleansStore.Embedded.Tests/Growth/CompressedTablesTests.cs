using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

[Trait("Category", "Simulation")]
public sealed class CompressedTablesTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Tables_AreCompressed_IfThePolicyAllowsIt(bool isAllowed)
    {
        using var store = new VirtualCluster(new()
        {
            Datacenters = 1,
            Buckets = new() { Tables = new() { ChangeBytes = 4096 } },
        });
        var value = new string('x', 30_000);
        Put(store, 1, new KeyspaceWish("orders") { Buckets = 1, Policy = new() { Compression = isAllowed } });
        Write(store, 1, "orders", "key", value);
        store.RunUntil(() => ListTables().Any());

        Assert.Equal(isAllowed, ListTables().Sum(path => store.DiskOf(1).Content(path).Length) < value.Length);
        store.Restart(1);
        store.AwaitReady();
        Assert.Equal(value, Read(store, 1, "orders", "key"));

        IEnumerable<string> ListTables() => store.DiskOf(1).Files().Select(static file => file.Path).Where(static path => Path.GetExtension(path) == ".table");
    }
}
