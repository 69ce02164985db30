using System.Net;
using SmallDisk = OrleansStore.Verification.Nemesis.Processes.SmallDisk;

namespace OrleansStore.Integration;

/// <summary>Another program takes the last byte of the real file system under a server.</summary>
[Trait("Category", "Slow")]
public sealed class FullDiskTests
{
    [MountFact, Trait("Category", "Long")]
    public async Task DiskOfAVerification_HasSpaceForTheRecordsOfAFullMemory_AndCanStillBeFilled()
    {
        using var folder = new TestFolder();
        await using var disk = await SmallDisk.TryMountAsync(Directory.CreateDirectory(folder.Child("disk")).FullName, wantsImage: true);
        var drive = new DriveInfo(disk!.Folder);

        // Without a loop device, the disk is in memory.
        Assert.InRange(drive.AvailableFreeSpace, disk.CanFreeze ? 4 * SmallDisk.Bytes : SmallDisk.Bytes, long.MaxValue);
        await disk.FillAsync(TimeProvider.System, CancellationToken.None);
        Assert.InRange(drive.AvailableFreeSpace, 0, 1 << 20);
    }

    [MountFact]
    public async Task Store_RefusesPuts_LosesNothing_AndResumesWhenSpaceIsFreed()
    {
        using var folder = new TestFolder();
        await using var disk = await SmallDisk.TryMountAsync(folder.Path);
        Assert.NotNull(disk);
        var flags = $"--buckets 4 --http-port {FreePorts.Take(3)} --gateway-port {FreePorts.Take(3)} --silo-port {FreePorts.Take(3)}";
        await using var first = new SiloRun(disk.Folder, flags);
        using var client = new StoreClient((await first.ReadyAsync(Cluster.Size))[0]);
        var load = Load.Start([client], "before-");
        await load.MoreAsync(100);
        await load.StopAsync();

        await disk.FillAsync(TimeProvider.System, CancellationToken.None);
        List<HttpStatusCode> puts = [];
        await PutUntilAsync("is refused", static put => put.Status == HttpStatusCode.ServiceUnavailable && put["code"] == "disk-full");
        await load.VerifyAsync([client]);
        disk.Empty();
        await PutUntilAsync("succeeds", static put => put.Status == HttpStatusCode.Created);

        // The restart shows what has reached the disk.
        await first.KillAsync();
        await using var second = new SiloRun(disk.Folder, flags);
        await second.ReadyAsync(Cluster.Size);
        await load.VerifyAsync([client]);
        foreach (var (number, put) in puts.Index().Where(static each => each.Item != HttpStatusCode.GatewayTimeout))
        {
            var read = await client.SendAsync("GET", $"/v1/kv/full-{number}");
            Assert.Equal(put == HttpStatusCode.Created ? HttpStatusCode.OK : HttpStatusCode.NotFound, read.Status);
        }

        Task PutUntilAsync(string outcome, Func<Answer, bool> isExpected) => Until.TrueAsync(
            $"a put {outcome}",
            async () =>
            {
                var put = await client.SendAsync("PUT", $"/v1/kv/full-{puts.Count}", new string('x', 64 << 10));
                puts.Add(put.Status);
                return isExpected(put);
            },
            seconds: 120);
    }
}
