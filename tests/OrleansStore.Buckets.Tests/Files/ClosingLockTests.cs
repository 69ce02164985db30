using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.Files;

/// <summary>The removal of a lock relies on buckets refusing new versions after it has found the directory empty.</summary>
[Trait("Category", "Unit")]
public sealed class ClosingLockTests
{
    private static readonly WallTime Now = new(1_000_000);

    [Theory]
    [InlineData(true, WriteStatus.Throttled, WriteStatus.Throttled, 0), InlineData(false, WriteStatus.Applied, WriteStatus.NotFound, 1)]
    public void NewVersion_IsRefused_OnlyWhileTheLockIsBeingRemoved(bool isClosing, WriteStatus put, WriteStatus deletion, int markers)
    {
        var state = BucketState.Create(BucketLimits.Default);
        var rules = default(VersionRules).With("vault/", new(IsLocked: true) { IsClosing = isClosing });
        state.Apply(new RaiseFeatureLevelCommand(Now, FeatureLevels.Hardening));
        state.Apply(new BucketPolicy(new Epoch(1), default, default, 1 << 30) { Versions = rules }.ToCommand(Now));

        Assert.Equal(put, Write(FileRecords.PutInline("vault/a", 1)));
        Assert.Equal(deletion, Write(Operation.MarkDeleted(FileRecords.Name("vault/b"))));
        Assert.Equal(markers, state.Records.CountIn(new KeyRange(NamespaceId.Versions)));
        Assert.Equal(WriteStatus.Applied, Write(FileRecords.PutInline("other/a", 1)));

        WriteStatus? Write(Operation step) => state.Apply(new TransactionCommand(Now, default, Transaction.Of(step))).Write?.Status;
    }
}
