using OrleansStore.Verification.Nemesis.Checks;
using OrleansStore.Verification.Nemesis.Workload;
using static OrleansStore.Verification.Tests.Nemesis.Support.Logs;

namespace OrleansStore.Verification.Tests.Nemesis;

/// <summary>What watches of a run are checked for: a right one passes, and each kind of wrong is found.</summary>
[Trait("Category", "Unit")]
public sealed class WatchCheckTests
{
    private static readonly KeyFamilies Families = new("t/", 16);

    private static readonly OperationRecord[] Writes =
    [
        Put(0, 1, 1, 1),
        Put(2, 3, 2, 2) with { Kind = WorkKind.PutPair, OtherKey = 1, OtherValue = 3 },
        Delete(4, 5, 4),
        Put(6, 7, 9, 0) with { Status = WorkStatus.Unknown },
    ];

    private static readonly WatchedChange[] Right = [Change(1, 0, 1), Change(2, 0, 2), Change(2, 1, 3), Change(3, 1, 9), Change(4, 0, 0)];

    [Fact]
    public void RightWatch_Passes() => Assert.Empty(Check(Right));

    [Fact]
    public void MissedChange_IsFound() =>
        Assert.Contains("did not receive t/{0}/1 at revision 2", Assert.Single(Check([.. Right.Where((_, at) => at != 2)])), StringComparison.Ordinal);

    [Fact]
    public void ChangeThatComesTwice_IsFound() => Assert.Single(Check([.. Right, Right[^1]]));

    [Fact]
    public void ChangesOutOfOrder_AreFound() => Assert.NotEmpty(Check([Right[1], Right[2], Right[0], Right[3], Right[4]]));

    [Fact]
    public void WrongValue_IsFound() =>
        Assert.Contains("differs from the acknowledged one", Assert.Single(Check([Change(1, 0, 7), .. Right[1..]])), StringComparison.Ordinal);

    [Fact]
    public void ValueThatNobodyWrote_IsFound() =>
        Assert.Contains("no client wrote", Assert.Single(Check([.. Right[..3], Change(3, 1, WorkValue.Foreign), Right[4]])), StringComparison.Ordinal);

    [Fact]
    public void WriteOfUnknownOutcome_IsToldToAllOrToNobody()
    {
        var ends = new Dictionary<int, ulong> { [0] = 4 };
        WatchedChange[] without = [.. Right.Where(change => change.Revision != 3)];
        Assert.Empty(Check(without));
        Assert.Empty(WatchCheck.Compare("it", Right, without, ends, Families));
        Assert.Single(WatchCheck.Compare("it", without, Right, ends, Families));
        Assert.Empty(WatchCheck.Compare("it", without, [.. Right, Change(5, 0, 1)], new Dictionary<int, ulong> { [0] = 2 }, Families));
    }

    [Fact]
    public void NumberOfAKey_IsThatOfWhichItWasMade() => Assert.All([0, 1, 7, 4711], key => Assert.Equal(key, Families.NumberOf(Families.KeyOf(key))));

    private static WatchedChange Change(ulong revision, int key, int value) => new(new BucketId(0), revision, key, value);

    private static List<string> Check(WatchedChange[] told)
    {
        var log = new OperationLog();
        Array.ForEach(Writes, write => log.Add(write));
        return [.. WatchCheck.Check("it", told, [log], Families)];
    }
}
