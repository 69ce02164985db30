using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using OrleansStore.Client;
using OrleansStore.S3.Tests.Support;
using OrleansStore.TestKit.Processes;

namespace OrleansStore.S3.Tests;

[Trait("Category", "Slow")]
public sealed class RestoreTests
{
    [Fact]
    public async Task SettingsTagsAndAcls_SurviveTheRestore_OfAnEncryptedStore()
    {
        using var folder = new TestFolder();
        Directory.CreateDirectory(Path.Combine(folder.Path, "backups"));
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "key"), Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)));
        var (tag, backup) = (new Tag { Key = "a", Value = "b" }, "");

        await RunAsync(folder, "original", async (store, s3) =>
        {
            await s3.PutBucketAsync("site");
            await s3.PutObjectAsync(new() { BucketName = "site", Key = "k", ContentBody = "x", ServerSideEncryptionMethod = "AES256" });
            await store.Backups.WaitAsync(await store.Backups.CreateAsync("main"));

            // These changes keep the times of their files, and the next backup must still notice them.
            await s3.PutBucketTaggingAsync("site", [tag]);
            await s3.PutObjectTaggingAsync(new() { BucketName = "site", Key = "k", Tagging = new() { TagSet = [tag] } });
            await s3.PutObjectAclAsync(new() { BucketName = "site", Key = "k", ACL = S3CannedACL.PublicRead });
            backup = (await store.Backups.WaitAsync(await store.Backups.CreateAsync("main"))).Backup!;
        });

        await RunAsync(folder, "restored", async (store, s3) =>
        {
            await store.Backups.WaitAsync(await store.Backups.RestoreAsync(backup));

            Assert.Equivalent(tag, Assert.Single((await s3.GetBucketTaggingAsync(new() { BucketName = "site" })).TagSet));
            Assert.Equivalent(tag, Assert.Single((await s3.GetObjectTaggingAsync(new() { BucketName = "site", Key = "k" })).Tagging));
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new(s3.Config.ServiceURL) };
            using var response = await http.GetAsync("site/k");
            Assert.Equal("x", await response.Content.ReadAsStringAsync());
            Assert.Equal(["AES256"], response.Headers.GetValues("x-amz-server-side-encryption"));
        });
    }

    [Fact]
    public async Task Restore_KeepsLockedVersions_EvenOfLeasedFiles_AndPausesLifecycleRules()
    {
        using var folder = new TestFolder();
        Directory.CreateDirectory(Path.Combine(folder.Path, "backups"));
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "key"), Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)));
        var (key, bytes, backup, ids) = (new string('k', 1019), S3Fixture.Bytes(9000), "", new List<string>());
        var rules = new LifecycleConfiguration { Rules = [new() { Id = "r", Status = "Enabled", Filter = new(), Expiration = new() { Days = 9 } }] };

        await RunAsync(folder, "original", async (store, s3) =>
        {
            await s3.PutBucketAsync(new PutBucketRequest { BucketName = "site", ObjectLockEnabledForBucket = true });
            await s3.PutObjectLockConfigurationAsync(new()
            {
                BucketName = "site",
                ObjectLockConfiguration = new() { ObjectLockEnabled = "Enabled", Rule = new() { DefaultRetention = new() { Mode = "COMPLIANCE", Years = 1 } } },
            });
            await s3.PutLifecycleConfigurationAsync("site", rules);
            await using var lease = await store.GrantLeaseAsync(TimeSpan.FromMinutes(5));
            ids.Add($"{(await store.Files.WriteAsync($"site/{key}", bytes)).File.Revision.Value}");
            ids.Add($"{(await store.Files.WriteAsync($"site/{key}", bytes, new() { Lease = lease.Id })).File.Revision.Value}");
            backup = (await store.Backups.WaitAsync(await store.Backups.CreateAsync("main"))).Backup!;
        });

        await RunAsync(folder, "restored", async (store, s3) =>
        {
            await store.Backups.WaitAsync(await store.Backups.RestoreAsync(backup));
            foreach (var id in ids)
            {
                await S3Fixture.RefusedAsync(403, "AccessDenied", s3.DeleteObjectAsync("site", key, id));
                using var version = await s3.GetObjectAsync("site", key, id);
                Assert.Equal(SHA256.HashData(bytes), await SHA256.HashDataAsync(version.ResponseStream));
            }

            Assert.Null((await s3.PutObjectAsync(new() { BucketName = "site", Key = "new", ContentBody = "x" })).Expiration?.RuleId);
            await s3.PutLifecycleConfigurationAsync("site", rules);
            var head = await s3.GetObjectMetadataAsync("site", "new");
            Assert.Equal(("r", "COMPLIANCE"), (head.Expiration.RuleId, head.ObjectLockMode.Value));
        });
    }

    private static async Task RunAsync(TestFolder folder, string data, Func<HttpStore, AmazonS3Client, Task> use)
    {
        var address = $"127.0.0.1:{FreePorts.Take()}";
        await using var server = new SiloRun(
            folder.Path,
            $"--datacenter dc1 --http 127.0.0.1:0 --peers dc1=127.0.0.1:{FreePorts.Take()} --buckets 2 --data {data} --encryption-key-file key "
                + $"--backup-target main=file:backups --backup-key-file key --s3 {address} --s3-key id:secret --s3-public-buckets site");
        using var store = new HttpStore(new StoreClientOptions { Endpoints = [.. await server.ReadyAsync(1)], Timeout = TimeSpan.FromMinutes(1) });
        using var s3 = S3Fixture.Connect($"http://{address}", "id", "secret", retries: 0);
        await use(store, s3);
    }
}
