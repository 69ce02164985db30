using OrleansStore.Http.Listening;
using OrleansStore.Storage.Files;

namespace OrleansStore.Silo.Tests;

[Trait("Category", "Unit")]
public sealed class CallerLimitsTests
{
    [Theory]
    [InlineData(256)]
    [InlineData(300)]
    [InlineData(1024)]
    [InlineData(1_048_576)]
    [InlineData(int.MaxValue)]
    public void Descriptors_AreLeftForTheStore(int descriptors)
    {
        var shares = new DescriptorShares(descriptors);
        Assert.InRange((long)descriptors - shares.HttpConnections - shares.GatewayConnections, descriptors / 4, descriptors);
        Assert.InRange(descriptors - shares.HighestServed, Math.Max(descriptors / 8, 48), descriptors / 4);
    }

    [Fact]
    public void Limit_IsKnown_WhereTheSystemTellsIt() => Assert.InRange(DescriptorLimit.Raise(), 64, int.MaxValue);
}
