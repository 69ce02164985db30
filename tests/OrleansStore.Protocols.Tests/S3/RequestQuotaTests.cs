using System.Net;
using Amazon.S3;
using Amazon.S3.Model;
using OrleansStore.Client;
using OrleansStore.S3.Tests.Support;

namespace OrleansStore.S3.Tests;

/// <summary>Work that makes several requests to the store, of which a quota refuses some.</summary>
[Trait("Category", "Slow")]
public sealed class RequestQuotaTests(S3Fixture store) : IClassFixture<S3Fixture>
{
    private const int Items = 60;

    private AmazonS3Client S3 => store.S3;

    [Fact]
    public async Task Sweep_WaitsForTheQuota_AndReachesEveryBucket()
    {
        string[] buckets = [await store.CreateBucketAsync([.. Enumerable.Range(0, Items).Select(static i => $"{i}")]), await store.CreateBucketAsync("k")];
        var rule = new LifecycleRule { Status = "Enabled", Filter = new(), Expiration = new() { Days = 1 } };
        await Task.WhenAll(buckets.Select(bucket => S3.PutLifecycleConfigurationAsync(bucket, new() { Rules = [rule] })));

        Assert.Null(await RunUnderQuotaAsync(() => store.CreateSweeper().SweepAsync(store.Clock.GetUtcNow().AddDays(3), default)));

        Assert.All(await Task.WhenAll(buckets.Select(bucket => S3.ListObjectsAsync(bucket))), static page => Assert.Empty(page.S3Objects ?? []));
    }

    [Fact]
    public async Task DeleteBucket_ReportsARefusal_OnlyIfItHasChangedNothing()
    {
        using var withoutRetries = store.Connect(S3Fixture.KeyId, S3Fixture.Secret);

        // Each quota lets one more step pass.
        for (var quota = 1; ; quota++)
        {
            var bucket = $"vault-{quota}";
            await S3.PutBucketAsync(new PutBucketRequest { BucketName = bucket, ObjectLockEnabledForBucket = true });
            await S3.PutBucketTaggingAsync(bucket, [new() { Key = "team", Value = "audit" }]);
            if (await RunUnderQuotaAsync(() => withoutRetries.DeleteBucketAsync(bucket), quota) is not { } failure)
            {
                return;
            }

            if (Assert.IsType<AmazonS3Exception>(failure).StatusCode != HttpStatusCode.InternalServerError)
            {
                Assert.Equal("Enabled", (await S3.GetBucketVersioningAsync(bucket)).VersioningConfig.Status.Value);
                Assert.Single((await S3.GetBucketTaggingAsync(new() { BucketName = bucket })).TagSet);
            }
        }
    }

    private async Task<Exception?> RunUnderQuotaAsync(Func<Task> work, int quota = Items / 3)
    {
        await SetQuotaAsync(quota);
        var failure = await Record.ExceptionAsync(work);
        await SetQuotaAsync(1_000_000);
        return failure;

        async Task SetQuotaAsync(int requests) =>
            await store.Administrator.CreateKeyspaceAsync("default", new() { MustExist = true, Policy = new() { QuotaRequests = requests } });
    }
}
