namespace OrleansStore.Placement.Tests;

[Trait("Category", "Unit")]
public sealed class FilePolicyTests
{
    private static readonly Topology Plain = Topologies.Create(buckets: 8, replicationFactor: 3, 1, 1, 1).Add("media", new BucketCount(2));
    private static readonly KeyspaceRules Rules = new() { FileCopies = 2, InlineBytes = 256, SkipsCompression = true, QuotaFileBytes = 1000 };

    [Fact]
    public void Settings_AreTheLastSection()
    {
        var bytes = With(Plain, Rules).Encode();

        Assert.EndsWith("08001200000001000000020001000001E803000000000000", Convert.ToHexString(bytes[..^4]), StringComparison.Ordinal);
        Assert.Equal(Rules, Topology.Decode(bytes).FindKeyspace("media")!.Rules);
    }

    [Fact]
    public void SettingsThatWereReset_LeaveNoSection() => Assert.Equal(Plain.Encode().Length, With(With(Plain, Rules), KeyspaceRules.None).Encode().Length);

    private static Topology With(Topology topology, KeyspaceRules rules) => topology.ChangeKeyspace("media", DatacenterId.None, KeyspaceLayout.Ring, rules);
}
