using OrleansStore.TestKit.Invariants;

namespace OrleansStore.Verification.Tests.Invariants;

[Trait("Category", "Unit")]
public sealed class LeaseLifeCheckerTests
{
    private static readonly LeaseId Lease = new(7);

    private readonly List<Violation> _violations = [];
    private readonly LeaseLifeChecker _checker;

    public LeaseLifeCheckerTests()
    {
        _checker = new LeaseLifeChecker(_violations.Add);
        _checker.ObserveBelief(Lease, TimeSpan.FromSeconds(10));
    }

    [Fact]
    public void Lease_MayEnd_OnceItsTimeIsOver()
    {
        _checker.ObserveEnd(Lease, TimeSpan.FromSeconds(10));
        Assert.Empty(_violations);
    }

    [Fact]
    public void Lease_MayEnd_OnceItsOwnerHasEndedIt()
    {
        _checker.ObserveEndOfBelief(Lease);
        _checker.ObserveEnd(Lease, TimeSpan.FromSeconds(1));
        Assert.Empty(_violations);
    }

    [Fact]
    public void Lease_MayNotEnd_WhileItsOwnerBelievesInIt()
    {
        _checker.ObserveEnd(Lease, TimeSpan.FromSeconds(9));
        AssertViolated();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Nothing_MayRemain_OfADeadClient(bool isRecord)
    {
        _checker.ObserveRemains(new BucketId(1), Lease, isRecord);
        AssertViolated();
    }

    private void AssertViolated() => Assert.Equal(VerifiedProperty.Leases, Assert.Single(_violations).Property);
}
