using OrleansStore.Service.Replicas.Effects;
using OrleansStore.Storage;

namespace OrleansStore.Service.Tests.Replicas;

[Trait("Category", "Unit")]
public sealed class RetentionBudgetTests
{
    [Fact]
    public void Buckets_ShareTheLimitAndTheWindow()
    {
        var budget = new RetentionBudget(static () => default);
        budget.Update(0, 1000);
        Assert.Equal((RetentionBudget.MaxBytes - 1000, 2L << 20), (budget.Update(0, 50), budget.WindowBytes));

        budget.Update(1000, 0);
        Assert.Equal((RetentionBudget.MaxBytes, 4L << 20), (budget.Update(50, 60), budget.WindowBytes));
    }

    [Fact]
    public void Limit_IsAQuarterOfTheSpaceAboveTheReserve() =>
        Assert.Equal(1000, new RetentionBudget(static () => new SpaceReport(DiskSpaceState.Ample, 4900, 1000, 10_000)).Update(0, 100));
}
