using System.Net;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Configuration;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Hosting;
using OrleansStore.Grains.Links;

namespace OrleansStore.Grains.Tests.Links;

/// <summary>Whom the clients of other clusters believe.</summary>
[Trait("Category", "Integration")]
public sealed class ClusterTlsTests : IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly Certificates _authority;
    private readonly Certificates _intermediate;
    private bool _trustsRoot;

    public ClusterTlsTests()
    {
        _authority = new Certificates(_folder.Path, "authority");
        _intermediate = new Certificates(_folder.Path, "intermediate", _authority);
    }

    // Answers go to whoever shows the certificate of a datacenter: with that of dc2 nobody may take the place of dc3.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Client_ConnectsOnlyToWhoeverTheCertificateNames_AlsoWhereAnotherAuthorityIsBetween(bool trustsRoot)
    {
        _trustsRoot = trustsRoot;
        var options = new OrleansDatacenterOptions
        {
            SiloPort = FreePorts.Take(),
            GatewayPort = FreePorts.Take(),
            Store = new OrleansStoreOptions { Datacenter = "dc2", DataDirectory = _folder.Path, Security = Security("dc2") },
        };
        await using var datacenter = await OrleansDatacenter.StartAsync(options, NullLoggerFactory.Instance);

        await ConnectAsync(options, expected: "dc2");
        await Assert.ThrowsAnyAsync<OrleansException>(() => ConnectAsync(options, expected: "dc3"));
    }

    public void Dispose()
    {
        _intermediate.Dispose();
        _authority.Dispose();
        _folder.Dispose();
    }

    private async Task ConnectAsync(OrleansDatacenterOptions to, string expected)
    {
        using var credentials = Security("dc1").Load("dc1")!;
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.UseOrleansClient(client => client
            .UseStaticClustering(new IPEndPoint(IPAddress.Loopback, to.GatewayPort))
            .Configure<ClusterOptions>(cluster => (cluster.ClusterId, cluster.ServiceId) = (to.Store.Datacenter, to.Store.ServiceId))
            .UseConnectionRetryFilter(static (_, _) => Task.FromResult(false))
            .UseTls(credentials, expected));
        using var client = builder.Build();
        await client.StartAsync();
        await client.StopAsync();
    }

    private PeerSecurityOptions Security(string datacenter)
    {
        var (certificate, key) = _intermediate.FilesFor(datacenter);
        return new PeerSecurityOptions { CertificatePath = certificate, KeyPath = key, AuthorityPath = (_trustsRoot ? _authority : _intermediate).Authority };
    }
}
