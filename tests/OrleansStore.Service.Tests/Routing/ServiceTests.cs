using System.Diagnostics.Metrics;
using System.Security.Claims;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Status;
using static OrleansStore.Service.Tests.Routing.RouterFixture;

namespace OrleansStore.Service.Tests.Routing;

/// <summary>The boundary: what is refused, what is shown, what is measured.</summary>
[Trait("Category", "Unit")]
public sealed class ServiceTests
{
    [Fact]
    public void Transaction_IsSent_WhenItsKeysShareAPartitionKey()
    {
        using var fixture = new RouterFixture();
        var transaction = new Transaction(
            [Guard.Exists(StoreKey.FromText("a/{x}"))], [Operation.Delete(StoreKey.FromText("b/{x}")), Operation.Delete(StoreKey.FromText("x"))]);

        var reply = fixture.Time.Run(() => fixture.Router.WriteAsync(transaction, default, For(1), default).AsTask());

        Assert.Equal(fixture.Map.BucketOf(NamespaceId.Default, "x"u8), reply.Bucket);
        Assert.Equal(reply.Bucket, fixture.Copies[0].Bucket);
    }

    // Keys are spread by hash: of a range without a partition key one bucket holds a part.
    [Theory]
    [InlineData("{x}/", true)]
    [InlineData("a/{x}b", true)]
    [InlineData("x", false)]
    [InlineData("{x", false)]
    [InlineData("{}x", false)]
    public void Range_IsSent_WhenItsPrefixNamesThePartitionKey(string prefix, bool isSent)
    {
        using var fixture = new RouterFixture();
        foreach (var transaction in new[]
        {
            Transaction.Of(Operation.GetRange(StoreKey.FromText(prefix))),
            new Transaction([Guard.CompareRange(StoreKey.FromText(prefix), CompareField.Count, CompareOperator.Equal, 0)], []),
        })
        {
            var thrown = Record.Exception(() => fixture.Time.Run(() => fixture.Router.WriteAsync(transaction, default, For(1), default).AsTask()));
            Assert.Equal(isSent ? null : ErrorCode.CrossBucket, (thrown as StoreException)?.Code);
        }
    }

    [Fact]
    public void Request_IsRefused_WhenItsArgumentsAreOutOfRange()
    {
        using var fixture = new RouterFixture();
        var key = StoreKey.FromText("k");
        Assert.Throws<ArgumentOutOfRangeException>(() => fixture.Write(key, seconds: 0));
        Assert.Throws<ArgumentOutOfRangeException>(() => fixture.Write(key, seconds: 60.001));
        Assert.Throws<ArgumentOutOfRangeException>(() => fixture.Read(key, (ReadConsistency)5));
        Assert.Throws<ArgumentException>(() => fixture.Read(default));
        Assert.Throws<ArgumentException>(() => fixture.Outcome(key, RequestId.None));
        Assert.Throws<ArgumentException>(() => fixture.Outcome(default, RequestId.ForKey("k")));
        Assert.Throws<ArgumentException>(() => new RouterFixture(local: 4));
        Assert.Empty(fixture.Copies);
    }

    [Fact]
    public void Status_ShowsWhatTheEngineAndTheTopologyKnow_AndSendsNothing()
    {
        using var fixture = new RouterFixture(buckets: 4);
        var led = fixture.KeyWith(2);
        fixture.Write(led);
        fixture.Copies.Clear();
        fixture.NotReadyReason = "waits for dc2";
        fixture.Replica = bucket => bucket.Number == 1
            ? new LocalReplicaStatus(new DatacenterId(3), new Term(4), new LogIndex(50), new LogIndex(49), "follower")
            : null;

        var status = fixture.Status();

        Assert.Empty(fixture.Copies);
        Assert.Equal("waits for dc2", fixture.Router.NotReadyReason);
        Assert.Equal(("dc1", new StoreId(42), fixture.Topology.Epoch), (status.Datacenter, status.StoreId, status.Epoch));
        Assert.Equal(["dc1", "dc2", "dc3"], status.Datacenters.Select(each => each.Name));
        Assert.Equal(LinkState.Down, Assert.Single(status.Links).State);
        Assert.Equal([0U, 1U, 2U, 3U], status.Buckets.Select(each => each.Id.Number));
        var one = status.Buckets[1];
        Assert.Equal(("dc3", new Term(4), new LogIndex(50), new LogIndex(49), "follower"), (one.Leader, one.Term, one.Commit, one.Applied, one.State));
        Assert.Equal(fixture.Map.DatacentersOf(one.Id).ToArray().Select(id => $"dc{id}"), one.Replicas);
        Assert.Equal(one.Replicas[0], one.Primary);
        var bucket = (int)fixture.Map.BucketOf(led.Namespace, led.Bytes.Span).Number;
        foreach (var other in status.Buckets.Where(each => each.Id.Number != 1))
        {
            Assert.Equal((other.Id.Number == bucket ? "dc2" : null, "absent"), (other.Leader, other.State));
        }
    }

    [Fact]
    public void Metrics_CountWhatHappened()
    {
        using var fixture = new RouterFixture();
        var seen = new Dictionary<string, double>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, subscriber) =>
        {
            if (instrument.Meter.Name == "OrleansStore.Router")
            {
                subscriber.EnableMeasurementEvents(instrument);
            }
        };
        void Note<T>(Instrument instrument, T value, ReadOnlySpan<KeyValuePair<string, object?>> tags, object? state)
        {
            // Other tests measure too, from other threads, but not under this name.
            var texts = tags.ToArray().Select(tag => $"{tag.Value}").ToList();
            if (texts[0] == "measured" && instrument.Name != "orleansstore.router.duration")
            {
                lock (seen)
                {
                    var name = string.Join(' ', texts.Skip(1).Prepend(instrument.Name["orleansstore.router.".Length..]));
                    seen[name] = seen.GetValueOrDefault(name) + Convert.ToDouble(value, System.Globalization.CultureInfo.InvariantCulture);
                }
            }
        }

        listener.SetMeasurementEventCallback<long>(Note);
        listener.SetMeasurementEventCallback<int>(Note);
        listener.SetMeasurementEventCallback<double>(Note);
        listener.Start();
        var gate = new FairGate(maxRequests: 3, maxScans: 1, TimeProvider.System, static () => default);
        Assert.All(Enumerable.Range(0, 4), _ => Assert.True(gate.EnterAsync(new("k", 0), new(), WorkKind.Read, 1, default, default).AsTask().IsCompleted));
        using var metrics = new RouterMetrics("measured", gate, static () => Readiness.Ready, new(), new());
        metrics.CountRequest("write", "OutcomeUnknown", TimeSpan.FromSeconds(1));
        metrics.CountRequest("write", "Applied", TimeSpan.FromSeconds(1));
        metrics.CountRetry(OrleansStore.Service.Routing.Calls.AttemptVerdict.NotLeader);
        metrics.CountRetry(OrleansStore.Service.Routing.Calls.AttemptVerdict.Lost);
        metrics.CountRelay();
        metrics.CountSession();
        listener.RecordObservableInstruments();

        lock (seen)
        {
            Assert.Equal(1, seen["requests write OutcomeUnknown"]);
            Assert.Equal(1, seen["requests write Applied"]);
            Assert.Equal(1, seen["unknown_outcomes"]);
            Assert.Equal(1, seen["retries NotLeader"]);
            Assert.Equal(1, seen["retries Lost"]);
            Assert.Equal(1, seen["redirects"]);
            Assert.Equal(1, seen["relays"]);
            Assert.Equal(1, seen["sessions"]);
            Assert.Equal(3, seen["in_flight"]);
        }
    }
}
