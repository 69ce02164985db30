using OrleansStore.TestKit.Invariants;

namespace OrleansStore.Verification.Tests.Invariants;

[Trait("Category", "Unit")]
public sealed class PastCheckerTests
{
    private static readonly BucketId Bucket = new(1);
    private static readonly StoreKey A = StoreKey.FromText("a");
    private static readonly StoreKey B = StoreKey.FromText("b");

    private readonly List<Violation> _violations = [];
    private readonly PastChecker _checker;

    public PastCheckerTests() => _checker = new PastChecker(_violations.Add);

    [Fact]
    public void NothingIsReported_WhenThePastIsWhatWasThere()
    {
        Observe(1, new(new(1), A, 10, 0), new(new(2), B, 20, 0), new(new(3), A, 0, 10), new(new(3), A, 11, 0), new(new(4), A, 12, 11));
        Observe(3, new(new(3), A, 0, 10), new(new(3), A, 11, 0), new(new(4), A, 12, 11), new(new(5), B, 21, null));
        Read(A, 1, 10);
        Read(A, 3, 11);
        Read(B, 1, 0);
        Read(B, 9, 99);

        Assert.Equal(3, _checker.CheckReads());
        Assert.Empty(_violations);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(12)]
    public void WrongRecordBeforeAChange_IsReported(ulong before)
    {
        Observe(1, new(new(1), A, 10, 0), new(new(2), A, 11, before));

        Assert.Equal(VerifiedProperty.Past, Assert.Single(_violations).Property);
    }

    [Theory]
    [InlineData(2, 10)]
    [InlineData(1, 11)]
    [InlineData(3, 11)]
    public void WrongRead_IsReported(ulong revision, ulong content)
    {
        Observe(1, new(new(1), A, 10, 0), new(new(2), A, 11, 10), new(new(3), A, 0, 11));
        Read(A, revision, content);

        Assert.Equal(1, _checker.CheckReads());
        Assert.Single(_violations);
    }

    // Between what was seen of two replicas others may have changed anything.
    [Fact]
    public void WhatIsNotKnown_IsNotReported_AfterAGap()
    {
        Observe(1, new PastChange(new(1), A, 10, 0));
        Observe(5, new PastChange(new(5), A, 15, 14));
        Read(A, 3, 13);
        Read(B, 5, 20);
        Assert.Equal(0, _checker.CheckReads());
        Assert.Empty(_violations);

        Observe(6, new PastChange(new(6), A, 16, 14));
        Assert.Single(_violations);
    }

    [Fact]
    public void Moment_IsTheSameForAll()
    {
        _checker.ObserveRead(A, new WallTime(5), 1);
        _checker.ObserveRead(A, new WallTime(5), 1);
        _checker.ObserveRead(A, new WallTime(6), 2);
        Assert.Empty(_violations);

        _checker.ObserveRead(A, new WallTime(5), 2);
        Assert.Single(_violations);
    }

    private void Observe(ulong from, params PastChange[] changes) => _checker.Observe(Bucket, new Revision(from), changes[^1].Revision, changes);

    private void Read(StoreKey key, ulong revision, ulong content) => _checker.ObserveRead(Bucket, key, new Revision(revision), content);
}
