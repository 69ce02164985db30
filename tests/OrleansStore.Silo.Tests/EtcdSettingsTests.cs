namespace OrleansStore.Silo.Tests;

[Trait("Category", "Unit")]
public sealed class EtcdSettingsTests
{
    [Fact]
    public void Etcd_IsOffByDefault() => Assert.All(Reading.Settings("").Datacenters, datacenter => Assert.Null(datacenter.Etcd));

    [Theory]
    [InlineData("", "etcd")]
    [InlineData(" --etcd-keyspace cluster-a", "cluster-a")]
    public void ThreeDatacenters_GetAdjacentPorts_AndOneKeyspace(string more, string keyspace) => Assert.Equal(
        [(2379, keyspace), (2380, keyspace), (2381, keyspace)],
        Reading.Settings("--etcd 127.0.0.1:2379" + more).Datacenters.Select(datacenter => (datacenter.Etcd!.Address.Port, datacenter.Etcd.Keyspace)));

    [Theory]
    [InlineData("--etcd 2379", "--etcd 2379 is not valid")]
    [InlineData("--etcd 127.0.0.1:65534", "the first of 3 ports")]
    [InlineData("--etcd 127.0.0.1:9002 --s3 127.0.0.1:9000", "needs the port 9002, on which dc1 serves etcd")]
    [InlineData("--etcd-keyspace a", "--etcd-keyspace a needs --etcd ADDRESS:PORT")]
    [InlineData("--etcd 127.0.0.1:2379 --etcd-keyspace a/b", "--etcd-keyspace a/b is not valid")]
    [InlineData("--etcd 127.0.0.1:2379 --etcd-keyspace default", "--etcd-keyspace default is not valid")]
    [InlineData("--etcd 0.0.0.0:2379 --access on", "tokens could be read on the network")]
    [InlineData("--etcd [::]:2379 --access on --engine embedded", "tokens could be read on the network")]
    public void Mistake_IsReported(string arguments, string expected) => Assert.Contains(expected, Reading.Complaint(arguments), StringComparison.Ordinal);
}
