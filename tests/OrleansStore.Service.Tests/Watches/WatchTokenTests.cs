using System.Collections.Immutable;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Watches;

namespace OrleansStore.Service.Tests.Watches;

[Trait("Category", "Unit")]
public sealed class WatchTokenTests
{
    private const ulong ImportedRevision = 1_800_000_000_000_000;

    private static readonly StoreId Store = new(42);
    private static readonly WallTime Time = new(1_800_000_000_000);

    [Fact]
    public void Token_HoldsThePositionOfEveryBucket()
    {
        var random = new SplitMix64(5);
        for (var round = 0; round < 500; round++)
        {
            var positions = Draw(1 + random.Next(70), () => random.Next(3) == 0 ? random.NextUInt64() >> (1 + random.Next(63)) : 0);
            var (first, time) = ((uint)random.Next(10), Time);
            var point = WatchToken.Decode(WatchToken.Encode(Store, new BucketId(first), positions, time), Store);
            Assert.Equal(positions, Plan(point, Buckets(first, positions.Length)));
            Assert.Equal(time, point.Time);

            // A watch of one key resumes from the token of a watch of all keys.
            var one = random.Next(positions.Length);
            Assert.Equal([positions[one]], Plan(point, Buckets(first + (uint)one, 1))!);
        }
    }

    [Fact]
    public void TokenOfTheFirstVersion_IsRead()
    {
        var point = WatchToken.Decode("ASoAAAAAAAAAAAAAAAAAAAADBAUAAdgEE2B9ig", Store);

        Assert.Equal([new Revision(5), Revision.None, Revision.None, new Revision(600)], Plan(point, Buckets(3, 4))!);
        Assert.Null(point.Time);
    }

    [Fact]
    public void Token_IsShort_WhenMostBucketsWereNeverUsed() =>
        Assert.InRange(WatchToken.Encode(Store, default, new Revision[WatchToken.MaxBuckets], Time).Length, 1, 50);

    [Fact]
    public void Token_IsShort_AfterAnImport() =>
        Assert.InRange(WatchToken.Encode(Store, default, Draw(64, () => ImportedRevision), Time).Length, 1, 150);

    [Theory]
    [InlineData(512)]
    [InlineData(1024)]
    [InlineData(WatchToken.MaxBuckets)]
    public void Token_FitsIntoAHeader_WhateverTheRevisionsAre(int count)
    {
        var random = new SplitMix64(7);
        for (var bits = 4; bits < 63; bits += 3)
        {
            var positions = Draw(count, () => random.NextUInt64() >> (64 - bits));
            var token = WatchToken.Encode(Store, new BucketId(0) { Keyspace = new KeyspaceId(KeyspaceId.MaxValue) }, positions, WallTime.Max);
            var current = Array.ConvertAll(positions, position => new Revision(position.Value + (ulong)random.Next(65_536)));

            Assert.InRange(token.Length, 1, WatchToken.MaxLength);
            Assert.Equal(positions, Expand(WatchToken.Decode(token, Store), current));
        }
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(65_536)]
    public void TruncatedToken_NamesNoPosition_WhenABucketIsBehindItOrTooFarAhead(long distance)
    {
        var random = new SplitMix64(9);
        var positions = Draw(WatchToken.MaxBuckets, () => 1 + (random.NextUInt64() >> 24));
        var point = WatchToken.Decode(WatchToken.Encode(Store, default, positions, Time), Store);

        positions[17] = new Revision((ulong)((long)positions[17].Value + distance));

        Assert.Null(Expand(point, positions));
        Assert.Equal(ErrorCode.BadRequest, Assert.Throws<StoreException>(() => Plan(point, Buckets(17, 1))).Code);
    }

    [Fact]
    public void Token_IsRefused_WhenItIsNotWhole()
    {
        var token = WatchToken.Encode(Store, default, [new Revision(5), new Revision(600)], Time);
        for (var i = 0; i < token.Length; i++)
        {
            Refused(token[..i]);
            Refused(token[..i] + (token[i] == 'A' ? 'B' : 'A') + token[(i + 1)..]);
        }

        Refused("not a token!");
    }

    [Fact]
    public void Token_IsRefused_WhenItIsOfAnotherStore() =>
        Assert.Contains("another store", Refused(WatchToken.Encode(new StoreId(43), default, Draw(2, () => 5), Time)), StringComparison.Ordinal);

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 2)]
    public void Token_NamesNoPosition_WhenItIsOfOtherBuckets(uint first, int count) =>
        Assert.Null(Plan(new ResumePoint(new BucketId(first), Draw(count, () => 5), Time), Buckets(0, 2)));

    // The low bytes of a child's position may be 0, like those of a child that the watch has not reached.
    [Fact]
    public void TruncatedToken_HasTheChildrenWhoseSplitsItHasPassed()
    {
        Revision[] whole = [new(499), new(500), Revision.None, new(512)];
        var point = new ResumePoint(default, [.. whole.Select(each => new Revision(each.Value % 256))], Time) { Width = 1, Hash = ResumePoint.HashOf(whole) };
        var feeds = Buckets(0, 4).ToDictionary(bucket => bucket, bucket => new BucketFeed(bucket));
        foreach (var feed in feeds.Values)
        {
            feed.Take(new(HistoryAnswerStatus.Read, [], new Revision(600), Revision.None, LogIndex.None) { Lineage = new(1, [new Revision(500)]) }, Time);
        }

        var starts = new StartPlanner(new KeyRange(NamespaceId.Default), point, bucket => feeds[bucket]).Plan(Buckets(0, 4))!;

        Assert.Equal([0U, 1U, 3U], starts.Select(start => start.Feed.Bucket.Number));
        Assert.True(point.Confirms(starts.Select(start => (start.Feed.Bucket, start.Position))));
    }

    private static IEnumerable<Revision>? Plan(ResumePoint point, ImmutableArray<BucketId> buckets) =>
        new StartPlanner(new KeyRange(NamespaceId.Default), point, bucket => new BucketFeed(bucket)).Plan(buckets)?.Select(start => start.Position);

    private static List<Revision>? Expand(ResumePoint point, Revision[] current)
    {
        var buckets = current.Select((_, number) => point.First with { Number = (uint)number }).ToList();
        var whole = buckets.ConvertAll(bucket => point.PositionIn(bucket, current[bucket.Number])!.Value);
        return point.Confirms(buckets.Zip(whole)) ? whole : null;
    }

    private static string Refused(string token)
    {
        var refusal = Assert.Throws<StoreException>(() => WatchToken.Decode(token, Store));
        Assert.Equal(ErrorCode.BadRequest, refusal.Code);
        return refusal.Message;
    }

    private static Revision[] Draw(int count, Func<ulong> next) => [.. Enumerable.Range(0, count).Select(_ => new Revision(next()))];

    private static ImmutableArray<BucketId> Buckets(uint first, int count) => [.. Enumerable.Range(0, count).Select(i => new BucketId(first + (uint)i))];
}
