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
        var bucket = await store.CreateBucketAsync();
        await Task.WhenAll(Enumerable.Range(0, Items).Select(_ => S3.InitiateMultipartUploadAsync(bucket, "k")));
        using var withoutRetries = store.Connect(S3Fixture.KeyId, S3Fixture.Secret);

        var failure = await RunUnderQuotaAsync(() => withoutRetries.DeleteBucketAsync(bucket));

        // A slow machine may stay within the quota.
        var left = await store.Administrator.Files.ListUploadsAsync($"{bucket}/").CountAsync();
        Assert.Equal(
            left == Items ? HttpStatusCode.ServiceUnavailable : left == 0 && failure is null ? null : HttpStatusCode.InternalServerError,
            (failure as AmazonS3Exception)?.StatusCode);
    }

    private async Task<Exception?> RunUnderQuotaAsync(Func<Task> work)
    {
        await SetQuotaAsync(Items / 3);
        var failure = await Record.ExceptionAsync(work);
        await SetQuotaAsync(1_000_000);
        return failure;

        async Task SetQuotaAsync(int requests) =>
            await store.Administrator.CreateKeyspaceAsync("default", new() { MustExist = true, Policy = new() { QuotaRequests = requests } });
    }
}
