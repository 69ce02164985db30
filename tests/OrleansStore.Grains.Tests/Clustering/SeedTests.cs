using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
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

    public void Dispose() => _folder.Dispose();

    private static async Task RefusedAsync(string reason, Task start) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<StoreException>(() => start)).Message, StringComparison.Ordinal);

    private static Task<TimeSpan> ClusteredAsync(params OrleansDatacenter[] silos) => Until.TrueAsync("the silos serve as one cluster", () => silos.All(silo =>
        silo.Store.NotReadyReason is null && silo.Services.GetRequiredService<ISiloStatusOracle>().GetActiveSilos().Length == silos.Length));

    private Task<OrleansDatacenter> StartAsync(int machine, string folder, string? name = null, string datacenter = "dc1") => OrleansDatacenter.StartAsync(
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
                Seeds = [new PeerEndpoint("localhost", _port)],
                PublicGateway = new PeerEndpoint("localhost", _port + machine),
                Security = _security[datacenter],
                Links = new() { SilenceTimeout = TimeSpan.FromSeconds(15), BulkStallTimeout = TimeSpan.FromSeconds(15) },
            },
        },
        NullLoggerFactory.Instance);
}
