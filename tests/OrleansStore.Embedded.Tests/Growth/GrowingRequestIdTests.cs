using System.Globalization;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Testing;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Growth.GrowingKeyspaceTests;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>A growing keyspace remembers a request only in the slots of its keys.</summary>
[Trait("Category", "Simulation")]
public sealed class GrowingRequestIdTests
{
    private const string Fixed = "fixed";
    private const string Growing = "growing";
    private const int Clients = 200;

    [Theory, InlineData(false), InlineData(true)]
    public void Doublings_DivideSessionsAndKeys_AndEveryRetryGetsItsFirstResult(bool usesTables)
    {
        using var store = Create(usesTables);
        var now = store[1].Buckets.Wall;
        RequestId[] ids =
        [
            .. Enumerable.Range(0, Clients).Select(client => RequestId.ForSession(SessionId.Create(now, 0, (ulong)client), 1)),
            .. Enumerable.Range(1, Clients).Select(sequence => RequestId.ForSession(SessionId.Create(now, 1, 0), (ulong)sequence)),
            .. Enumerable.Range(0, Clients).Select(static client => RequestId.ForKey($"{client:d64}")),
        ];
        var first = SendAll();

        foreach (var buckets in (int[])[2, 16])
        {
            Split(store, Growing, buckets);
            store.Restart(1);

            Assert.Equal(first, SendAll());
            Assert.Equal((Clients + buckets, 2 * Clients, Clients), CountRemembered(store));
        }

        List<Revision> SendAll() => [.. ids.Select((id, i) => Increment(store, Growing, id, $"key{i}").Revision)];
    }

    [Fact]
    public void Doubling_KeepsNoKeyThatWasForgottenSinceTheLastFlush()
    {
        using var store = Create(usesTables: true);
        Assert.All(Enumerable.Range(0, Clients), i => Increment(store, Growing, RequestId.ForKey($"old{i}"), $"key{i}"));
        store.World.RunFor(BucketLimits.Default.KeyRetention);
        Assert.All(Enumerable.Range(0, 2), i => Increment(store, Growing, RequestId.ForKey($"new{i}"), $"key{i}"));

        Split(store, Growing, 4);

        Assert.Equal((0, 0, 2), CountRemembered(store));
    }

    [Fact]
    public void IdleSessions_End_WithoutFurtherWrites()
    {
        using var store = Create(usesTables: false);
        var now = store[1].Buckets.Wall;
        Assert.All(Enumerable.Range(0, Clients), i => Increment(store, Growing, RequestId.ForSession(SessionId.Create(now, 0, (ulong)i), 1), $"key{i}"));
        store.World.RunFor(BucketLimits.Default.SessionIdleTimeout - TimeSpan.FromMinutes(1));
        Assert.Equal(Clients, CountRemembered(store).Sessions);

        store.World.RunFor(TimeSpan.FromMinutes(2));

        Assert.Equal(0, CountRemembered(store).Sessions);
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void SharedIdempotencyKeys_GetTheResponsesOf64Buckets_BeforeAndAfterDoublings(ulong seed)
    {
        using var store = Create(usesTables: seed > 1);
        store.PutKeyspace(new KeyspaceWish(Fixed) { Buckets = 64 });
        var random = new SplitMix64(seed);
        string[] keys = [.. Enumerable.Range(0, 24).Select(static number => $"key{number}")];
        List<(RequestId Id, string[] Keys)> sent = [];
        foreach (var buckets in (int[])[1, 2, 8])
        {
            Split(store, Growing, buckets);
            for (var step = 0; step < 100; step++)
            {
                var (id, chosen) = sent.Count > 0 && random.Next(3) == 0
                    ? sent[random.Next(sent.Count)]
                    : (RequestId.ForKey($"id{random.Next(12)}"), [.. Enumerable.Range(0, 1 + random.Next(2)).Select(_ => keys[random.Next(24)]).Distinct()]);
                sent.Add((id, chosen));
                var isQuery = random.Next(5) == 0;

                Assert.Equal(Send(Fixed), Send(Growing));

                // If one slot has settled the id and another has a different request, either refusal is right.
                string Send(string keyspace) => isQuery
                    ? $"{store.Execute(1, new GetOutcomeRequest(StoreKey.FromText(chosen[0]), id, firstSent: null), keyspace).Result.Status}"
                    : Increment(store, keyspace, id, chosen).Status is var status && chosen.Length > 1
                        && status is WriteStatus.NeverApplied or WriteStatus.IdempotencyMismatch ? "refused" : $"{status}";
            }
        }

        Assert.Equal(keys.Select(key => Read(store, 1, Fixed, key)), keys.Select(key => Read(store, 1, Growing, key)));
    }

    [Fact]
    public void SlotsOfABucket_AreThoseOfItsKeys() => Assert.All(Enumerable.Range(0, 9), static splits =>
    {
        var key = StoreKey.FromText($"key{splits}");
        var slots = SlotSet.Of(HashRange.Of(KeyHash.Of(key.Namespace, key.Bytes.Span), 0, (byte)splits));

        Assert.True(slots.Overlaps(SlotSet.Of(SlotSet.NumberOf(key))));
        Assert.Equal(Math.Max(1, 64 >> splits), (int)ulong.PopCount(slots.Bits));
    });

    private static VirtualCluster Create(bool usesTables)
    {
        var store = new VirtualCluster(new()
        {
            Datacenters = 1,
            BucketCount = 1,
            Buckets = usesTables ? new() { Tables = new() { ChangeBytes = 32_768 }, MinSnapshotLogBytes = 16_384 } : new(),
        });
        store.PutKeyspace(new KeyspaceWish(Growing));
        return store;
    }

    // The amount depends on the other key, so that different transactions have no step in common.
    private static WriteResult Increment(VirtualCluster store, string keyspace, RequestId id, params string[] keys)
    {
        var amount = keys.Length == 1 ? 1 : keys.Aggregate(1L, static (sum, key) => (100 * sum) + long.Parse(key.AsSpan(3), CultureInfo.InvariantCulture));
        return Commit(store, 1, keyspace, new Transaction([], [.. keys.Select(key => Operation.Increment(StoreKey.FromText(key), amount))]), new(id));
    }

    private static (int Sessions, int Results, int Keys) CountRemembered(VirtualCluster store)
    {
        // This loads all buckets, and writes nothing.
        store.Execute(1, new KeyspaceUsageRequest(), Growing);
        var map = store[1].Buckets.Placement;
        var states = map.In(map.Topology.FindKeyspace(Growing)!.Id)!.Buckets.Select(StateOf).ToList();
        return (states.Sum(static each => each.SessionCount), states.Sum(static each => each.SessionResultCount), states.Sum(static each => each.KeyCount));

        BucketState StateOf(BucketId bucket) => store.Run(1, () =>
        {
            var state = new TaskCompletionSource<BucketState>();
            store[1].Buckets.HostOf(bucket)!.Post(new HostInput.Visit(replica => state.SetResult(replica!.State)));
            return state.Task;
        });
    }
}
