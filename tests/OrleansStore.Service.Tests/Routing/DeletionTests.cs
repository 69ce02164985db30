using System.Security.Claims;
using System.Text;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Placement;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Service.Tests.Routing;

/// <summary>Deletions by prefix through three routers over a store in which much goes wrong: each record is removed, and counted, once.</summary>
public sealed class DeletionTests
{
    [Fact, Trait("Category", "Simulation")]
    public void Deletion_RemovesAndCountsEachRecordOnce_WhateverGoesWrong()
    {
        var continued = 0;
        for (var seed = 1UL; seed <= 60; seed++)
        {
            using var run = new Run(seed, buckets: seed % 3 == 0 ? 1 : 32, faultPercent: 5 + (int)(seed % 50));
            var keys = run.Put("p/", 1 + (int)(seed * 37 % 1200));
            run.Put("q/", 5);

            var (count, requests) = run.Delete("p/", expected: seed % 2 == 0 ? keys : null);

            Assert.True(count == keys, $"seed {seed}: {count} of {keys} records were counted");
            Assert.Equal((0, 5), (run.Count("p/"), run.Count("q/")));
            continued += requests > 1 ? 1 : 0;
        }

        Assert.True(continued > 10, $"only {continued} deletions took several requests");
    }

    // A copy that was lost on its way arrives when others have put new records: what was decided and removed is decided and removed.
    [Theory]
    [InlineData(1)]
    [InlineData(32)]
    public void Copy_GetsTheFirstAnswer_AndRemovesNothingNew(int buckets)
    {
        using var run = new Run(7, buckets, faultPercent: 0);
        var request = new PrefixDeletion(NamespaceId.Default, "p/"u8.ToArray()) { Id = "key", Expected = 30 };
        run.Put("p/", 30);

        Assert.Equal(new PrefixDeletionResult(WriteStatus.Applied, 30), run.Send(request));
        run.Put("p/", 4);
        Assert.Equal(new PrefixDeletionResult(WriteStatus.Applied, 30), run.Send(request));

        Assert.Equal(4, run.Count("p/"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(32)]
    public void Refusal_Stands_WhenTheNumberIsRightLater(int buckets)
    {
        using var run = new Run(7, buckets, faultPercent: 0);
        var request = new PrefixDeletion(NamespaceId.Default, "p/"u8.ToArray()) { Id = "key", Expected = 4 };
        run.Put("p/", 3);

        Assert.Equal(new PrefixDeletionResult(WriteStatus.PreconditionFailed, 3), run.Send(request));
        run.Put("p/", 4);

        Assert.Equal(WriteStatus.PreconditionFailed, run.Send(request).Status);
        Assert.Equal(4, run.Count("p/"));
        Assert.Equal(new PrefixDeletionResult(WriteStatus.Applied, 4), run.Send(request with { Id = "another" }));
    }

    [Fact]
    public void Cursor_IsRefused_WhenItIsOfAnotherPrefix_OrOld()
    {
        using var run = new Run(7, buckets: 32, faultPercent: 0) { Timeout = TimeSpan.FromMilliseconds(20) };
        run.Put("p/", 1000);
        var request = new PrefixDeletion(NamespaceId.Default, "p/"u8.ToArray());
        var next = run.Send(request).Next;

        Assert.NotNull(next);
        var thrown = Assert.Throws<StoreException>(() => run.Send(new PrefixDeletion(NamespaceId.Default, "q/"u8.ToArray()) { From = next }));
        Assert.Equal(ErrorCode.BadRequest, thrown.Code);
        Assert.Throws<StoreException>(() => run.Send(request with { From = next[..^2] }));

        // By then a bucket may have forgotten what it removed under the ids that follow from the cursor.
        run.Time.Advance(BucketLimits.Default.KeyRetention);
        Assert.Equal(WriteStatus.RequestExpired, run.Send(request with { From = next }).Status);

        // So it is with a key that says when it was made: a queue may deliver a message again after hours.
        var old = Guid.CreateVersion7(run.Time.GetUtcNow().AddHours(-1)).ToString();
        Assert.Equal(WriteStatus.RequestExpired, run.Send(request with { Id = old }).Status);
    }

    [Fact]
    public void Deletion_RemovesNothing_WhenItsLockIsLost()
    {
        using var run = new Run(7, buckets: 32, faultPercent: 0);
        run.Put("{x}/", 3);
        var token = new LockToken(StoreKey.FromText("{x}"), new Revision(1), 1);

        Assert.Equal(WriteStatus.LockLost, run.Send(new PrefixDeletion(NamespaceId.Default, "{x}/"u8.ToArray()) { Lock = token }).Status);
        Assert.Equal(3, run.Count("{x}/"));
    }

    private sealed class Run : IDisposable
    {
        private readonly SplitMix64 _random;
        private readonly FaultyCluster _cluster;
        private readonly PlacementMap _map;
        private readonly List<StoreRouter> _routers = [];

        public Run(ulong seed, int buckets, int faultPercent)
        {
            _random = new SplitMix64(seed);
            var topology = Topology.Create(new TopologyDraft
            {
                Datacenters = [.. Enumerable.Range(1, 3).Select(id => new Datacenter(new DatacenterId((ushort)id), $"dc{id}"))],
                BucketCount = buckets,
            });
            _map = PlacementMap.Create(topology);
            _cluster = new FaultyCluster(Time, _map, _random.Fork(), BucketLimits.Default) { FaultPercent = faultPercent };
            for (var i = 1; i <= 3; i++)
            {
                _routers.Add(
                    new StoreRouter(
                        _cluster.ClientOf(i), new FixedTopologySource(topology), new NoStatus(), Time, _random.Fork(),
                        new RouterOptions()));
            }
        }

        public VirtualTime Time { get; } = new();

        public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

        public int Put(string prefix, int count)
        {
            for (var i = 0; i < count; i++)
            {
                var key = StoreKey.FromText($"{prefix}{i:D4}");
                _cluster.Commit(
                    _map.BucketOf(key.Namespace, key.Bytes.Span),
                    new Buckets.Commands.TransactionCommand(Time.Wall, default, Transaction.Of(Operation.Put(key, "v"u8.ToArray()))));
            }

            return count;
        }

        public int Count(string prefix)
        {
            var found = new List<Buckets.Records.PackedRecord>();
            for (var bucket = 0u; bucket < _map.Topology.BucketCount.Value; bucket++)
            {
                _cluster.StateOf(new BucketId(bucket)).Records.Scan(new ScanRequest(NamespaceId.Default, Encoding.ASCII.GetBytes(prefix)), found);
            }

            return found.Count;
        }

        public PrefixDeletionResult Send(PrefixDeletion request) =>
            Time.Run(() => _routers[_random.Next(3)].DeletePrefixAsync(request, new RequestContext(Timeout, new ClaimsPrincipal()), default).AsTask());

        /// <summary>Deletes as a client does: what was not answered is sent again, through any datacenter; of some answers nobody hears.</summary>
        public (long Count, int Requests) Delete(string prefix, long? expected)
        {
            var request = new PrefixDeletion(NamespaceId.Default, Encoding.ASCII.GetBytes(prefix)) { Id = "run", Expected = expected };
            for (var (count, requests) = (0L, 1); ;)
            {
                var timeout = TimeSpan.FromMilliseconds(50 + _random.Next(3000));
                var answer = Time.Run(
                    () => _routers[_random.Next(3)].DeletePrefixAsync(request, new RequestContext(timeout, new ClaimsPrincipal()), default).AsTask());
                Assert.NotEqual(WriteStatus.PreconditionFailed, answer.Status);
                if (answer.Status != WriteStatus.Applied || _random.Next(4) == 0)
                {
                    _cluster.ChangeALink();
                    continue;
                }

                count += answer.Count;
                if (answer.Next is null)
                {
                    _cluster.Heal();
                    Time.Run(async () =>
                    {
                        for (var done = 0; done < _cluster.Background.Count; done++)
                        {
                            await _cluster.Background[done];
                        }
                    });
                    return (count, requests);
                }

                requests++;
                request = request with { From = answer.Next };
            }
        }

        public void Dispose() => _routers.ForEach(router => router.Dispose());
    }
}
