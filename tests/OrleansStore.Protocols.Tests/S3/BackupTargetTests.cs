using OrleansStore.Client;
using OrleansStore.S3.Tests.Support;
using OrleansStore.TestKit.Processes;

namespace OrleansStore.S3.Tests;

/// <summary>A server process writes its backups to the S3 front of another store.</summary>
[Trait("Category", "Slow")]
public sealed class BackupTargetTests(S3Fixture remote) : IClassFixture<S3Fixture>
{
    [Fact]
    public async Task Backups_AreWrittenVerifiedAndPruned_AndAMissingBucketIsAnError()
    {
        using var folder = new TestFolder();
        var bucket = await remote.CreateBucketAsync();
        await using var server = new SiloRun(
            folder.Path,
            $"--datacenter dc1 --http 127.0.0.1:0 --peers dc1=127.0.0.1:{FreePorts.Take()} --buckets 2 --backup-s3-endpoint {remote.Endpoint} "
                + $"--backup-target main=s3://{bucket}/nightly,wrong=s3://no-such-bucket",
            ("AWS_ACCESS_KEY_ID", S3Fixture.KeyId), ("AWS_SECRET_ACCESS_KEY", S3Fixture.Secret), ("AWS_EC2_METADATA_DISABLED", "true"));
        using var store = new HttpStore(new StoreClientOptions { Endpoints = [.. await server.ReadyAsync(1)], Timeout = TimeSpan.FromMinutes(1) });
        var backups = store.Backups;
        await store.PutAsync("a", "1");
        await backups.WaitAsync(await backups.CreateAsync("main"));
        await store.PutAsync("a", "2");
        var id = (await backups.WaitAsync(await backups.CreateAsync("main"))).Backup!;

        Assert.Equal(1, (await backups.WaitAsync(await backups.VerifyAsync(id))).Records);
        await backups.WaitAsync(await backups.PruneAsync("main", "0h"));

        var keys = (await remote.S3.ListObjectsV2Async(new() { BucketName = bucket })).S3Objects.Select(entry => entry.Key.Split('/'));
        Assert.Equal([$"nightly chunks {id}", $"nightly manifests {id}", $"nightly verified {id}"], keys.Select(key => $"{key[0]} {key[2]} {key[3]}"));
        var list = await backups.ListAsync();
        Assert.Equal((id, null), (Assert.Single(list.Backups).Id, list.Targets[0].Error));
        Assert.Contains("s3://no-such-bucket", list.Targets[1].Error, StringComparison.Ordinal);

        // A backup with a layer restores after the backup that it builds on was pruned.
        await Task.WhenAll(Enumerable.Range(0, 100).Select(i => store.PutAsync($"key-{i}", $"{Guid.NewGuid()}").AsTask()));
        await backups.WaitAsync(await backups.CreateAsync("main"));
        await store.DeleteAsync("a");
        id = (await backups.WaitAsync(await backups.CreateAsync("main"))).Backup!;
        await backups.WaitAsync(await backups.PruneAsync("main", "0h"));
        Assert.InRange((await backups.ListAsync()).Backups[0].WrittenBytes, 1, 100);
        var restore = await backups.RestoreAsync(id, new RestoreOptions { Target = "main", Keyspace = "default", NewName = "copy" });
        Assert.Equal(100, (await backups.WaitAsync(restore)).Records);
    }
}
