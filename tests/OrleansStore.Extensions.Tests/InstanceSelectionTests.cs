using OrleansStore.Client;
using OrleansStore.Extensions.Discovery;

namespace OrleansStore.Extensions.Tests;

[Trait("Category", "Unit")]
public sealed class InstanceSelectionTests
{
    // As the store lists them: the nearest datacenter first.
    private static readonly ServiceInstanceInfo[] Instances = [Instance(1, "dc1", weight: 0), Instance(2, "dc2"), Instance(3, "dc2"), Instance(4, "dc3")];

    [Theory]
    [InlineData(null, false, "a:2 a:3")]
    [InlineData("dc3", false, "a:4")]
    [InlineData("dc1", false, "a:2 a:3")]
    [InlineData(null, true, "a:2 a:3 a:4")]
    public void Endpoints_AreThoseOfTheNearestDatacenterWithAHealthyInstance(string? preferred, bool usesAll, string expected) =>
        Assert.Equal(expected, string.Join(' ', Select(Instances, new() { Datacenter = preferred, UseAllDatacenters = usesAll })));

    [Fact]
    public void Weights_AreScaledDown_AndLeaveNoInstanceOut() => Assert.Equal(
        [KeyValuePair.Create("a:1", 20), KeyValuePair.Create("a:2", 1)],
        Select([Instance(1, "dc1", weight: 65_535), Instance(2, "dc1")], new()).CountBy(static endpoint => endpoint));

    private static IEnumerable<string> Select(ServiceInstanceInfo[] instances, StoreServiceDiscoveryOptions options) =>
        InstanceSelection.Select(instances, ["http"], tag: null, options).Select(static each => $"a:{((System.Net.DnsEndPoint)each.EndPoint).Port}");

    private static ServiceInstanceInfo Instance(int port, string datacenter, int weight = 1) => new()
    {
        Id = $"{port}",
        Address = "a",
        Port = port,
        Datacenter = datacenter,
        Status = weight == 0 ? ServiceHealth.Critical : ServiceHealth.Passing,
        Weight = weight,
        Tags = [],
        Metadata = new Dictionary<string, string>(),
        Checks = [],
    };
}
