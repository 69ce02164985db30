namespace OrleansStore.Placement.Tests;

[Trait("Category", "Unit")]
public sealed class ReadPolicyTests
{
    private static readonly Topology Plain = Topologies.Create(buckets: 8, replicationFactor: 3, 1, 1, 1).Add("config", new BucketCount(2));

    [Theory]
    [InlineData(false, false, "00")]
    [InlineData(true, false, "01")]
    [InlineData(false, true, "02")]
    [InlineData(true, true, "03")]
    public void LocalReads_ShareAByteWithTheAcknowledgement(bool awaitsAllVoters, bool readsLocally, string flags)
    {
        var rules = new KeyspaceRules { AwaitsAllVoters = awaitsAllVoters, ReadsLocally = readsLocally, DefaultTimeToLive = TimeSpan.FromMilliseconds(0xABCD) };

        var bytes = Plain.ChangeKeyspace("config", DatacenterId.None, KeyspaceLayout.Ring, rules).Encode();

        Assert.Contains($"{flags}CDAB000000000000", Convert.ToHexString(bytes), StringComparison.Ordinal);
        Assert.Equal(rules, Topology.Decode(bytes).FindKeyspace("config")!.Rules);
    }
}
