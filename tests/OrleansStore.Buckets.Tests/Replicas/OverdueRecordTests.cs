using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using static OrleansStore.Buckets.Tests.Replicas.ReplicaGroup;

namespace OrleansStore.Buckets.Tests.Replicas;

/// <summary>No request sees a record that has expired, however many wait for their removal.</summary>
[Trait("Category", "Unit")]
public sealed class OverdueRecordTests
{
    private const int Sessions = 2000;

    private static readonly StoreKey Last = Key($"session/{Sessions - 1}");

    private readonly ReplicaGroup _group = new(featureLevel: FeatureLevels.Supported);

    public OverdueRecordTests()
    {
        _group.Elect(1);
        _group.Write(1, Transaction.Of(Put("session/kept", "1")));
        foreach (var numbers in Enumerable.Range(0, Sessions).Chunk(100))
        {
            _group.Write(1, new Transaction([], [.. numbers.Select(static number => Operation.Put(
                Key($"session/{number}"), "7"u8.ToArray(), "text/plain", Expiry.After(TimeSpan.FromMilliseconds(1000 + number))))]));
        }

        // The followers learn of the last commit. Then no replica gets a tick for a minute, as if the store were stopped.
        _group.Tick(4);
        _group.SetWallClocks(TimeSpan.FromMinutes(1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Requests_WaitForTheRemoval_WhichTakesOneRound(bool isRestarted)
    {
        if (isRestarted)
        {
            Enumerable.Range(1, 3).ToList().ForEach(_group.Restart);
            _group.Advance(TimeSpan.FromSeconds(10));
        }

        BucketRequest[] requests =
        [
            new WriteRequest(default, Transaction.Of(Operation.Increment(Key($"session/{Sessions - 2}"), 1)), _group.Later),
            new WriteRequest(default, Transaction.Of(Put($"session/{Sessions - 3}", "new"), Guard.NotExists(Key($"session/{Sessions - 3}"))), _group.Later),
            new ReadRequest(Last, ReadConsistency.Linearizable, _group.Later),
            new QueryRequest(new Transaction([Guard.NotExists(Last)], []), null, _group.Later),
            new PageRequest(new ScanRequest(NamespaceId.Default, "session/1"u8.ToArray(), end: "session/1997"u8.ToArray()), _group.Later),
        ];
        var tokens = Array.ConvertAll(requests, request => _group.Submit(1, request, campaignsFirst: true));
        _group.Settle();
        _group.Tick(1);

        var replies = Array.ConvertAll(tokens, _group[1].TakeReply);
        Assert.Equal("1"u8.ToArray(), _group.Read(1, $"session/{Sessions - 2}").Record?.Value.ToArray());
        Assert.Equal((WriteStatus.Applied, WriteStatus.Applied), (replies[1].Write?.Status, replies[3].Query?.Status));
        Assert.Equal(ReadStatus.NotFound, replies[2].Read?.Status);
        Assert.Empty(replies[4].Page!.Records);
    }

    [Fact]
    public void OtherKeys_AndUnconditionalWrites_DoNotWait()
    {
        Assert.Equal(ReadStatus.Found, _group.Read(1, "session/kept").Status);
        Assert.Equal(WriteStatus.Applied, _group.Write(1, Transaction.Of(Put($"session/{Sessions - 1}", "new"))).Status);
    }

    [Fact]
    public void Read_DoesNotWaitForRecordsThatExpireAfterItHasArrived()
    {
        _group.Write(1, Transaction.Of(Operation.Put(Key("session/later"), "7"u8.ToArray(), "text/plain", Expiry.After(TimeSpan.FromSeconds(1)))));
        var token = _group.Submit(1, new PageRequest(new ScanRequest(NamespaceId.Default), _group.Later));
        _group.Settle();

        _group[1].Replica.Tick(_group.Time);
        _group.SetWallClocks(TimeSpan.FromSeconds(2));
        _group.Settle();

        Assert.Equal(2, _group[1].TakeReply(token).Page?.Records.Length);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 10)]
    public void LocalReads_IgnoreThem_UnlessTheClockIsInDoubt(bool trustsClock, int listed)
    {
        (_group[2].IsCut, _group[2].Replica.TrustsClock) = (true, trustsClock);

        var read = _group.Ask(2, new ReadRequest(Last, ReadConsistency.Eventual, _group.Later)).Read!;
        var page = _group.Ask(2, new PageRequest(new ScanRequest(NamespaceId.Default, limit: 10, consistency: ReadConsistency.Eventual), _group.Later)).Page!;

        Assert.Equal((trustsClock ? ReadStatus.NotFound : ReadStatus.Found, listed), (read.Status, page.Records.Length));
    }
}
