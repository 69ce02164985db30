using Amazon.S3;
using Amazon.S3.Model;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using OrleansStore.Files.Requests;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Tests.Support;
using static OrleansStore.S3.Tests.Support.S3Fixture;

namespace OrleansStore.S3.Tests;

[Trait("Category", "Integration")]
public sealed class SettingSafetyTests(S3Fixture store) : IClassFixture<S3Fixture>
{
    private AmazonS3Client S3 => store.S3;

    [Fact]
    public async Task OperationsOnFiles_ChangeNoSettings()
    {
        var (inbox, archive) = (await store.CreateBucketAsync("k"), await store.CreateBucketAsync("k"));
        await S3.PutLifecycleConfigurationAsync(inbox, new() { Rules = [Expire("")] });
        await S3.PutBucketTaggingAsync(archive, [new() { Key = "a", Value = "b" }]);

        await store.ExecuteAsync(new CopyFileRequest($"{inbox}/", $"{archive}/", null, null, new()));
        await store.ExecuteAsync(new MoveFileRequest($"{inbox}/", $"{archive}/", null, new()));
        await store.ExecuteAsync(new DeleteFileRequest($"{inbox}/", new()));
        await store.ExecuteAsync(new DeleteFilesRequest(new(NamespaceId.Files, FileLimits.KeyOf($"{archive}/").Bytes)));

        Assert.Equal(["lifecycle"], (await DescribeAsync($"{inbox}/")).Attributes.Headers.Keys);
        Assert.Equal(["tagging"], (await DescribeAsync($"{archive}/")).Attributes.Headers.Keys);
    }

    [Fact]
    public async Task Rule_IsNamedInTheHeaderOfItsObjects_AndInTheLogOfItsSweep()
    {
        var (bucket, log) = (await store.CreateBucketAsync("7/a", "7/b"), new LineLogger());
        await S3.PutLifecycleConfigurationAsync(bucket, new() { Rules = [.. Enumerable.Range(0, 200).Select(static number => Expire($"{number}/"))] });
        var head = await S3.GetObjectMetadataAsync(bucket, "7/a");
        Assert.Equal(("rule-7", head.LastModified!.Value.Date.AddDays(2)), (head.Expiration.RuleId, head.Expiration.ExpiryDate));
        Assert.Equal("all_storage_classes_128K", (await S3.GetLifecycleConfigurationAsync(bucket)).TransitionDefaultMinimumObjectSize?.Value);

        await store.CreateSweeper(log).SweepAsync(store.Clock.GetUtcNow().AddDays(3), default);

        Assert.Contains(
            $"The lifecycle rule rule-7 of the bucket {bucket} in keyspace default removed 2 objects with 6 bytes, from {bucket}/7/a to {bucket}/7/b.",
            log.Lines);
    }

    [Fact]
    public async Task Days_CountFromTheArrivalOfAMovedFile()
    {
        var bucket = await store.CreateBucketAsync("old");
        await S3.PutLifecycleConfigurationAsync(bucket, new() { Rules = [Expire("new/")] });
        await store.ExecuteAsync(new MoveFileRequest($"{bucket}/old", $"{bucket}/new/k", null, new()));

        var rule = Assert.Single(Lifecycle.LifecycleRule.InForce((await DescribeAsync($"{bucket}/")).Attributes.Headers));
        Assert.False(rule.HasExpired(await DescribeAsync($"{bucket}/new/k") with { Modified = DateTimeOffset.UnixEpoch }, store.Clock.GetUtcNow()));
    }

    [Fact]
    public async Task PublicPrefix_OpensOnlyItsOwnList_UntilABlockRestrictsIt()
    {
        var bucket = await store.CreateBucketAsync();
        var policy = $$"""
            {"Statement":[{"Effect":"Allow","Principal":"*","Action":"s3:ListBucket","Resource":"arn:aws:s3:::{{bucket}}",
            "Condition":{"StringLike":{"s3:prefix":["open/*"]} } }]}
            """;
        var publicObject = new PutObjectRequest { BucketName = bucket, Key = "k", ContentBody = "x", CannedACL = S3CannedACL.PublicRead };
        await S3.PutBucketAsync(new PutBucketRequest { BucketName = bucket, CannedACL = S3CannedACL.PublicRead });
        await S3.PutBucketPolicyAsync(bucket, policy);
        await S3.PutObjectAsync(publicObject);
        Assert.Equal((200, 403, 200), (await VisitAsync($"{bucket}?prefix=open/a"), await VisitAsync(bucket), await VisitAsync($"{bucket}/k")));

        await S3.PutPublicAccessBlockAsync(new()
        {
            BucketName = bucket,
            PublicAccessBlockConfiguration = new() { BlockPublicAcls = true, IgnorePublicAcls = true, BlockPublicPolicy = true, RestrictPublicBuckets = true },
        });

        Assert.Equal((403, 403), (await VisitAsync($"{bucket}?prefix=open/a"), await VisitAsync($"{bucket}/k")));
        await RefusedAsync(403, "AccessDenied", S3.PutBucketPolicyAsync(bucket, policy));
        await RefusedAsync(403, "AccessDenied", S3.PutObjectAclAsync(new() { BucketName = bucket, Key = "k", ACL = S3CannedACL.PublicRead }));
    }

    [Fact]
    public async Task FileName_IsInsertedIntoEveryFieldOfAForm()
    {
        using var form = new MultipartFormDataContent
        {
            { new StringContent("k"), "key" }, { new StringContent("${filename}"), "x-amz-meta-name" }, { new StringContent("x"), "file", "a.txt" },
        };
        var request = new DefaultHttpContext().Request;
        (request.ContentType, request.Body) = (form.Headers.ContentType!.ToString(), await form.ReadAsStreamAsync());

        Assert.Equal("a.txt", (await PostedForm.ReadAsync(request, store.Clock)).Fields["x-amz-meta-name"]);
    }

    private static LifecycleRule Expire(string prefix) => new()
    {
        Id = $"rule-{prefix.TrimEnd('/')}",
        Status = "Enabled",
        Filter = new() { LifecycleFilterPredicate = new LifecyclePrefixPredicate { Prefix = prefix } },
        Expiration = new() { Days = 1 },
    };

    private async Task<int> VisitAsync(string target)
    {
        using var response = await store.Http.GetAsync($"{store.Endpoint}/{target}");
        return (int)response.StatusCode;
    }

    private async Task<StoreFileInfo> DescribeAsync(string path)
    {
        using var file = await store.ExecuteAsync(new OpenFileRequest(path));
        return file!.Info;
    }

    private sealed class LineLogger : ILogger
    {
        public List<string> Lines { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.Add(formatter(state, exception));
    }
}
