using Amazon.S3;
using Amazon.S3.Model;
using OrleansStore.Client;
using OrleansStore.S3.Tests.Support;
using static OrleansStore.S3.Tests.Support.S3Fixture;

namespace OrleansStore.S3.Tests;

[Trait("Category", "Integration")]
public sealed class VersioningTests(S3Fixture store) : IClassFixture<S3Fixture>
{
    private AmazonS3Client S3 => store.S3;

    [Fact]
    public async Task Versions_AreReadCopiedAndDeletedByTheirIds()
    {
        var bucket = await CreateAsync("k");
        var second = await PutAsync(bucket, "second");
        var marker = (await S3.DeleteObjectAsync(bucket, "k")).VersionId;

        Assert.Equal([marker, second, "null"], await ListAsync(bucket));
        await RefusedAsync(404, "NoSuchKey", S3.GetObjectAsync(bucket, "k"));
        await RefusedAsync(405, "MethodNotAllowed", S3.GetObjectAsync(bucket, "k", marker));
        await RefusedAsync(404, "NoSuchVersion", S3.GetObjectAsync(bucket, "k", "999999"));
        await RefusedAsync(409, "BucketNotEmpty", S3.DeleteBucketAsync(bucket));
        var copy = (await S3.CopyObjectAsync(bucket, "k", "null", bucket, "k")).VersionId;
        Assert.Equal("k"u8.ToArray(), await store.ReadAsync(bucket, "k"));

        await Task.WhenAll(S3.DeleteObjectAsync(bucket, "k", copy), S3.DeleteObjectAsync(bucket, "k", marker));
        Assert.Equal("second"u8.ToArray(), await store.ReadAsync(bucket, "k"));
        await Task.WhenAll(S3.DeleteObjectAsync(bucket, "k", second), S3.DeleteObjectAsync(bucket, "k", "null"));
        await S3.DeleteBucketAsync(bucket);
        await S3.PutBucketAsync(bucket);
        Assert.Null(await PutAsync(bucket, "plain"));
    }

    [Fact]
    public async Task List_Continues_AfterTheVersionOfItsMarkerWasDeleted()
    {
        var bucket = await CreateAsync();
        var older = await PutAsync(bucket, "older");
        await SetVersioningAsync(S3, bucket, VersionStatus.Suspended);
        await PutAsync(bucket, "null version");
        var page = await S3.ListVersionsAsync(new ListVersionsRequest { BucketName = bucket, MaxKeys = 1 });
        await S3.DeleteObjectAsync(bucket, "k", "null");

        var rest = await S3.ListVersionsAsync(new ListVersionsRequest { BucketName = bucket, KeyMarker = "k", VersionIdMarker = page.NextVersionIdMarker });

        Assert.Equal(older, Assert.Single(rest.Versions).VersionId);
    }

    [Fact]
    public async Task Writer_CanStrengthenAProtection_ButOnlyAnOperatorCanWeakenIt()
    {
        var bucket = await CreateAsync();
        var key = await AccessTests.IssueAsync(store, "writer", $"{bucket}/");
        using var writer = store.Connect(key.Credential.Id, key.Token!);
        var locking = new PutObjectLockConfigurationRequest
        {
            BucketName = bucket,
            ObjectLockConfiguration = new() { ObjectLockEnabled = "Enabled", Rule = new() { DefaultRetention = new() { Mode = "GOVERNANCE", Days = 1 } } },
        };
        await RefusedAsync(403, "AccessDenied", SetVersioningAsync(writer, bucket, VersionStatus.Suspended));
        await RefusedAsync(403, "AccessDenied", writer.PutObjectLockConfigurationAsync(locking));
        await S3.PutObjectLockConfigurationAsync(locking);
        var deletion = new DeleteObjectRequest { BucketName = bucket, Key = "k", VersionId = await PutAsync(bucket, "x"), BypassGovernanceRetention = true };

        await RetainAsync(days: 3);
        await RefusedAsync(403, "AccessDenied", RetainAsync(days: 2));
        await RefusedAsync(403, "AccessDenied", writer.DeleteObjectAsync(deletion));
        await HoldAsync(writer, "ON");
        await RefusedAsync(403, "AccessDenied", HoldAsync(writer, "OFF"));
        await RefusedAsync(403, "AccessDenied", S3.DeleteObjectAsync(deletion));
        await RefusedAsync(409, "InvalidBucketState", SetVersioningAsync(S3, bucket, VersionStatus.Suspended));
        await HoldAsync(S3, "OFF");
        await S3.DeleteObjectAsync(deletion);
        Assert.Empty(await ListAsync(bucket));

        Task HoldAsync(AmazonS3Client client, string status) =>
            client.PutObjectLegalHoldAsync(new() { BucketName = bucket, Key = "k", LegalHold = new() { Status = status } });

        Task RetainAsync(int days) => writer.PutObjectRetentionAsync(new()
        {
            BucketName = bucket,
            Key = "k",
            BypassGovernanceRetention = true,
            Retention = new() { Mode = "GOVERNANCE", RetainUntilDate = store.Clock.GetUtcNow().UtcDateTime.AddDays(days) },
        });
    }

    [Fact]
    public async Task Sweep_KeepsTheNewerAndTheLockedVersions_AndRemovesALoneMarker()
    {
        var bucket = await CreateAsync();
        await S3.PutObjectLockConfigurationAsync(new() { BucketName = bucket, ObjectLockConfiguration = new() { ObjectLockEnabled = "Enabled" } });
        var held = (await S3.PutObjectAsync(new() { BucketName = bucket, Key = "k", ContentBody = "x", ObjectLockLegalHoldStatus = "ON" })).VersionId;
        var (expired, newer, current) = (await PutAsync(bucket, "1"), await PutAsync(bucket, "2"), await PutAsync(bucket, "3"));
        await S3.DeleteObjectAsync(bucket, "never-written");
        var rule = new LifecycleRule
        {
            Status = "Enabled",
            Filter = new(),
            Expiration = new() { ExpiredObjectDeleteMarker = true },
            NoncurrentVersionExpiration = new() { NoncurrentDays = 3, NewerNoncurrentVersions = 1 },
        };
        await S3.PutLifecycleConfigurationAsync(bucket, new() { Rules = [rule] });

        await store.CreateSweeper().SweepAsync(store.Clock.GetUtcNow().AddDays(2), default);
        Assert.Equal([current, newer, expired, held], await ListAsync(bucket));
        await store.CreateSweeper().SweepAsync(store.Clock.GetUtcNow().AddDays(5), default);
        Assert.Equal([current, newer, held], await ListAsync(bucket));
    }

    [Fact]
    public async Task OldVersion_IsNeverPublic_AndTheClientBringsItBack()
    {
        var bucket = await store.CreateBucketAsync();
        await S3.PutObjectAsync(new() { BucketName = bucket, Key = "k", ContentBody = "old", CannedACL = S3CannedACL.PublicRead });
        await SetVersioningAsync(S3, bucket, VersionStatus.Enabled);
        await S3.PutObjectAsync(new() { BucketName = bucket, Key = "k", ContentBody = "new", CannedACL = S3CannedACL.PublicRead });
        var files = store.Administrator.Files;
        var versions = await files.ListAsync($"{bucket}/", new() { ListsVersions = true, PageSize = 1 }).Select(static each => each.File!).ToListAsync();

        Assert.Equal([true, false], versions.Select(static each => each.Versioning!.IsLatest));
        Assert.Equal(
            versions.Select(static each => each.Modified.UtcDateTime),
            (await S3.ListVersionsAsync(bucket)).Versions.Select(static each => each.LastModified!.Value));
        foreach (var id in (string[])["null", $"{versions[1].Revision.Value}"])
        {
            using var response = await store.Http.GetAsync($"{store.Endpoint}/{bucket}/k?versionId={id}");
            Assert.Equal(403, (int)response.StatusCode);
        }

        await files.UndeleteAsync($"{bucket}/k", new() { Revision = versions[1].Revision });
        Assert.Equal("old"u8.ToArray(), await store.ReadAsync(bucket, "k"));
    }

    [Fact]
    public async Task Deletion_ObeysItsConditionOnTheSize()
    {
        var bucket = await store.CreateBucketAsync("k");
        await RefusedAsync(412, "PreconditionFailed", S3.DeleteObjectAsync(new() { BucketName = bucket, Key = "k", IfMatchSize = 2 }));
        await S3.DeleteObjectAsync(new() { BucketName = bucket, Key = "k", IfMatchSize = 1 });
        Assert.Empty(await ListAsync(bucket));
    }

    [Fact]
    public async Task ConditionalDeletion_SucceedsOnlyOnce()
    {
        var bucket = await CreateAsync("k");
        await S3.DeleteObjectAsync(new() { BucketName = bucket, Key = "k", IfMatch = "*" });

        await RefusedAsync(404, "NoSuchKey", S3.DeleteObjectAsync(new() { BucketName = bucket, Key = "k", IfMatch = "*" }));
        await RefusedAsync(404, "NoSuchKey", S3.DeleteObjectAsync(new() { BucketName = bucket, Key = "never", IfMatch = "*" }));
        Assert.Equal(2, (await ListAsync(bucket)).Count);
    }

    [Fact]
    public async Task ObjectFromBeforeVersioning_IsReadWithItsId() =>
        Assert.Equal("null", (await S3.GetObjectMetadataAsync(await CreateAsync("k"), "k")).VersionId);

    [Fact]
    public async Task Marker_HasATime_AndCannotBeCopied()
    {
        var bucket = await CreateAsync("k");
        var marker = (await S3.DeleteObjectAsync(bucket, "k")).VersionId;

        using var answer = await store.Http.GetAsync(await S3.GetPreSignedURLAsync(
            new() { BucketName = bucket, Key = "k", VersionId = marker, Protocol = Protocol.HTTP, Expires = DateTime.UtcNow.AddHours(1) }));

        Assert.Equal((405, true), ((int)answer.StatusCode, answer.Content.Headers.LastModified is not null));
        await RefusedAsync(400, "InvalidRequest", S3.CopyObjectAsync(bucket, "k", marker, bucket, "copy"));
    }

    [Fact]
    public async Task RuleForMarkers_CannotHaveDaysOrATag()
    {
        var bucket = await CreateAsync();

        await RefusedAsync(400, "MalformedXML", PutRuleAsync(new(), days: 1));
        await RefusedAsync(400, "InvalidRequest", PutRuleAsync(new() { Tag = new() { Key = "a", Value = "b" } }, days: null));

        Task PutRuleAsync(LifecycleFilter filter, int? days) => S3.PutLifecycleConfigurationAsync(
            bucket, new() { Rules = [new() { Status = "Enabled", Filter = filter, Expiration = new() { ExpiredObjectDeleteMarker = true, Days = days } }] });
    }

    [Fact]
    public async Task MovedFile_IsListedWithTheTimeOfTheMove()
    {
        var (staging, bucket) = (await store.CreateBucketAsync("k"), await CreateAsync("k"));

        await store.Administrator.Files.MoveAsync($"{staging}/k", $"{bucket}/k");

        var versions = (await S3.ListVersionsAsync(bucket)).Versions;
        Assert.True(versions[0].LastModified >= versions[1].LastModified);
    }

    [Fact]
    public async Task LockedBucket_IsDeletedOnlyByAnOperator()
    {
        var bucket = await CreateAsync();
        await S3.PutObjectLockConfigurationAsync(new() { BucketName = bucket, ObjectLockConfiguration = new() { ObjectLockEnabled = "Enabled" } });
        await S3.InitiateMultipartUploadAsync(bucket, "k");
        var key = await AccessTests.IssueAsync(store, "backup", $"{bucket}/");
        using var writer = store.Connect(key.Credential.Id, key.Token!);

        await RefusedAsync(403, "AccessDenied", writer.DeleteBucketAsync(bucket));

        Assert.Single((await S3.ListMultipartUploadsAsync(bucket)).MultipartUploads);
        await S3.DeleteBucketAsync(bucket);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task PublicFile_LosesItsAcl_OnlyInABucketThatBlocksIt(bool blocks)
    {
        var (bucket, files) = (await store.CreateBucketAsync(), store.Administrator.Files);
        foreach (var key in (string[])["source", "undeleted"])
        {
            await S3.PutObjectAsync(new() { BucketName = bucket, Key = key, ContentBody = "x", CannedACL = S3CannedACL.PublicRead });
        }

        await S3.DeleteObjectAsync(bucket, "undeleted");
        await S3.PutPublicAccessBlockAsync(new() { BucketName = bucket, PublicAccessBlockConfiguration = new() { BlockPublicAcls = blocks } });
        await files.CopyAsync($"{bucket}/source", $"{bucket}/copied");
        await files.MoveAsync($"{bucket}/source", $"{bucket}/moved");
        await files.UndeleteAsync($"{bucket}/undeleted");

        foreach (var key in (string[])["copied", "moved", "undeleted"])
        {
            using var answer = await store.Http.GetAsync($"{store.Endpoint}/{bucket}/{key}");
            Assert.Equal(blocks ? 403 : 200, (int)answer.StatusCode);
        }
    }

    private static Task<PutBucketVersioningResponse> SetVersioningAsync(AmazonS3Client client, string bucket, VersionStatus status) =>
        client.PutBucketVersioningAsync(new() { BucketName = bucket, VersioningConfig = new() { Status = status } });

    private async Task<string> CreateAsync(params string[] keys)
    {
        var bucket = await store.CreateBucketAsync(keys);
        await SetVersioningAsync(S3, bucket, VersionStatus.Enabled);
        return bucket;
    }

    private async Task<string> PutAsync(string bucket, string text) =>
        (await S3.PutObjectAsync(new() { BucketName = bucket, Key = "k", ContentBody = text })).VersionId;

    private async Task<List<string>> ListAsync(string bucket) => (await S3.ListVersionsAsync(bucket)).Versions?.ConvertAll(static each => each.VersionId) ?? [];
}
