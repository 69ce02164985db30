using OrleansStore.TestKit.Invariants;

namespace OrleansStore.Verification.Tests.Invariants;

/// <summary>What a watch must not do, one example each.</summary>
[Trait("Category", "Unit")]
public sealed class WatchCheckerTests
{
    private static readonly RevisionChanges[] Happened = [Revision(1, "a"), Revision(3, "a", "b"), Revision(4, "b")];

    [Fact]
    public void Watches_AreFine_WhenTheyTellWhatHappened() => Assert.Empty(Check(Revision(1, "a"), Revision(3, "a", "b"), Revision(4, "b")));

    [Fact]
    public void Watches_AreRefused_WhenTheyMissARevision() => AssertViolated("revision 3 was never delivered", Revision(1, "a"), Revision(4, "b"));

    [Fact]
    public void Watches_AreRefused_WhenTheyTellARevisionTwice() =>
        AssertViolated("revision 3 was delivered after 3", Revision(1, "a"), Revision(3, "a", "b"), Revision(3, "a", "b"), Revision(4, "b"));

    [Fact]
    public void Watches_AreRefused_WhenTheyGoBack() =>
        AssertViolated("revision 3 was delivered after 4", Revision(1, "a"), Revision(4, "b"), Revision(3, "a", "b"));

    [Fact]
    public void Watches_AreRefused_WhenTheyTearARevisionApart() =>
        AssertViolated("revision 3 was delivered as", Revision(1, "a"), Revision(3, "a"), Revision(4, "b"));

    [Fact]
    public void Watches_AreRefused_WhenTheyInventARevision() =>
        AssertViolated("revision 2 was delivered, but changed no watched key", Revision(1, "a"), Revision(2, "a"), Revision(3, "a", "b"), Revision(4, "b"));

    private static void AssertViolated(string detail, params RevisionChanges[] told)
    {
        var violation = Assert.Single(Check(told));
        Assert.Equal(VerifiedProperty.Watches, violation.Property);
        Assert.Contains(detail, violation.Description);
    }

    private static List<Violation> Check(params RevisionChanges[] told)
    {
        List<Violation> violations = [];
        WatchChecker.Check(new BucketId(4), told, Happened, violations.Add);
        return violations;
    }

    private static RevisionChanges Revision(ulong revision, params string[] keys) =>
        new(new Revision(revision), WallTime.Zero,
            [.. keys.Select(key => new RecordChange(RecordChangeKind.Delete, StoreKey.FromText(key), new Revision(revision), null))]);
}
