namespace OrleansStore.Placement.Tests;

[Trait("Category", "Unit")]
public sealed class AccessModeTests
{
    private static readonly Topology Plain = Topologies.Create(buckets: 8, replicationFactor: 3, 1, 1, 1);

    [Fact]
    public void ModeThatWasTurnedOffAgain_LeavesNoTraceInTheEncoding() =>
        Assert.Equal(Plain.Renew().Renew().Encode(), Plain.WithAccessMode(AccessMode.On).WithAccessMode(AccessMode.Off).Encode());

    [Theory]
    [InlineData(AccessMode.Audit, "010007000100000002")]
    [InlineData(AccessMode.On, "010007000100000003")]
    public void Mode_IsTheLastSection(AccessMode mode, string sections)
    {
        var bytes = Plain.WithAccessMode(mode).Encode();

        Assert.EndsWith(sections, Convert.ToHexString(bytes[..^4]), StringComparison.Ordinal);
        Assert.Equal(mode, Topology.Decode(bytes).AccessMode);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    public void UnknownMode_IsRefused(int mode) => Assert.Throws<CorruptionException>(() => Topology.Decode(Plain.WithAccessMode((AccessMode)mode).Encode()));

    [Fact]
    public void EveryOtherChange_KeepsTheMode()
    {
        var random = new SplitMix64(1);
        var topology = Plain.WithAccessMode(AccessMode.On).Add("a", new BucketCount(2)).CloseKeyspace("a").RemoveKeyspace("a");
        for (var i = 0; i < 20; i++)
        {
            topology = Topology.Decode(Topologies.RandomChange(topology, random, maxWeight: 3).Encode());
        }

        Assert.Equal(AccessMode.On, topology.ForgetPastGoals().AccessMode);
    }
}
