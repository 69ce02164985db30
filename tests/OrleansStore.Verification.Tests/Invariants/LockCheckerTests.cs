using OrleansStore.TestKit.Invariants;

namespace OrleansStore.Verification.Tests.Invariants;

[Trait("Category", "Unit")]
public sealed class LockCheckerTests
{
    private static readonly LockToken First = new(StoreKey.FromText("job"), new Revision(3), 1);
    private static readonly LockToken Second = new(StoreKey.FromText("job"), new Revision(5), 2);

    private readonly List<Violation> _violations = [];
    private readonly LockChecker _checker;

    public LockCheckerTests() => _checker = new LockChecker(_violations.Add);

    [Fact]
    public void Holders_MayWriteOneAfterTheOther()
    {
        _checker.ObserveBelief(First, Seconds(10));
        _checker.ObserveWrite(First, new Revision(4));
        _checker.ObserveEndOfBelief(First);
        _checker.ObserveEnd(First, new Revision(6), Seconds(1));
        _checker.ObserveWrite(Second, new Revision(7));
        Assert.Empty(_violations);
    }

    [Fact]
    public void Lock_MayEnd_OnceItsTimeIsOver()
    {
        _checker.ObserveBelief(First, Seconds(10));
        _checker.ObserveEnd(First, new Revision(6), Seconds(10));
        Assert.Empty(_violations);
    }

    [Fact]
    public void Lock_MayNotEnd_WhileItsHolderBelievesInIt()
    {
        _checker.ObserveBelief(First, Seconds(10));
        _checker.ObserveEnd(First, new Revision(6), Seconds(9));
        AssertViolated();
    }

    [Fact]
    public void FormerHolder_MayNotWrite_AfterItsEnd()
    {
        _checker.ObserveEnd(First, new Revision(6), Seconds(1));
        _checker.ObserveWrite(First, new Revision(7));
        AssertViolated();
    }

    [Fact]
    public void FormerHolder_MayNotWrite_AfterTheNextOne()
    {
        _checker.ObserveWrite(Second, new Revision(6));
        _checker.ObserveWrite(First, new Revision(7));
        AssertViolated();
    }

    private static TimeSpan Seconds(int seconds) => TimeSpan.FromSeconds(seconds);

    private void AssertViolated() => Assert.Equal(VerifiedProperty.Locks, Assert.Single(_violations).Property);
}
