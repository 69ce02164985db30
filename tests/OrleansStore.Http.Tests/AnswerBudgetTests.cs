using OrleansStore.Http.Budgets;

namespace OrleansStore.Http.Tests;

[Trait("Category", "Unit")]
public sealed class AnswerBudgetTests
{
    private const int Mebibyte = 1024 * 1024;

    private readonly AnswerBudget _budget = new(8 * Mebibyte, TimeProvider.System);

    [Fact]
    public async Task LargeResponses_TakeTurns_AndLeaveMemoryForSmallOnes()
    {
        AnswerLease first = new(_budget), second = new(_budget), medium = new(_budget), value = new(_budget);
        await first.ReserveAsync(100 * Mebibyte, default);
        var waiting = second.ReserveAsync(100 * Mebibyte, default).AsTask();

        await medium.ReserveAsync(2 * Mebibyte, default);
        value.Resize(2 * Mebibyte, mayRefuse: true);
        first.Release();
        Assert.Equal(1, _budget.Waiting);
        value.Release();

        await waiting;
        Assert.Equal((0, 6 * Mebibyte), (_budget.Waiting, _budget.Used));
    }

    [Fact]
    public async Task CancelledWait_HoldsNothing_AndAdmitsTheNext()
    {
        using var cancel = new CancellationTokenSource();
        await _budget.TakeAsync(4 * Mebibyte, default);
        var (cancelled, next) = (_budget.TakeAsync(3 * Mebibyte, cancel.Token), _budget.TakeAsync(2 * Mebibyte, default));
        Assert.Equal(2, _budget.Waiting);

        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        await next;
        Assert.Equal(6 * Mebibyte, _budget.Used);
    }

    [Fact]
    public void FullBudget_RefusesARead_ButNotTheResultOfAWrite()
    {
        var lease = new AnswerLease(_budget);
        _budget.Take(8 * Mebibyte, 8 * Mebibyte);

        Assert.Equal(ErrorCode.Throttled, Assert.Throws<StoreException>(() => lease.Resize(Mebibyte, mayRefuse: true)).Code);
        lease.Resize(Mebibyte, mayRefuse: false);

        Assert.True(_budget.IsOverdrawn);
    }
}
