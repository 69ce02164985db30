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
        Assert.Equal(isDue, _recount.IsDue(new(0), state, new(heap << 20, limit << 20)));

    [Fact]
    public void NextRecount_WaitsFourTimesThePause()
    {
        _recount.OnCollected(new(0), new(100));

        Assert.False(_recount.IsDue(new(499), MemoryState.Ample, new(80, 100)));
        Assert.True(_recount.IsDue(new(500), MemoryState.Ample, new(80, 100)));
    }
}
