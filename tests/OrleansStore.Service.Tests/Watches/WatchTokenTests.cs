using System.Collections.Immutable;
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
            var (first, time) = ((uint)random.Next(10), round % 2 == 0 ? Time : (WallTime?)null);
            var point = WatchToken.Decode(WatchToken.Encode(Store, new BucketId(first), positions, time), Store);
            Assert.Equal(positions, point.For(Buckets(first, positions.Length)).Positions);
            Assert.Equal(time, point.Time);

            // A watch of one key resumes from the token of a watch of all keys.
            var one = random.Next(positions.Length);
            Assert.Equal([positions[one]], point.For(Buckets(first + (uint)one, 1)).Positions);
        }
    }

    [Fact]
    public void TokenWithoutTime_HasTheBytesThatOlderReleasesRead() =>
        Assert.Equal(
            "ASoAAAAAAAAAAAAAAAAAAAADBAUAAdgEE2B9ig",
            WatchToken.Encode(Store, new BucketId(3), [new Revision(5), Revision.None, Revision.None, new Revision(600)], time: null));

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
            Assert.Equal(positions, WatchToken.Decode(token, Store).Expand(current));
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

        Assert.Null(point.Expand(positions));
        Assert.Equal(ErrorCode.BadRequest, Assert.Throws<StoreException>(() => point.For(Buckets(17, 1))).Code);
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

    [Theory]
    [InlineData(43, 0, 2, "another store")]
    [InlineData(42, 0, 1, "other keys")]
    [InlineData(42, 1, 2, "other keys")]
    public void Token_IsRefused_WhenItIsOfAnotherStoreOrOfOtherBuckets(uint store, uint first, int count, string reason)
    {
        var token = WatchToken.Encode(new StoreId(store), new BucketId(first), Draw(count, () => 5), Time);
        Assert.Contains(reason, Refused(token), StringComparison.Ordinal);
    }

    private static string Refused(string token)
    {
        var refusal = Assert.Throws<StoreException>(() => WatchToken.Decode(token, Store).For(Buckets(0, 2)));
        Assert.Equal(ErrorCode.BadRequest, refusal.Code);
        return refusal.Message;
    }

    private static Revision[] Draw(int count, Func<ulong> next) => [.. Enumerable.Range(0, count).Select(_ => new Revision(next()))];

    private static ImmutableArray<BucketId> Buckets(uint first, int count) => [.. Enumerable.Range(0, count).Select(i => new BucketId(first + (uint)i))];
}
