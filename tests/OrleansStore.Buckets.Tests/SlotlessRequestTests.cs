using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Splits;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Tests;

/// <summary>A store of release 0.8 has remembered its requests without their slots. Its retries arrive with slots after the upgrade.</summary>
public sealed class SlotlessRequestTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void RequestFromBeforeTheUpgrade_StaysInBothHalves_AndIsAppliedOnce(bool usesKey)
    {
        var state = BucketState.Create(BucketLimits.Default);
        var increment = Transaction.Of(Operation.Increment(Make.Key("counter")));
        var identity = usesKey ? Make.WithKey("id") : Make.InSession(1, 1);
        state.Apply(new RaiseFeatureLevelCommand(Make.At(0), FeatureLevels.GrowingKeyspaces));
        var first = state.Write(0, increment, identity);
        state.Apply(new RaiseFeatureLevelCommand(Make.At(1), FeatureLevels.Supported));

        var (parent, child) = new StateSplit(state, default(HashRange)).Run(default, kept: null, moved: null);

        Assert.Equal(WriteStatus.Applied, first.Status);
        Assert.All([parent, child], half =>
        {
            var again = half.Write(2, increment, identity with { IsPerSlot = true });
            Assert.Equal((WriteStatus.Applied, first.Revision, 1), (again.Status, again.Revision, again.Steps[0].Number));
        });
        Assert.Equal(["1"], new[] { parent, child }.Select(static half => half.ValueOf("counter")).OfType<string>());
    }
}
