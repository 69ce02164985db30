using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>The leaders of a keyspace without a primary follow a sustained load.</summary>
[Trait("Category", "Simulation")]
public sealed class AutomaticLeaderTests : IDisposable
{
    private readonly VirtualCluster _store = new();
    private string _keyspace = "default";
    private int _writes;

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Leaders_FollowTwoThirdsOfTheLoad_AndReturnWhenItIsSpread()
    {
        Load(seconds: 10, 2, 2, 3);
        Assert.Equal(["dc2"], Leaders());

        // Neither a pause, nor a burst elsewhere, nor a smaller share causes an election.
        var terms = Terms();
        _store.World.RunFor(TimeSpan.FromSeconds(8));
        Load(seconds: 3, 2);
        Load(seconds: 1, 1);
        Load(seconds: 10, 2, 3);
        Assert.Equal(terms, Terms());

        Load(seconds: 10, 3);
        Assert.Equal(["dc3"], Leaders());
        Load(seconds: 15, 1, 2, 3);
        AssertOnRing();
    }

    [Fact]
    public void Leaders_StayOnTheRing_WhenTheLoadAlternates()
    {
        Load(seconds: 3, 1, 2);
        var terms = Terms();
        for (var turn = 0; turn < 6; turn++)
        {
            Load(seconds: 3, 1 + (turn % 2));
        }

        Assert.Equal(terms, Terms());
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(65, false)]
    public void Bursts_AddUp_UnlessAMinuteLiesBetweenThem(int pauseSeconds, bool follows)
    {
        for (var burst = 0; burst < 3; burst++)
        {
            _store.World.RunFor(TimeSpan.FromSeconds(pauseSeconds));
            Load(seconds: 3, 2);
        }

        Assert.All(Buckets(), bucket => Assert.Equal(follows ? "dc2" : bucket.Primary, bucket.Leader));
    }

    [Fact]
    public void Claim_Ends_WithItsDatacenter_OrAfterAQuietMinute()
    {
        Load(seconds: 10, 1);
        _store.Kill(1);
        Load(seconds: 14, 2);
        _store.Restart(1);
        Load(seconds: 4, 2);
        Assert.Equal(["dc2"], Leaders());

        _store.World.RunFor(TimeSpan.FromSeconds(70));
        Load(seconds: 3, 2);
        AssertOnRing();
    }

    [Fact]
    public void NewKeyspace_FollowsItsCallers_UnlessItNamesTheRing()
    {
        Put(_store, 1, new KeyspaceWish(_keyspace = "orders") { Buckets = 4 });
        Put(_store, 1, new KeyspaceWish(_keyspace) { Policy = new() { QuotaRequests = 1000 } });
        Load(seconds: 10, 3);
        Assert.Equal(["dc3"], Leaders());

        Put(_store, 1, new KeyspaceWish(_keyspace) { Primary = KeyspaceWish.Ring });
        Load(seconds: 10, 3);
        AssertOnRing();

        Put(_store, 1, new KeyspaceWish(_keyspace) { Primary = KeyspaceWish.Automatic });
        Load(seconds: 10, 3);
        Assert.Equal(["dc3"], Leaders());
    }

    private void Load(int seconds, params int[] through)
    {
        for (var end = _store.Now + TimeSpan.FromSeconds(seconds); _store.Now < end; _writes++)
        {
            Write(_store, through[_writes % through.Length], _keyspace, $"key-{_writes}", "1");
            _store.World.RunFor(TimeSpan.FromMilliseconds(40));
        }
    }

    private BucketStatus[] Buckets() => [.. In(_store, 2, _keyspace, static (store, _) => store.GetStatusAsync()).Buckets];

    private IEnumerable<string?> Leaders() => Buckets().Select(static bucket => bucket.Leader).Distinct();

    private Term[] Terms() => [.. Buckets().Select(static bucket => bucket.Term)];

    private void AssertOnRing() => Assert.All(Buckets(), static bucket => Assert.Equal(bucket.Primary, bucket.Leader));
}
