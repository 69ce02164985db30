using Amazon.S3;
using Amazon.S3.Model;
using OrleansStore.Files.Requests;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Lifecycle;
using OrleansStore.S3.Tests.Support;
using OrleansStore.S3.Xml;
using static OrleansStore.S3.Tests.Support.S3Fixture;

namespace OrleansStore.S3.Tests;

[Trait("Category", "Integration")]
public sealed class SettingTests(S3Fixture store) : IClassFixture<S3Fixture>
{
    private static readonly Tag Label = new() { Key = "a b", Value = "é&=+" };

    private AmazonS3Client S3 => store.S3;

    [Fact]
    public async Task Tags_KeepTheObjectAndItsTime_AndFollowACopy()
    {
        var bucket = await store.CreateBucketAsync("k");
        var before = await DescribeAsync($"{bucket}/k");
        await S3.PutObjectTaggingAsync(new() { BucketName = bucket, Key = "k", Tagging = new() { TagSet = [Label] } });
        await S3.CopyObjectAsync(bucket, "k", bucket, "copy");
        await S3.DeleteObjectTaggingAsync(new() { BucketName = bucket, Key = "k" });

        Assert.Equivalent(Label, Assert.Single((await S3.GetObjectTaggingAsync(new() { BucketName = bucket, Key = "copy" })).Tagging));
        Assert.Empty((await S3.GetObjectTaggingAsync(new() { BucketName = bucket, Key = "k" })).Tagging ?? []);
        Assert.Equal(before.Modified, (await DescribeAsync($"{bucket}/k")).Modified);
        Assert.Equal("k"u8.ToArray(), await store.ReadAsync(bucket, "k"));
        await RefusedAsync(400, "InvalidTag", S3.PutBucketTaggingAsync(bucket, [Label, Label]));
    }

    [Fact]
    public async Task Settings_NeedNoMarker_HaveALimit_AndEndWithTheirBucket()
    {
        var bucket = await store.CreateBucketAsync("k");
        await store.ExecuteAsync(new DeleteFileRequest($"{bucket}/", new()));
        await S3.PutBucketTaggingAsync(bucket, [Label]);
        await S3.PutBucketAsync(bucket);
        await RefusedAsync(400, "InvalidRequest", S3.PutBucketTaggingAsync(
            bucket, [.. Enumerable.Range(0, 50).Select(i => new Tag { Key = $"{i}".PadRight(128, '語'), Value = new('語', 256) })]));
        Assert.Equivalent(Label, Assert.Single((await S3.GetBucketTaggingAsync(new() { BucketName = bucket })).TagSet));

        await S3.DeleteObjectAsync(bucket, "k");
        await S3.DeleteBucketAsync(bucket);
        await RefusedAsync(404, "NoSuchBucket", S3.PutBucketTaggingAsync(bucket, [Label]));
        await S3.PutBucketAsync(bucket);
        Assert.Empty((await DescribeAsync($"{bucket}/")).Attributes.Headers);
    }

    [Fact]
    public async Task Sweep_RemovesOnlyWhatHasExpired_AndKeepsTheBucket()
    {
        var (bucket, whole) = (await store.CreateBucketAsync("logs/a", "off/a", "other"), await store.CreateBucketAsync("k"));
        await S3.PutObjectAsync(new() { BucketName = bucket, Key = "tagged", ContentBody = "x", TagSet = [Label] });
        await S3.InitiateMultipartUploadAsync(bucket, "logs/upload");
        await S3.InitiateMultipartUploadAsync(bucket, "upload");
        var (logs, off) = (Expire(new LifecyclePrefixPredicate { Prefix = "logs/" }), Expire(new LifecyclePrefixPredicate { Prefix = "off/" }));
        (logs.AbortIncompleteMultipartUpload, off.Status) = (new() { DaysAfterInitiation = 3 }, LifecycleRuleStatus.Disabled);
        await S3.PutLifecycleConfigurationAsync(bucket, new() { Rules = [logs, off, Expire(new LifecycleTagPredicate { Tag = Label })] });
        await S3.PutLifecycleConfigurationAsync(whole, new() { Rules = [Expire(new LifecyclePrefixPredicate { Prefix = "" })] });
        var sweeper = store.CreateSweeper();

        await sweeper.SweepAsync(store.Clock.GetUtcNow().AddDays(2), default);
        Assert.Equal("logs/a off/a other tagged logs/upload upload", await ListAsync(bucket));
        await sweeper.SweepAsync(store.Clock.GetUtcNow().AddDays(5), default);
        Assert.Equal(("off/a other upload", ""), (await ListAsync(bucket), await ListAsync(whole)));
    }

    [Fact]
    public async Task Sweep_Stops_IfItsRulesWereDeleted()
    {
        var bucket = await store.CreateBucketAsync("k");
        await S3.PutLifecycleConfigurationAsync(bucket, new() { Rules = [Expire(new LifecyclePrefixPredicate { Prefix = "k" })] });
        var calls = new SweepCalls(store.Store, store.RootContext, TimeProvider.System, default);
        var sweep = new BucketSweep(calls, await DescribeAsync($"{bucket}/"), DateTimeOffset.MaxValue)
        {
            Log = store.SweepLog,
            Keyspace = "default",
        };
        await S3.DeleteLifecycleConfigurationAsync(bucket);

        await sweep.RunAsync();

        Assert.Equal("k", await ListAsync(bucket));
    }

    [Theory]
    [InlineData(47, 6, false)]
    [InlineData(48, 6, true)]
    [InlineData(48, 5, false)]
    public void Object_Expires_AtTheMidnightAfterItsDays_IfItsSizeMatches(int hour, int size, bool hasExpired)
    {
        var file = new StoreFileInfo { Path = "b/k", Size = size, Modified = DateTimeOffset.UnixEpoch.AddHours(10) };
        var rule = ReadRule("<Filter><ObjectSizeGreaterThan>5</ObjectSizeGreaterThan></Filter>");
        Assert.Equal(hasExpired, rule.HasExpired(file, DateTimeOffset.UnixEpoch.AddHours(hour)));
    }

    [Theory]
    [InlineData("<Filter>logs/</Filter>")]
    [InlineData("<Filter><prefix>logs/</prefix></Filter>")]
    [InlineData("<Filter/><Prefix>logs/</Prefix>")]
    [InlineData("<Prefix/><Prefix>logs/</Prefix>")]
    [InlineData("<Filter><And/><Prefix>logs/</Prefix></Filter>")]
    [InlineData("<Transition><Days>1</Days></Transition>")]
    public void Rule_IsRefused_IfAPartWouldBeIgnored(string part) => Assert.Throws<S3Exception>(() => ReadRule(part));

    private static Lifecycle.LifecycleRule ReadRule(string part) => Lifecycle.LifecycleRule.ReadAll(ConfigurationXml.Parse(
        $"<LifecycleConfiguration><Rule>{part}<Status>Enabled</Status><Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>"))[0];

    private static Amazon.S3.Model.LifecycleRule Expire(LifecycleFilterPredicate filter) =>
        new() { Filter = new() { LifecycleFilterPredicate = filter }, Status = LifecycleRuleStatus.Enabled, Expiration = new() { Days = 3 } };

    private async Task<StoreFileInfo> DescribeAsync(string path)
    {
        using var file = await store.ExecuteAsync(new OpenFileRequest(path));
        return file!.Info;
    }

    private async Task<string> ListAsync(string bucket)
    {
        var (objects, uploads) = ((await S3.ListObjectsAsync(bucket)).S3Objects ?? [], (await S3.ListMultipartUploadsAsync(bucket)).MultipartUploads ?? []);
        return string.Join(' ', objects.Select(each => each.Key).Concat(uploads.Select(each => each.Key)));
    }
}
