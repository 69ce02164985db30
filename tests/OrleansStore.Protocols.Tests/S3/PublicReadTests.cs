using System.Net;
using Amazon.S3;
using OrleansStore.S3.Tests.Support;
using static OrleansStore.S3.Tests.Support.S3Fixture;

namespace OrleansStore.S3.Tests;

[Trait("Category", "Integration")]
public sealed class PublicReadTests(S3Fixture store) : IClassFixture<S3Fixture>
{
    private const string Policy = """{"Statement":[{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::BUCKET/open/*"}]}""";

    private AmazonS3Client S3 => store.S3;

    [Fact]
    public async Task Policy_PublishesOnlyReadsOfItsPrefix_UntilItIsDeleted()
    {
        var bucket = await store.CreateBucketAsync("open/a", "closed");
        await S3.PutBucketPolicyAsync(bucket, PolicyOf(bucket));

        Assert.Equal(PolicyOf(bucket), (await S3.GetBucketPolicyAsync(bucket)).Policy);
        Assert.Equal("open/a", await store.Http.GetStringAsync($"{store.Endpoint}/{bucket}/open/a"));
        Assert.Equal("404 403 403 403", await GetAsync(bucket, "open/none", "closed", "", "open/a?response-content-type=text/html"));
        Assert.Equal(HttpStatusCode.Forbidden, (await store.Http.DeleteAsync($"{store.Endpoint}/{bucket}/open/a")).StatusCode);
        await S3.DeleteBucketPolicyAsync(bucket);
        Assert.Equal("403", await GetAsync(bucket, "open/a"));
    }

    [Fact]
    public async Task Acl_PublishesAnObjectOrTheList_ButNoCopyOrReplacement()
    {
        var bucket = await store.CreateBucketAsync();
        await S3.PutObjectAsync(new() { BucketName = bucket, Key = "k", ContentBody = "x", CannedACL = S3CannedACL.PublicRead });
        await S3.CopyObjectAsync(bucket, "k", bucket, "copy");
        await S3.PutBucketAclAsync(new() { BucketName = bucket, ACL = S3CannedACL.PublicRead });
        Assert.Equal("200 200 403 403", await GetAsync(bucket, "", "k", "copy", "?acl"));

        var acl = await S3.GetObjectAclAsync(new() { BucketName = bucket, Key = "k" });
        await S3.PutObjectAclAsync(new() { BucketName = bucket, Key = "copy", AccessControlPolicy = new() { Owner = acl.Owner, Grants = acl.Grants } });
        await S3.PutObjectAsync(new() { BucketName = bucket, Key = "k", ContentBody = "y" });
        Assert.Equal("403 200", await GetAsync(bucket, "k", "copy"));
    }

    [Fact]
    public async Task NothingIsPublic_WithoutThePermissionOfTheOperator()
    {
        var bucket = await store.CreateBucketAsync("open/a");
        await S3.PutBucketPolicyAsync(bucket, PolicyOf(bucket));
        var endpoint = await store.ServeS3Async(Options with { PublicBuckets = ["bucket"] });
        using var strict = Connect(endpoint, KeyId, Secret, retries: 0);

        Assert.Equal(HttpStatusCode.Forbidden, (await store.Http.GetAsync($"{endpoint}/{bucket}/open/a")).StatusCode);
        await RefusedAsync(403, "AccessDenied", strict.PutBucketPolicyAsync(bucket, PolicyOf(bucket)));
        await RefusedAsync(403, "AccessDenied", strict.PutObjectAclAsync(new() { BucketName = bucket, Key = "open/a", ACL = S3CannedACL.PublicRead }));
    }

    [Theory]
    [InlineData("Allow", "Deny", 501)]
    [InlineData("GetObject", "*", 501)]
    [InlineData("\"*\"", """{"AWS":"alice"}""", 501)]
    [InlineData("\"Effect\"", "\"Condition\":{},\"Effect\"", 501)]
    [InlineData("/*", "/*.png", 501)]
    [InlineData("\"Effect\"", "\"Effect\":\"Deny\",\"Effect\"", 400)]
    [InlineData(":::", ":::other-", 400)]
    [InlineData("/open/*", "", 400)]
    public async Task Policy_IsRefused_IfItCannotBeObeyed(string part, string replacement, int status)
    {
        var bucket = await store.CreateBucketAsync();
        var policy = PolicyOf(bucket).Replace(part, replacement, StringComparison.Ordinal);
        await RefusedAsync(status, status == 400 ? "MalformedPolicy" : "NotImplemented", S3.PutBucketPolicyAsync(bucket, policy));
    }

    [Fact]
    public async Task Policy_IsStoredWithoutItsByteOrderMark()
    {
        var bucket = await store.CreateBucketAsync("open/a");

        await S3.PutBucketPolicyAsync(bucket, "\uFEFF" + PolicyOf(bucket));

        Assert.Equal("200", await GetAsync(bucket, "open/a"));
    }

    private static string PolicyOf(string bucket) => Policy.Replace("BUCKET", bucket, StringComparison.Ordinal);

    private async Task<string> GetAsync(string bucket, params string[] keys) =>
        string.Join(' ', await Task.WhenAll(keys.Select(async key => (int)(await store.Http.GetAsync($"{store.Endpoint}/{bucket}/{key}")).StatusCode)));
}
