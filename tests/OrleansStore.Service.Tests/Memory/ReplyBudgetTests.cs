using Microsoft.Extensions.Time.Testing;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Routing.Transactions;

namespace OrleansStore.Service.Tests.Memory;

[Trait("Category", "Unit")]
public sealed class ReplyBudgetTests
{
    private const int Capacity = 100_000;

    private readonly FakeTimeProvider _time = new();
    private readonly ReplyBudget _budget;

    public ReplyBudgetTests() => _budget = new ReplyBudget(static () => Capacity, _time);

    [Fact]
    public void ReplyOfAnySize_Fits_UntilTheBudgetIsUsedUp()
    {
        var large = _budget.TryReserve(5 * Capacity);
        Assert.NotNull(large);
        Assert.Null(_budget.TryReserve(1));

        large.Dispose();
        large.Dispose();
        Assert.NotNull(_budget.TryReserve(Capacity));
        Assert.Null(_budget.TryReserve(1));
    }

    [Fact]
    public void Results_OverdrawTheBudget_AtTwiceItsCapacity()
    {
        using var first = _budget.Reserve(Capacity);
        Assert.False(_budget.IsOverdrawn);

        using var second = _budget.Reserve(Capacity);
        Assert.True(_budget.IsOverdrawn);
    }

    [Fact]
    public void ReservationOfADroppedReply_Expires()
    {
        _ = _budget.Reserve(2 * Capacity);

        _time.Advance(ReplyBudget.Lifetime);

        Assert.False(_budget.IsOverdrawn);
        Assert.NotNull(_budget.TryReserve(1));
    }

    [Fact]
    public void Transaction_HoldsOneResultOfEachBucket_UntilItEnds()
    {
        var record = new StoreRecord
        {
            Key = StoreKey.FromText("a"),
            Value = new byte[Capacity],
            ValueBytes = Capacity,
            CreateRevision = new Revision(1),
            ModifyRevision = new Revision(1),
            Version = 1,
        };
        var result = new WriteResult(WriteStatus.Applied, new Revision(1)) { Steps = [new StepResult { Records = [record] }] };

        using (var held = new HeldResults(_budget))
        {
            Assert.True(held.TryHold(new BucketId(1), result));
            Assert.True(held.TryHold(new BucketId(1), result));
            Assert.False(held.TryHold(new BucketId(2), result));
            Assert.True(held.TryHold(new BucketId(2), result with { Steps = [] }));
        }

        Assert.NotNull(_budget.TryReserve(1));
    }
}
