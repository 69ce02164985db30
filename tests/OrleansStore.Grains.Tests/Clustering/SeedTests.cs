using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Datacenters;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Hosting;

namespace OrleansStore.Grains.Tests.Clustering;

/// <summary>Dedicated silos with the default membership table, over mutual TLS.</summary>
[Trait("Category", "Slow")]
public sealed class SeedTests : IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly int _port = FreePorts.Take(20);
    private readonly Dictionary<string, PeerSecurityOptions> _security = [];

    public SeedTests()
    {
        using var authority = new Certificates(_folder.Path, "authority");
        foreach (var datacenter in (string[])["dc1", "dc2"])
        {
            var (certificate, key) = authority.FilesFor(datacenter);
            _security[datacenter] = new() { CertificatePath = certificate, KeyPath = key, AuthorityPath = authority.Authority };
        }
    }

    [Fact]
    public async Task Silos_FormOneCluster_RefuseImpostors_AndRestartWithoutTheirSeed()
    {
        await using (var founder = await StartAsync(0, "a"))
        {
            await using var sibling = await StartAsync(1, "b");
            await ClusteredAsync(founder, sibling);
            Directory.CreateDirectory(_folder.Child("copy/dc1"));
            File.Copy(_folder.Child("b/dc1/formation.bin"), _folder.Child("copy/dc1/formation.bin"));

            await RefusedAsync("copy", StartAsync(2, "copy"));
            await RefusedAsync("dc1-2", StartAsync(3, "empty", name: "dc1-2"));
            await RefusedAsync("another datacenter", StartAsync(4, "empty", datacenter: "dc2"));
        }

        await using var second = await StartAsync(1, "b");
        await using var first = await StartAsync(0, "a");
        await ClusteredAsync(first, second);
        Assert.Equal(("dc1", "dc1-2"), (first.SiloName, second.SiloName));
    }

    [Fact]
    public async Task Silos_FindEachOther_WhenAllHaveNewAddresses_AndRecordThem()
    {
        await using (var founder = await StartAsync(0, "a"))
        {
            await using var sibling = await StartAsync(1, "b");
            await ClusteredAsync(founder, sibling);
        }

        // The sibling starts before its seed, and has the former address of that seed.
        await using var second = await StartAsync(0, "b", seed: 2);
        await using var first = await StartAsync(2, "a", seed: 2);

        await ClusteredAsync(first, second);
        await Until.TrueAsync("the topology has the new addresses", () =>
            StoreOf(first).Uplink.Topology.Silos.Select(silo => silo.Address).SequenceEqual([$"localhost:{_port + 2}", $"localhost:{_port}"]));
    }

    [Fact]
    public async Task EmptiedFounder_NeverGoesOnAsASecondStore()
    {
        await using var founder = await StartAsync(0, "a");
        await using var sibling = await StartAsync(1, "b");
        await ClusteredAsync(founder, sibling);
        await founder.StopAsync();

        await RefusedAsync("last copy", StartAsync(0, "empty", listens: true));
        await RefusedAsync("last copy", StartAsync(0, "empty", isFirstPod: true));

        // This start misses the calls of the sibling, as if that had been down.
        await using var unaware = await StartAsync(0, "empty");
        await Until.TrueAsync("the second store refuses requests", () => unaware.Store.NotReadyReason?.Contains("--seed", StringComparison.Ordinal) == true);
    }

    [Fact]
    public async Task EmptiedFounder_WaitsForItsSibling_OnceItsPermitIsUsed()
    {
        var permit = _folder.Child("new-store");
        await File.WriteAllTextAsync(permit, "");
        await using (var founder = await StartAsync(0, "a", permit: permit))
        {
            await using var sibling = await StartAsync(1, "b");
            await ClusteredAsync(founder, sibling);
            Assert.False(File.Exists(permit));
        }

        var emptied = StartAsync(0, "empty", permit: permit);
        await using var returned = await StartAsync(1, "b");

        // It has asked to join the first store, which needs the lost folder.
        await RefusedAsync("last copy", emptied);
    }

    [Fact]
    public async Task FirstSeed_FoundsItsDatacenter_IfTheOtherSeedsDoNotExist()
    {
        await using var first = await StartAsync(0, "a", isFirstPod: true);

        Assert.Equal("dc1", first.SiloName);
    }

    public void Dispose() => _folder.Dispose();

    private static StoreDatacenter StoreOf(OrleansDatacenter silo) => silo.Services.GetRequiredService<StoreEngine>().Datacenter;

    private static async Task RefusedAsync(string reason, Task start) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<StoreException>(() => start)).Message, StringComparison.Ordinal);

    private static Task<TimeSpan> ClusteredAsync(params OrleansDatacenter[] silos) => Until.TrueAsync("the silos serve as one cluster", () => silos.All(silo =>
        silo.Store.NotReadyReason is null && silo.Services.GetRequiredService<ISiloStatusOracle>().GetActiveSilos().Length == silos.Length));

    private Task<OrleansDatacenter> StartAsync(
        int machine, string folder, string? name = null, string datacenter = "dc1", int seed = 0, bool listens = false, bool isFirstPod = false,
        string? permit = null) => OrleansDatacenter.StartAsync(
        new OrleansDatacenterOptions
        {
            GatewayPort = _port + machine,
            SiloPort = _port + 10 + machine,
            SiloTimeout = TimeSpan.FromMinutes(1),
            Store = new OrleansStoreOptions
            {
                Datacenter = datacenter,
                DataDirectory = _folder.Child(folder),
                BucketCount = 4,
                Silo = name,
                NewStoreFile = permit,
                SiblingWait = TimeSpan.FromMinutes(listens ? 1 : 0),
                Seeds = [.. Enumerable.Range(_port + seed, isFirstPod ? 3 : 1).Select(port => new PeerEndpoint("localhost", port))],
                Remotes = Enumerable.Repeat("dc2", isFirstPod ? 1 : 0)
                    .ToDictionary(remote => remote, IReadOnlyList<PeerEndpoint> (_) => [new("localhost", _port + 9)]),
                PublicGateway = new PeerEndpoint("localhost", _port + machine),
                Security = _security[datacenter],
                Links = new() { SilenceTimeout = TimeSpan.FromSeconds(15), BulkStallTimeout = TimeSpan.FromSeconds(15) },
            },
        },
        NullLoggerFactory.Instance);
}
