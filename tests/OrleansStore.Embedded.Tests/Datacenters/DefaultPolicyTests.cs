using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

[Trait("Category", "Simulation")]
public sealed class DefaultPolicyTests
{
    private const string Name = Keyspace.DefaultName;

    [Fact]
    public void Policy_SurvivesARestart_AndCanBeWithdrawn()
    {
        using var store = new VirtualCluster();
        var policy = new KeyspacePolicy
        {
            DefaultTimeToLive = TimeSpan.FromSeconds(5), History = TimeSpan.FromHours(2), Reads = ReadPolicy.Local, QuotaFileBytes = 1 << 20,
        };
        store.PutKeyspace(new KeyspaceWish(Name) { Policy = policy });
        store.Stop();
        store.Numbers.ToList().ForEach(number => store.Start(number));
        store.AwaitReady();

        var status = store.Run(2, static (own, _) => own.ListKeyspacesAsync(default))[0];
        Assert.Equal(policy, status.Policy);
        Assert.NotNull(Write(store, 2, Name, "brief", "1").ExpiresAt);

        var withdrawal = new KeyspaceWish(Name) { Policy = new() { DefaultTimeToLive = TimeSpan.Zero }, Expected = status.Changed };
        Put(store, 1, withdrawal);
        Assert.Equal(ErrorCode.PreconditionFailed, Refuse(() => Put(store, 1, withdrawal)));
        Write(store, 3, Name, "lasting", "2");
        store.World.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal((null, "2"), (Read(store, 1, Name, "brief"), Read(store, 1, Name, "lasting")));
    }

    [Theory]
    [InlineData(5000, 0, WriteStatus.QuotaExceeded)]
    [InlineData(0, 5, WriteStatus.Throttled)]
    public void Quota_RefusesPuts_ButNoLease(long bytes, int requests, WriteStatus refusal)
    {
        using var store = new VirtualCluster();
        store.PutKeyspace(new KeyspaceWish(Name) { Policy = new() { QuotaBytes = bytes, QuotaRequests = requests } });

        Assert.Contains(refusal, Enumerable.Range(0, 500).Select(key => Commit(store, 1, Name, Transaction.Of(PutOf($"{key}", new('v', 1000)))).Status));
        Assert.Equal(WriteStatus.Applied, Commit(store, 1, Name, Transaction.Of(Operation.Grant(new LeaseId(1), TimeSpan.FromMinutes(1)))).Status);
    }

    [Fact]
    public void Placement_IsRefused()
    {
        using var store = new VirtualCluster();
        store.PutKeyspace(new KeyspaceWish(Name));
        Assert.Equal(ErrorCode.BadRequest, Refuse(() => Put(store, 1, new KeyspaceWish(Name) { Policy = new() { Synchronous = ["dc1"] } })));
    }
}
