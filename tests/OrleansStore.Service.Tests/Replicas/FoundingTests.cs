using OrleansStore.Placement;
using OrleansStore.Service.Tests.Routing;

namespace OrleansStore.Service.Tests.Replicas;

/// <summary>With which members a bucket begins that nobody has used before.</summary>
[Trait("Category", "Unit")]
public sealed class FoundingTests
{
    private readonly VirtualTime _time = new();

    // A founder that wakes late would else lead a second group, together with others that wake late.
    [Fact]
    public void Bucket_BeginsWithItsFounders_WhenTheRingHasChangedBeforeItWasUsed() => _time.Run(async () =>
    {
        var lone = await LoneSilo.StartAsync(_time);
        var founders = LoneSilo.Placement.DatacentersOf(LoneSilo.Bucket).ToArray().Order();
        var topology = LoneSilo.Placement.Topology;
        foreach (var number in (ushort[])[4, 5, 6])
        {
            topology = topology.Replace(topology.ToDraft() with
                { Datacenters = topology.Datacenters.Add(new Datacenter(new DatacenterId(number), $"dc{number}")) });
        }

        topology = topology.Replace(topology.ToDraft() with
            { Datacenters = [.. topology.Datacenters.Select(datacenter => datacenter with { IsDraining = datacenter.Id.Value <= 3 })] });
        lone.Silo.ChangeTopology(PlacementMap.Create(topology));

        lone.Silo.Wake(LoneSilo.Bucket);
        await lone.UntilAsync(() => lone.Silo.StatusOf(LoneSilo.Bucket) is not null);

        Assert.DoesNotContain(LoneSilo.Here, lone.Silo.Placement.DatacentersOf(LoneSilo.Bucket).ToArray());
        Assert.Equal(founders, lone.Silo.StatusOf(LoneSilo.Bucket)!.Value.Config.Voters.Select(voter => new DatacenterId(voter.Datacenter)));
    });
}
