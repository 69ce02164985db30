using System.IO.Pipelines;
using OrleansStore.Http.Budgets;

namespace OrleansStore.Http.Tests;

/// <summary>Who makes room for whom where the memory for request bodies is used up.</summary>
[Trait("Category", "Unit")]
public sealed class BodyBudgetTests
{
    private readonly DrainingFakeTime _time = new();

    [Fact]
    public void SlowBodies_AreLeftAlone_WhereTheyDoNotMakeEnoughRoom()
    {
        var budget = new BodyBudget(100, _time);
        Assert.True(new BodyLease(budget).TryTake(70));
        var (slow, slower) = (Arriving(budget, 15, read: 1000), Arriving(budget, 15, read: 10));
        _time.Advance(2 * BodyBudget.Grace);

        Assert.False(new BodyLease(budget).TryTake(31));
        Assert.Equal((false, false, 0L), (slow.IsEvicted, slower.IsEvicted, budget.Evicted));

        // Only as many go as are needed, the slowest first.
        Assert.True(new BodyLease(budget).TryTake(10));
        Assert.Equal((false, true, 1L), (slow.IsEvicted, slower.IsEvicted, budget.Evicted));
        Assert.Equal(95, budget.Used);
    }

    // The connection of a request can end while a timer, or another request, cancels its reading.
    [Fact]
    public void Body_IsGivenUp_ThoughItsConnectionIsGone()
    {
        foreach (var end in (Exception[])[new ObjectDisposedException("stream"), new IOException("reset"), new TaskCanceledException()])
        {
            var budget = new BodyBudget(100, _time);
            var gone = Arriving(budget, 100, read: 10, new EndedReader(end));
            _time.Advance(2 * BodyBudget.Grace);
            Assert.True(new BodyLease(budget).TryTake(100));
            Assert.True(gone.IsEvicted);
        }
    }

    private BodyLease Arriving(BodyBudget budget, long bytes, long read, PipeReader? reader = null)
    {
        var lease = new BodyLease(budget) { BytesRead = read };
        Assert.True(lease.TryTake(bytes));
        lease.Await(reader ?? new Pipe().Reader, _time.GetTimestamp());
        return lease;
    }

    /// <summary>What is left of a reader whose connection has ended.</summary>
    private sealed class EndedReader(Exception reason) : PipeReader
    {
        public override void CancelPendingRead() => throw reason;

        public override void AdvanceTo(SequencePosition consumed) => throw reason;

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => throw reason;

        public override void Complete(Exception? exception = null)
        {
        }

        public override ValueTask<System.IO.Pipelines.ReadResult> ReadAsync(CancellationToken cancellationToken = default) => throw reason;

        public override bool TryRead(out System.IO.Pipelines.ReadResult result) => throw reason;
    }
}
