namespace OrleansStore.Embedded.Tests.Datacenters;

[Trait("Category", "Unit")]
public sealed class LargeArraysTests
{
    [Theory]
    [InlineData(5, 160, 16)]
    [InlineData(20, 160, 20)]
    [InlineData(200, 160, 24)]
    [InlineData(200, 40, 54)]
    [InlineData(200, 230, 16)]
    public void Allowance_GrowsWithThePause_OnlyAsFarAsTheFreeMemoryAllows(int pausedMilliseconds, long liveMebibytes, long expectedMebibytes) =>
        Assert.Equal(expectedMebibytes << 20, LargeArrays.AllowanceAfter(TimeSpan.FromMilliseconds(pausedMilliseconds), liveMebibytes << 20, 256 << 20));
}
