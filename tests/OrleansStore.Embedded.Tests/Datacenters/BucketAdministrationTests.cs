using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>The status, snapshots and leadership transfers of a bucket, in virtual time. The keyspace has one bucket, whose primary is dc1.</summary>
[Trait("Category", "Unit")]
public sealed class BucketAdministrationTests : IDisposable
{
    private const string Name = "orders";

    private readonly VirtualCluster _store = new(new() { BucketCount = 4, Buckets = new() { UnloadAfter = TimeSpan.FromMinutes(3) } });

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Status_WakesASleepingBucket_AndShowsTheLocalReplica()
    {
        Create();
        Write(_store, 1, Name, "a", "1");
        _store.World.RunFor(TimeSpan.FromMinutes(2));

        var details = Run(2, new BucketStatusRequest(0));

        Assert.Equal((Name, "dc2", "follower", "dc1", "dc1"), (details.Keyspace, details.Datacenter, details.Role, details.Leader, details.Primary));
        Assert.Equal(["dc1", "dc2", "dc3"], details.Voters.AsEnumerable());
        Assert.Equal(1, details.Records);
    }

    [Fact]
    public void Status_OfAnUnusedBucket_HasThePrimaryElected_WithoutAnElectionTimeout()
    {
        Create();

        var time = TimeOf(_store, () => Assert.Equal("dc1", Run(3, new BucketStatusRequest(0)).Leader));

        // The datacenters have just started, so they grant no vote until a leader lease (750 ms) has passed. An election timeout is 1 s or more.
        Assert.InRange(time, TimeSpan.Zero, TimeSpan.FromMilliseconds(900));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Snapshot_CoversTheCommittedEntries_AndSurvivesACrash(int through)
    {
        Create();
        Write(_store, 1, Name, "a", "1");
        _store.World.RunFor(TimeSpan.FromSeconds(1));
        var before = Run(through, new BucketStatusRequest(0));
        Assert.Equal(0UL, before.Snapshot);

        Assert.Equal(before.Commit, Run(through, new BucketSnapshotRequest(0)).Snapshot);
        Assert.Equal(before.Commit, Run(through, new BucketSnapshotRequest(0)).Snapshot);

        _store.Kill(through, CrashLoss.All);
        _store.Start(through);
        _store.AwaitReady();
        Assert.Equal(before.Commit, Run(through, new BucketStatusRequest(0)).Snapshot);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 0)]
    [InlineData(3, 0)]
    [InlineData(1, 120)]
    [InlineData(2, 120)]
    [InlineData(3, 240)]
    public void Transfer_ReturnsWhenTheTargetLeads_AndThePrimaryTakesOverAgain(int through, int idleSeconds)
    {
        Create();
        Write(_store, 1, Name, "a", "1");
        _store.World.RunFor(TimeSpan.FromSeconds(idleSeconds));

        Assert.Equal("dc2", Run(through, new BucketTransferRequest(0, "dc2")).Leader);
        Assert.Equal("leader", Run(2, new BucketStatusRequest(0)).Role);

        _store.World.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal("leader", Run(1, new BucketStatusRequest(0)).Role);
    }

    [Fact]
    public void Transfer_ToTheLeader_ChangesNothing()
    {
        Create();
        var term = Run(1, new BucketStatusRequest(0)).Term;

        Assert.Equal(term, Run(2, new BucketTransferRequest(0, "dc1")).Term);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Transfer_ToAReplicaThatLags_IsRefused(int through)
    {
        Create();
        Write(_store, 1, Name, "a", "1");
        _store.Network.CutBulk(Identities.Dc(1), Identities.Dc(3));
        Write(_store, 1, Name, "a", "2");
        var term = Run(1, new BucketStatusRequest(0)).Term;

        AssertRefused(through, new BucketTransferRequest(0, "dc3"), ErrorCode.Unavailable, "dc3 has not caught up");
        Assert.Equal(term, Run(1, new BucketStatusRequest(0)).Term);
    }

    [Fact]
    public void Transfer_ToAStoppedOrUnknownDatacenter_IsRefused()
    {
        Create();
        _store.Kill(3, CrashLoss.All);
        _store.World.RunFor(TimeSpan.FromSeconds(2));

        AssertRefused(1, new BucketTransferRequest(0, "dc3"), ErrorCode.Unavailable, "dc1 cannot reach it");
        AssertRefused(1, new BucketTransferRequest(0, "dc9"), ErrorCode.BadRequest, "no datacenter 'dc9'");
    }

    [Theory]
    [InlineData("learner", "does not vote")]
    [InlineData("witness", "only the log")]
    [InlineData("none", "has no replica")]
    public void Transfer_ToADatacenterThatCannotLead_IsRefused(string role, string reason)
    {
        Create(new KeyspacePolicy
        {
            Synchronous = role == "witness" ? ["dc1", "dc2"] : ["dc1"],
            Asynchronous = role == "learner" ? ["dc3"] : null,
            Witness = role == "witness" ? "dc3" : null,
        });
        Write(_store, 1, Name, "a", "1");

        AssertRefused(1, new BucketTransferRequest(0, "dc3"), ErrorCode.BadRequest, reason);
    }

    [Fact]
    public void Requests_ForAMissingBucketOrReplica_AreRefused()
    {
        Create(new KeyspacePolicy { Synchronous = ["dc1"] });

        AssertRefused(1, new BucketStatusRequest(1), ErrorCode.NotFound, "the buckets 0 to 0");
        AssertRefused(2, new BucketSnapshotRequest(0), ErrorCode.BadRequest, "dc2 has no replica of bucket 0. Send the request to one of dc1.");
    }

    private void Create(KeyspacePolicy? policy = null) => Put(_store, 1, new KeyspaceWish(Name) { Buckets = 1, Primary = "dc1", Policy = policy ?? new() });

    private BucketDetails Run(int through, StoreRequest<BucketDetails> request) =>
        In(_store, through, Name, (keyspace, context) => keyspace.ExecuteAsync(request, context, CancellationToken.None));

    private void AssertRefused(int through, StoreRequest<BucketDetails> request, ErrorCode code, string text)
    {
        var refusal = Assert.Throws<StoreException>(() => Run(through, request));
        Assert.Contains(text, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(code, refusal.Code);
    }
}
