using OrleansStore.Datacenters;

namespace OrleansStore.Embedded.Tests.Datacenters;

[Trait("Category", "Unit")]
public sealed class HeapCompactionTests
{
    private readonly HeapCompaction _compaction = new();

    [Fact]
    public void Heap_IsCompacted_WhenGapsTakeItToItsLimit_ButNotAgainAtOnce()
    {
        Assert.True(TryStart(second: 0, limit: 256, live: 115, gaps: 110));
        Assert.False(TryStart(second: 9, limit: 256, live: 115, gaps: 110));
        Assert.True(TryStart(second: 10, limit: 256, live: 115, gaps: 110));
    }

    [Fact]
    public void Gaps_AreLeft_WhileTheHeapIsFarFromItsLimit() => Assert.False(TryStart(second: 0, limit: 256, live: 50, gaps: 110));

    [Fact]
    public void FullHeap_IsNotCompacted_IfThatFreesLittle() => Assert.False(TryStart(second: 0, limit: 256, live: 200, gaps: 40));

    [Fact]
    public void LargeHeap_IsLeftToTheRuntime() => Assert.False(TryStart(second: 0, limit: 2560, live: 1150, gaps: 1100));

    // The sizes are in MiB.
    private bool TryStart(int second, long limit, long live, long gaps) =>
        _compaction.TryStart(new MonotonicTime(second * TimeSpan.TicksPerSecond), new MemoryUsage(live << 20, limit << 20), (live + gaps) << 20, gaps << 20);
}
