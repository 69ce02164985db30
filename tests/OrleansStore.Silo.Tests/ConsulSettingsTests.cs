namespace OrleansStore.Silo.Tests;

[Trait("Category", "Unit")]
public sealed class ConsulSettingsTests
{
    [Fact]
    public void Consul_IsOffByDefault() => Assert.All(Reading.Settings("").Datacenters, datacenter => Assert.Null(datacenter.Consul ?? datacenter.ConsulDns));

    [Fact]
    public void ThreeDatacenters_GetAdjacentPorts() => Assert.Equal(
        [(8500, 8600), (8501, 8601), (8502, 8602)],
        Reading.Settings("--consul 127.0.0.1:8500 --consul-dns 127.0.0.1:8600").Datacenters.Select(each => (each.Consul!.Port, each.ConsulDns!.Port)));

    [Theory]
    [InlineData("--consul 8500", "--consul 8500 is not valid")]
    [InlineData("--consul 127.0.0.1:8500 --consul-dns 127.0.0.1:8502", "needs the port 8502, on which dc3 serves Consul")]
    [InlineData("--consul 0.0.0.0:8500 --access on", "beyond loopback without TLS")]
    public void Mistake_IsReported(string arguments, string expected) => Assert.Contains(expected, Reading.Complaint(arguments), StringComparison.Ordinal);
}
