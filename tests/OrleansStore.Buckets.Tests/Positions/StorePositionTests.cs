namespace OrleansStore.Buckets.Tests.Positions;

/// <summary>What position tokens remember, and what they forget.</summary>
[Trait("Category", "Unit")]
public sealed class StorePositionTests
{
    private static readonly StoreId Store = new(7);

    [Fact]
    public void Token_NamesWhatWasSeen()
    {
        var seen = Create((3, 10), (5, 300), (3, 9), (65_535, ulong.MaxValue));

        Assert.True(StorePosition.TryParse(seen.ToString(), out var read));
        Assert.Equal((10ul, 300ul, ulong.MaxValue, 0ul), (Find(read, 3), Find(read, 5), Find(read, 65_535), Find(read, 4)));
        Assert.False(read.HasForgotten);
        Assert.Equal(seen.ToString(), read.ToString());
    }

    [Fact]
    public void Token_IsEmpty_WhereNothingWasSeen() => Assert.Equal("", Create().ToString());

    [Theory]
    [InlineData(0, 64, 64)]
    [InlineData(40, 64, 64)]
    [InlineData(40, 64, 10)]
    [InlineData(40, 64, 0)]
    [InlineData(3, 1000, 1000)]
    public void NoteAll_EqualsOneNoteForEachBucket(int seenBefore, int count, int knownIndexes)
    {
        (uint, ulong)[] before = [.. Enumerable.Range(0, seenBefore).Reverse().Select(static i => ((uint)(3 * i), (ulong)(1 + (i % 2 * 500))))];
        var (single, batch) = (Create(before), Create(before));
        BucketId[] buckets = [.. Enumerable.Range(0, count).Select(static i => new BucketId((uint)i))];
        LogIndex[] indexes = [.. Enumerable.Range(0, knownIndexes).Select(static i => new LogIndex((ulong)(100 + i)))];
        Array.ForEach(buckets, bucket => single.Note(bucket, indexes.ElementAtOrDefault((int)bucket.Number)));
        _ = batch.ToString();

        batch.NoteAll(buckets, indexes);

        Assert.Equal(single.ToString(), batch.ToString());
    }

    // Answers to concurrent calls arrive in any order.
    [Fact]
    public void Merged_TokensHaveSeenWhatAnyHas()
    {
        Assert.True(StorePosition.TryParse($"{Create((1, 5), (2, 9))},{Create((1, 7), (2, 3), (4, 1))}", out var both));
        Assert.Equal((7ul, 9ul, 1ul), (Find(both, 1), Find(both, 2), Find(both, 4)));
    }

    [Fact]
    public void PartialToken_MakesTheBucketsThatItOmitsUnknown()
    {
        var (seen, page) = (Create((1, 5), (2, 6)), Create((1, 0), (2, 8)));
        foreach (var tokens in (string[])[$"{seen},{page}", $"{page},{seen}"])
        {
            Assert.True(StorePosition.TryParse(tokens, out var both));
            Assert.Null(Find(both, 1));
            Assert.Equal(8ul, Find(both, 2));
        }

        Assert.True(seen.TryAdd(page.ToString()));
        Assert.Null(Find(seen, 1));

        // The late response to an earlier call must not take the session back.
        Assert.True(seen.TryAdd(Create((1, 3)).ToString()));
        Assert.Null(Find(seen, 1));
    }

    [Theory, InlineData("overflow"), InlineData("watch"), InlineData("lock")]
    public void LateResponse_DoesNotListAForgottenBucket(string cause)
    {
        var seen = Create((1, 5));
        Action forget = cause switch
        {
            "overflow" => () => Enumerable.Range(2, 500).ToList().ForEach(bucket => seen.Note(new BucketId((uint)bucket), new LogIndex(9))),
            "watch" => () => seen.Note(new BucketId(1), LogIndex.None),
            _ => seen.Forget,
        };
        forget();

        foreach (var late in (StorePosition[])[Create((1, 3)), Create((2, 0), (1, 3))])
        {
            Assert.True(seen.TryAdd(late.ToString()));
            Assert.Null(Find(seen, 1));
        }
    }

    [Fact]
    public void Merge_DoesNotLowerABucket_ThatItPushesOut()
    {
        var seen = Create([.. Enumerable.Range(1, 100).Select(static bucket => ((uint)bucket, 1_000_000ul))]);
        var other = Create([.. Enumerable.Range(200, 100).Select(static bucket => ((uint)bucket, 1_000_000ul)), (1, 3)]);

        Assert.True(seen.TryAdd(other.ToString()));
        Assert.Equal((true, 1_000_000ul), (seen.HasForgotten, Find(seen, 1)));
    }

    // Traps, 3.5: a token of all buckets would not fit into a header. What it leaves out must not count as never seen.
    [Fact]
    public void Token_ForgetsTheOldestBuckets_AndSaysSo()
    {
        var seen = Create([.. Enumerable.Range(0, 2000).Select(static bucket => ((uint)bucket, 1_000_000ul))]);

        Assert.InRange(seen.ToString().Length, 900, StorePosition.MaxTextLength);
        Assert.True(StorePosition.TryParse(seen.ToString(), out var read));
        Assert.True(read.HasForgotten);
        Assert.Null(read.Find(new BucketId(0)));
        Assert.Equal(1_000_000ul, Find(read, 1999));

        // A bucket that is seen again is no longer the oldest.
        read.Note(new BucketId(0), new LogIndex(5));
        read.Note(new BucketId(5000), new LogIndex(1_000_000));
        Assert.Equal(5ul, Find(read, 0));
    }

    [Fact]
    public void Bucket_MustBeReadLinearizably_WhereItIsNotKnownWhatWasSeen()
    {
        var seen = Create((1, 5), (2, 6));
        seen.Note(new BucketId(1), LogIndex.None);
        Assert.Null(seen.Find(new BucketId(1)));
        Assert.Equal(6ul, Find(seen, 2));

        seen.Forget();
        Assert.Null(seen.Find(new BucketId(2)));
        Assert.True(StorePosition.TryParse(seen.ToString(), out var read));
        Assert.Null(read.Find(new BucketId(9)));
    }

    // Traps, 3.1: the revisions and indexes of a restored store say nothing of what was seen before.
    [Fact]
    public void Token_OfAnotherStore_IsRefused()
    {
        var seen = Create((1, 5));
        Assert.Equal(ErrorCode.BadRequest, Assert.Throws<StoreException>(() => seen.Bind(new StoreId(8))).Code);

        var other = new StorePosition();
        other.Bind(new StoreId(8));
        other.Note(new BucketId(1), new LogIndex(1));
        Assert.False(other.TryAdd(seen.ToString()));
        Assert.False(StorePosition.TryParse($"{seen},{other}", out _));
        Assert.Equal(1ul, Find(other, 1));
    }

    [Fact]
    public void Token_ThatWasCutOrChanged_IsNone()
    {
        var token = Create((1, 5), (2, 6)).ToString();
        for (var i = 0; i < token.Length; i++)
        {
            Assert.False(StorePosition.TryParse(token[..i], out _), token[..i]);
            Assert.False(StorePosition.TryParse(token[..i] + (token[i] == 'x' ? 'y' : 'x') + token[(i + 1)..], out var changed) && changed.ToString() != token,
                $"character {i}");
        }

        Assert.False(StorePosition.TryParse(null, out _));
        Assert.False(StorePosition.TryParse(token + ",", out _));
        Assert.False(StorePosition.TryParse(new string('A', 100_000), out _));
    }

    private static StorePosition Create(params (uint Bucket, ulong Index)[] buckets)
    {
        var seen = new StorePosition();
        seen.Bind(Store);
        foreach (var (bucket, index) in buckets)
        {
            seen.Note(new BucketId(bucket), new LogIndex(index));
        }

        return seen;
    }

    private static ulong? Find(StorePosition seen, uint bucket) => seen.Find(new BucketId(bucket))?.Value;
}
