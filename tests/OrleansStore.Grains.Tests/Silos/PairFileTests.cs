using System.Security.Claims;
using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Links;
using OrleansStore.Files;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Silos;
using OrleansStore.Grains.Tests.Harness;
using OrleansStore.Service;
using OrleansStore.Service.Requests;
using OrleansStore.Storage.Testing.Postgres;
using RequestContext = OrleansStore.Service.RequestContext;

namespace OrleansStore.Grains.Tests.Silos;

/// <summary>Files in datacenters of two silos over mutual TLS. In the first two datacenters, only one of the silos has a disk.</summary>
[Trait("Category", "Slow")]
public sealed class PairFileTests : IDisposable
{
    private static readonly RequestContext Context = new(TimeSpan.FromSeconds(20), new ClaimsPrincipal());

    private readonly TestFolder _folder = new();
    private readonly Certificates _authority;
    private readonly Dictionary<string, PeerSecurityOptions> _security = [];

    public PairFileTests() => _authority = new Certificates(_folder.Path, "authority");

    [PostgresFact]
    public async Task Blocks_PassThroughSilosWithoutDisks_WhicheverHoldsTheLinks()
    {
        await using var pairs = await SiloPairs.StartAsync(security: Security, blocks: (datacenter, silo) => new BlockOptions
        {
            Directories = datacenter == 2 || silo == datacenter ? [Path.Combine(_folder.Path, $"disk-{datacenter}-{silo}")] : [],
            DatabaseBytes = 0,
            Requests = new FileRequestOptions { BlockBytes = 1 << 20 },
        });
        await WriteAndReadAsync(pairs, "before", [.. SiloPairs.All()], folders: 4);

        // The links of the third datacenter pass to its other silo. The blocks on the stopped disk are then read from other datacenters.
        var victim = pairs.HolderOf(2);
        await pairs.StopSiloAsync(2, victim);
        await WriteAndReadAsync(pairs, "after", [.. SiloPairs.All().Where(each => each != (2, victim))], folders: 3);
        Assert.Equal(BytesOf(0), await ReadAsync(pairs.Engine(2, 1 - victim).Store, "before-0"));
    }

    public void Dispose()
    {
        _authority.Dispose();
        _folder.Dispose();
    }

    private static byte[] BytesOf(int seed)
    {
        var bytes = new byte[(2 << 20) + 12345];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }

    private static async Task WriteAndReadAsync(SiloPairs pairs, string prefix, (int Datacenter, int Silo)[] silos, int folders)
    {
        var engines = silos.Select(each => pairs.Engine(each.Datacenter, each.Silo)).ToArray();
        foreach (var engine in engines)
        {
            var disks = engine.Files!.Runtime.Disks;
            disks.SiloAnswer = static () => [1];
            await Until.TrueAsync(
                "all disks report", () => disks.Reports.Count(static disk => disk is { IsReachable: true, IsShared: false }) == folders, seconds: 60);
        }

        for (var i = 0; i < engines.Length; i++)
        {
            var put = new PutFileRequest($"{prefix}-{i}", new FileBody(new MemoryStream(BytesOf(i))), FileDescription.None, FileTerms.None);
            Assert.InRange((await engines[i].Store.ExecuteAsync(put, Context, CancellationToken.None)).Durability, 2, 3);
            Assert.Equal(BytesOf(i), await ReadAsync(engines[(i + 3) % engines.Length].Store, $"{prefix}-{i}"));

            // A survey leaves out the silos that stay silent for two seconds, as those on a busy machine can.
            await Until.TrueAsync(
                "all silos answer both surveys",
                async () => (await engines[i].Files!.Runtime.Disks.AskSilosAsync(CancellationToken.None)).Length == engines.Length
                    && (await engines[i].Store.ExecuteAsync(new ListSilosRequest(), Context, CancellationToken.None)).Length == engines.Length,
                seconds: 60);
        }
    }

    private static async Task<byte[]> ReadAsync(IStoreService store, string path)
    {
        using var file = await store.ExecuteAsync(new OpenFileRequest(path), Context, CancellationToken.None);
        using var bytes = new MemoryStream();
        await foreach (var piece in file!.ReadAsync(0, file.Info.Size, CancellationToken.None))
        {
            bytes.Write(piece.Span);
        }

        return bytes.ToArray();
    }

    private PeerSecurityOptions Security(string datacenter)
    {
        // All silos of a datacenter have one certificate: nobody reads it while it is written.
        if (!_security.TryGetValue(datacenter, out var security))
        {
            var (certificate, key) = _authority.FilesFor(datacenter);
            _security.Add(
                datacenter, security = new PeerSecurityOptions { CertificatePath = certificate, KeyPath = key, AuthorityPath = _authority.Authority });
        }

        return security;
    }
}
