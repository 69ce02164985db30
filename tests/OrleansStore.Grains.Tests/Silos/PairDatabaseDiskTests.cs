using System.Security.Claims;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Grains.Tests.Harness;
using OrleansStore.Service.Requests;
using OrleansStore.Storage.Testing.Postgres;
using RequestContext = OrleansStore.Service.RequestContext;

namespace OrleansStore.Grains.Tests.Silos;

/// <summary>Files in datacenters whose silos have no folders, so that each datacenter's database is its disk.</summary>
[Trait("Category", "Slow")]
public sealed class PairDatabaseDiskTests
{
    private static readonly RequestContext Context = new(TimeSpan.FromSeconds(20), new ClaimsPrincipal());

    [PostgresFact]
    public async Task Database_IsOneDiskOfItsDatacenter_AndOutlivesTheSiloThatWroteToIt()
    {
        await using var pairs = await SiloPairs.StartAsync();
        var bytes = new byte[(2 << 20) + 123];
        new Random(1).NextBytes(bytes);
        var put = new PutFileRequest("a", new FileBody(new MemoryStream(bytes)), FileDescription.None, FileTerms.None);

        Assert.InRange((await pairs.Engine(0, 0).Store.ExecuteAsync(put, Context, CancellationToken.None)).Durability, 2, 3);
        await pairs.StopSiloAsync(0, 0);

        var disks = pairs.Engine(0, 1).Files!.Runtime.Disks;
        await Until.TrueAsync(
            "three swept disks with copies",
            () => disks.Reports.Count(static disk => disk is { IsReachable: true, IsShared: true, IsSwept: true, IsEmpty: false }) == 3,
            seconds: 60);
        using var file = await pairs.Engine(0, 1).Store.ExecuteAsync(new OpenFileRequest("a"), Context, CancellationToken.None);
        using var read = new MemoryStream();
        await foreach (var piece in file!.ReadAsync(0, file.Info.Size, CancellationToken.None))
        {
            read.Write(piece.Span);
        }

        Assert.Equal(bytes, read.ToArray());
        Assert.Equal(3, disks.Reports.Length);
    }
}
