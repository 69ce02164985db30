using OrleansStore.TestKit.Invariants;

namespace OrleansStore.Verification.Tests.Invariants;

[Trait("Category", "Unit")]
public sealed class NearbyReadCheckerTests
{
    private static readonly StoreKey A = StoreKey.FromText("a");
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly List<Violation> _violations = [];
    private readonly NearbyReadChecker _checker;

    public NearbyReadCheckerTests()
    {
        _checker = new NearbyReadChecker(_violations.Add);
        _checker.ObserveTold(A, 1, 1 * Second);
        _checker.ObserveTold(A, 3, 2 * Second);

        // Answers overtake each other.
        _checker.ObserveTold(A, 2, 3 * Second);
    }

    [Theory]
    [InlineData(3, 1, 3)]
    [InlineData(1, 1, 2.5)]
    [InlineData(0, 1, 2)]
    [InlineData(0, 60, 4)]
    [InlineData(9, 1, 9)]
    public void BoundedRead_MayMissWhatIsYounger(long number, int bound, double begun)
    {
        _checker.ObserveBounded(A, number, begun * Second, bound * Second);
        _checker.ObserveBounded(StoreKey.FromText("b"), 0, begun * Second, bound * Second);
        Assert.Empty(_violations);
    }

    [Theory]
    [InlineData(2, 1, 3.5)]
    [InlineData(0, 1, 2.5)]
    [InlineData(2, 1, 60)]
    public void BoundedRead_ThatIsTooOld_IsReported(long number, int bound, double begun)
    {
        _checker.ObserveBounded(A, number, begun * Second, bound * Second);
        Assert.Equal(VerifiedProperty.Staleness, Assert.Single(_violations).Property);
    }

    [Fact]
    public void Read_OfLessThanWasSeen_IsReported()
    {
        _checker.ObserveSeen(A, 3, 3);
        _checker.ObserveSeen(A, 4, 3);
        Assert.Empty(_violations);

        _checker.ObserveSeen(A, 2, 3);
        Assert.Equal(VerifiedProperty.Sessions, Assert.Single(_violations).Property);
    }
}
