using OrleansStore.Verification.Nemesis.Checks;
using OrleansStore.Verification.Nemesis.Workload;

namespace OrleansStore.Verification.Tests.Nemesis;

/// <summary>What the holders of a run's locks are checked for: right ones pass, and each kind of wrong is found.</summary>
[Trait("Category", "Unit")]
public sealed class LockCheckTests
{
    [Fact]
    public void HoldersOneAfterTheOther_Pass() => Assert.Empty(Check(Hold(1, 0, 10, 100, 101), Hold(2, 11, 20, 102), Hold(5, 21, 30)));

    [Fact]
    public void AnswerThatIsOlderThanTheFirstHoldersEnd_ProvesNothing()
    {
        // The second one asked before the first knew that it holds the lock, or was told after the first one had given it back: the store may have said so in
        // between.
        Assert.Empty(Check(Hold(1, 5, 10), new LockTenure(2, At(4), At(6)) { BelievedUntil = At(7) }));
        Assert.Empty(Check(Hold(1, 0, 10), new LockTenure(2, At(9), At(11)) { BelievedUntil = At(20) }));
    }

    [Fact]
    public void SecondHolder_IsFound_WhileTheFirstMayBelieve() =>
        Assert.Contains("granted with fencing token 2", Assert.Single(Check(Hold(1, 0, 10), Hold(2, 5, 15))), StringComparison.Ordinal);

    [Fact]
    public void WriteOfAFormerHolder_IsFound() =>
        Assert.Contains("fencing token 1 wrote at revision 103", Assert.Single(Check(Hold(1, 0, 10, 100, 103), Hold(2, 11, 20, 102))),
            StringComparison.Ordinal);

    private static TimeSpan At(int seconds) => TimeSpan.FromSeconds(seconds);

    private static LockTenure Hold(ulong fence, int from, int until, params ulong[] writes)
    {
        var tenure = new LockTenure(fence, At(from), At(from)) { BelievedUntil = At(until) };
        tenure.Writes.AddRange(writes);
        return tenure;
    }

    private static List<string> Check(params LockTenure[] tenures) => [.. LockCheck.Check("it", tenures)];
}
