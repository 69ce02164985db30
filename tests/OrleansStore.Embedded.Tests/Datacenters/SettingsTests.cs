using System.Net;
using OrleansStore.Datacenters;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Embedded.Links;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Routing;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>What settings mean before there is a store, and where they leave something open.</summary>
[Trait("Category", "Unit")]
public sealed class SettingsTests
{
    [Fact]
    public void Settings_ThatWereOnlyTried_AreForgotten_WhileThereIsNoStore()
    {
        using var world = new VirtualWorld();
        var disk = new MemoryDisk(1);
        disk.Put("/data/.keep", []);

        Assert.Equal(128, Start(buckets: 128));
        Assert.Equal(1, Start(buckets: null));

        int Start(int? buckets)
        {
            var process = world.CreateProcess("dc1");
            var network = new MemoryPeerNetwork(world, TimeSpan.FromMilliseconds(1));
            var options = new DatacenterOptions { Datacenter = "dc1", Datacenters = ["dc1", "dc2"], DataDirectory = "/data", BucketCount = buckets };
            var environment = new DatacenterEnvironment(
                process.Time, new RecordingLogger()) { Random = new SplitMix64(1), Files = disk, Scheduler = process.Scheduler };
            StoreDatacenter? datacenter = null;
            process.Start(async () => datacenter = await StoreDatacenter.StartAsync(
                options, _ => Task.FromResult(network.Listen(Identities.Dc(1), process)), new OpenGate(), environment));
            world.RunUntil(() => datacenter is not null, TimeSpan.FromSeconds(5));

            // It is killed. Meters are known to the whole test process.
            process.Kill();
            disk.Crash(CrashLoss.Nothing);
            datacenter!.Buckets.Metrics.Dispose();
            ((StoreRouter)datacenter.Store).Dispose();
            ((OwnUplink)datacenter.Uplink).PeerLinks.Metrics.Dispose();
            return datacenter.BucketCount;
        }
    }

    // Debian gives a machine's own name the address 127.0.1.1.
    [Theory]
    [InlineData("10.0.0.1", "127.0.1.1", "10.0.0.1")]
    [InlineData("0.0.0.0", "127.0.1.1", "::1")]
    public void Name_IsNotListenedAtOnLoopback(string expected, params string[] known) =>
        Assert.Equal(IPAddress.Parse(expected), SocketPeerTransport.ChooseAddress([.. known.Select(IPAddress.Parse)]));
}
