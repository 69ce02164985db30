using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;
using Xunit.Abstractions;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>What grows with the number of datacenters, and what with that of buckets. <c>GROWTH=9x65536,3x64</c> measures other sizes.</summary>
[Trait("Category", "Slow")]
public sealed class GrowthTests(ITestOutputHelper output)
{
    private const int Writes = 200;
    private const int RestSeconds = 10;

    public static TheoryData<string> Sizes => [.. (Environment.GetEnvironmentVariable("GROWTH") ?? "3x64,9x64").Split(',')];

    [Theory, MemberData(nameof(Sizes))]
    public void Traffic_AtRestAndOfAWrite_DoesNotGrowWithTheBuckets(string size)
    {
        var numbers = size.Split('x').Select(int.Parse).ToArray();
        var (datacenters, buckets) = (numbers[0], numbers[1]);
        using var store = new VirtualCluster(new()
        {
            Datacenters = datacenters,
            Latency = TimeSpan.FromMilliseconds(5),
            BucketCount = buckets,
            Spares = 1,
            Buckets = new() { MaxAwakeBuckets = 0 },
        });
        store.World.RunFor(TimeSpan.FromSeconds(5));
        var rest = Measure(store, () => store.World.RunFor(TimeSpan.FromSeconds(RestSeconds))).Bytes / RestSeconds;
        Write(store, 1, "default", "a", "");
        var (time, bytes) = Measure(store, () =>
        {
            for (var i = 0; i < Writes; i++)
            {
                Write(store, 1 + (i % datacenters), "default", "a", new string('x', 256));
            }
        });
        var perWrite = (bytes - (rest * time.TotalSeconds)) / Writes;
        var copies = store.Run(1, (datacenter, _) =>
            datacenter.ChangeDatacenterAsync(new DatacenterChange(DatacenterChangeKind.Add, "next") { IsDryRun = true }, CancellationToken.None)).Copies;
        output.WriteLine(
            $"| {datacenters} | {buckets} | {rest} B/s at rest | {perWrite:F0} B and {time.TotalMilliseconds / Writes:F0} ms a write | {copies} copies for " +
            $"one more datacenter |");
        Assert.InRange(rest, 1, 1_000 * datacenters * (datacenters - 1));
        Assert.InRange(perWrite, 512, 2_000);

        // Moving more buckets takes too long to simulate.
        if (buckets <= 4096)
        {
            var moved = Measure(store, () =>
            {
                store.Join(datacenters + 1, Change(store, DatacenterChangeKind.Add, $"dc{datacenters + 1}").Join!);
                store.World.RunUntil(() => store.Find(datacenters + 1) is { Store.NotReadyReason: null }, TimeSpan.FromMinutes(10));
                AwaitMoves(store, 1);
            });
            output.WriteLine($"| {datacenters} | {buckets} | it has joined after {moved.Time.TotalSeconds:F0} s and {moved.Bytes / 1e6:F1} MB |");
        }
    }

    private static (TimeSpan Time, long Bytes) Measure(VirtualCluster store, Action act)
    {
        var before = store.Network.DeliveredBytes;
        return (TimeOf(store, act), store.Network.DeliveredBytes - before);
    }
}
