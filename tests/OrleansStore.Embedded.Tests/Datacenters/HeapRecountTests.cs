using OrleansStore.Datacenters;
using OrleansStore.Service.Memory;

namespace OrleansStore.Embedded.Tests.Datacenters;

[Trait("Category", "Unit")]
public sealed class HeapRecountTests
{
    private readonly HeapRecount _recount = new();

    [Theory]
    [InlineData(MemoryState.Ample, 193, 256, true)]
    [InlineData(MemoryState.Scarce, 170, 256, false)]
    [InlineData(MemoryState.Full, 193, 256, false)]
    [InlineData(MemoryState.Ample, 1930, 2560, false)]
    public void SmallHeap_IsRecounted_BeforeItCountsAsFull(MemoryState state, long heap, long limit, bool isDue) =>
        Assert.Equal(isDue, HeapRecount.IsNeeded(state, new(heap << 20, limit << 20)));

    [Theory]
    [InlineData(249, 195, 256, true)]
    [InlineData(249, 230, 256, false)]
    [InlineData(200, 100, 256, false)]
    [InlineData(249, 195, 8192, false)]
    [InlineData(2490, 1950, 2560, false)]
    public void UnusedMemory_IsDecommitted_IfItTakesASmallHeapToItsHardLimit(long committed, long heap, long limit, bool isNeeded) =>
        Assert.Equal(isNeeded, HeapRecount.NeedsDecommit(new(committed << 20, limit << 20), heap << 20));

    [Fact]
    public void NextRecount_WaitsFourTimesThePause()
    {
        _recount.OnCollected(new(0), new(100));

        Assert.True(_recount.IsResting(new(499)));
        Assert.False(_recount.IsResting(new(500)));
    }
}
