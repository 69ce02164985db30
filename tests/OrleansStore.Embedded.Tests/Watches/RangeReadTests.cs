using System.Text;
using OrleansStore.Service.Requests;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;
using static OrleansStore.Embedded.Tests.Watches.OneBucketStore;

namespace OrleansStore.Embedded.Tests.Watches;

/// <summary>Ranges with their counts and revisions.</summary>
[Trait("Category", "Simulation")]
public sealed class RangeReadTests : IDisposable
{
    private readonly OneBucketStore _store = new();

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Range_EqualsAModel_AtEveryRevisionAndDatacenter()
    {
        var random = new Random(31);
        var (keys, past) = (new SortedSet<string>(StringComparer.Ordinal), new Dictionary<Revision, string[]>());
        for (var round = 0; round < 40; round++)
        {
            var changed = Enumerable.Range(0, 60).Select(_ => NextKey()).Distinct().ToList();
            var revision = _store.Commit(changed.Select(key => keys.Contains(key) ? Operation.Delete(StoreKey.FromText(key)) : PutOf(key, "v")));
            keys.SymmetricExceptWith(changed);
            past[revision] = [.. keys];
        }

        for (var i = 0; i < 150; i++)
        {
            var (revision, all) = past.ElementAt(i % 4 == 0 ? past.Count - 1 : random.Next(past.Count));
            var (start, end, limit) = (i % 5 == 0 ? "" : NextKey(), i % 7 == 0 ? "" : NextKey(), random.Next(30));
            var range = new KeyRange(NamespaceId.Default, Encoding.ASCII.GetBytes(start), Encoding.ASCII.GetBytes(end));
            var expected = all.Where(key => range.Contains(StoreKey.FromText(key))).ToArray();

            var reply = _store.Execute(new ReadRangeRequest(range) { Limit = limit, At = i % 4 == 0 ? default : revision }, datacenter: 1 + (i % 3));

            Assert.Equal(expected.Take(limit), reply.Records.Select(static record => record.Key.GetText()));
            Assert.Equal((expected.Length, expected.Length > limit), (reply.Count, reply.More));
            Assert.Equal((ReadStatus.Found, revision, past.Keys.Max()), (reply.Status, reply.Revision, reply.CurrentRevision));
        }

        string NextKey() => $"k{random.Next(600):000}";
    }

    [Fact]
    public void Range_JoinsPagesOfOneRevision_WhileItsKeysAreMoved()
    {
        foreach (var chunk in Enumerable.Range(0, 2500).Chunk(125))
        {
            _store.Commit(chunk.Select(number => PutOf($"k{number:0000}", "v")));
        }

        for (var datacenter = 1; datacenter <= 3; datacenter++)
        {
            var reading = _store.Start(new ReadRangeRequest(Prefix("k")));
            _store.Commit([Operation.Delete(StoreKey.FromText($"k000{datacenter}")), PutOf($"k900{datacenter}", "v")]);

            Assert.Equal((2500, 2500, false), _store.Await(reading) is var all ? (all.Records.Length, all.Count, all.More) : default);
            Assert.Equal(1200, _store.Execute(new ReadRangeRequest(Prefix("k")) { Limit = 1200 }, datacenter).Records.Length);
            Assert.InRange(_store.Execute(new ReadRangeRequest(Prefix("k")) { MaxBytes = 600 }, datacenter).Records.Length, 100, 101);
        }
    }

    [Fact]
    public void PastRange_IsReadWithoutAMajority_IfItIsEventual()
    {
        var first = _store.Put("a", "old");
        var last = _store.Put("a", "new");
        _store.RunFor(1);
        _store.Datacenters.Kill(1, CrashLoss.All);
        _store.Datacenters.Kill(3, CrashLoss.All);
        _store.RunFor(3);

        var reply = _store.Execute(new ReadRangeRequest(Prefix("a")) { At = first, Consistency = ReadConsistency.Eventual });

        Assert.Equal(("old", last), (Encoding.ASCII.GetString(Assert.Single(reply.Records).Value.Span), reply.CurrentRevision));
        Assert.Equal(ReadStatus.Unavailable, _store.Execute(new ReadRangeRequest(Prefix("a")) { At = first }).Status);
    }

    [Fact]
    public void EventualRange_AtAnAcknowledgedRevision_IsNeverInTheFuture()
    {
        for (var datacenter = 1; datacenter <= 3; datacenter++)
        {
            var request = new ReadRangeRequest(Prefix("a")) { At = _store.Put("a"), Consistency = ReadConsistency.Eventual };
            Assert.Equal(ReadStatus.Found, _store.Execute(request, datacenter).Status);
        }
    }

    [Fact]
    public void Range_ReportsTheCurrentRevision_WhenItsRevisionIsInTheFuture()
    {
        var current = _store.Put("a");

        var reply = _store.Execute(new ReadRangeRequest(Prefix("a")) { At = current.Next });

        Assert.Equal((ReadStatus.NotReached, current), (reply.Status, reply.CurrentRevision));
    }

    [Fact]
    public void Range_IsRefused_WhenItsKeysAreInSeveralBuckets()
    {
        Assert.Equal(ErrorCode.CrossBucket, Refuse(() => _store.Execute(new ReadRangeRequest(Prefix("a")), keyspace: "default")));
        Assert.Equal(ReadStatus.Found, _store.Execute(new ReadRangeRequest(Prefix("{a}")), keyspace: "default").Status);
    }
}
