using System.Net;
using Amazon.S3;
using Amazon.S3.Model;
using OrleansStore.Client;
using OrleansStore.S3.Tests.Support;
using OrleansStore.Service.Access.Tables;
using static OrleansStore.S3.Tests.Support.S3Fixture;

namespace OrleansStore.S3.Tests;

[Trait("Category", "Integration")]
public sealed class AccessTests(S3Fixture store) : IClassFixture<S3Fixture>
{
    [Fact]
    public async Task UserKey_HasTheRightsOfItsUser_UntilItIsRevoked()
    {
        var bucket = await store.CreateBucketAsync("private", "own/old");
        var key = await IssueAsync(store, bucket, $"{bucket}/own/");
        using var user = store.Connect(key.Credential.Id, key.Token!);

        await user.PutObjectAsync(new() { BucketName = bucket, Key = "own/new", ContentBody = "x" });
        Assert.Equal(2, (await user.ListObjectsV2Async(new() { BucketName = bucket, Prefix = "own/" })).KeyCount);
        await RefusedAsync(404, "NoSuchKey", user.GetObjectAsync(bucket, "own/none"));
        await RefusedAsync(403, "AccessDenied", user.GetObjectAsync(bucket, "private"));
        await RefusedAsync(403, "AccessDenied", user.CopyObjectAsync(bucket, "private", bucket, "own/copy"));
        await RefusedAsync(403, "AccessDenied", user.PutObjectAsync(new() { BucketName = bucket, Key = "private", ContentBody = "x" }));
        await RefusedAsync(403, "AccessDenied", user.ListObjectsV2Async(new() { BucketName = bucket }));
        var mixed = await Assert.ThrowsAsync<DeleteObjectsException>(() =>
            user.DeleteObjectsAsync(new() { BucketName = bucket, Objects = [new() { Key = "private" }, new() { Key = "own/old" }] }));
        Assert.Equal(("own/old", "AccessDenied"), (mixed.Response.DeletedObjects.Single().Key, mixed.Response.DeleteErrors.Single().Code));
        var keys = Enumerable.Range(0, 200).Select(static i => $"own/{i}").Append("private");
        mixed = await Assert.ThrowsAsync<DeleteObjectsException>(() =>
            user.DeleteObjectsAsync(new() { BucketName = bucket, Objects = [.. keys.Select(static name => new KeyVersion { Key = name })] }));
        Assert.Equal((200, "private"), (mixed.Response.DeletedObjects.Count, mixed.Response.DeleteErrors.Single().Key));

        Assert.Equal(key.Credential, Assert.Single(await store.Administrator.Access.ListCredentialsAsync(bucket)));
        await store.Administrator.Access.DeleteCredentialAsync(key.Credential.Id);
        await RefusedAsync(403, "InvalidAccessKeyId", user.GetObjectAsync(bucket, "own/new"));
        Assert.Equal("private"u8.ToArray(), await store.ReadAsync(bucket, "private"));
    }

    [Fact]
    public async Task SettingsAndTags_NeedRights_EvenOnPublicObjects()
    {
        var bucket = await store.CreateBucketAsync("public", "own/k");
        await store.S3.PutObjectAclAsync(new() { BucketName = bucket, Key = "public", ACL = S3CannedACL.PublicRead });
        var key = await IssueAsync(store, bucket, $"{bucket}/own/");
        using var user = store.Connect(key.Credential.Id, key.Token!);

        await user.GetObjectMetadataAsync(bucket, "public");
        await user.DeleteObjectTaggingAsync(new() { BucketName = bucket, Key = "own/k" });
        await Task.WhenAll(
            RefusedAsync(403, "AccessDenied", user.GetObjectTaggingAsync(new() { BucketName = bucket, Key = "public" })),
            RefusedAsync(403, "AccessDenied", user.DeleteObjectTaggingAsync(new() { BucketName = bucket, Key = "public" })),
            RefusedAsync(403, "AccessDenied", user.PutBucketAclAsync(new() { BucketName = bucket, ACL = S3CannedACL.PublicRead })),
            RefusedAsync(403, "AccessDenied", user.DeleteLifecycleConfigurationAsync(bucket)),
            RefusedAsync(403, "AccessDenied", user.GetCORSConfigurationAsync(bucket)));
    }

    [Fact]
    public async Task UserKey_SeesOnlyItsKeyspace_AndExpires()
    {
        var bucket = await store.CreateBucketAsync("k");
        var elsewhere = await IssueAsync(store, bucket, "", new() { Keyspace = "elsewhere" });
        var brief = await IssueAsync(store, bucket, "", new() { TimeToLive = TimeSpan.FromSeconds(1) });
        using var other = store.Connect(elsewhere.Credential.Id, elsewhere.Token!);
        using var expiring = store.Connect(brief.Credential.Id, brief.Token!);

        await RefusedAsync(403, "AccessDenied", other.GetObjectAsync(bucket, "k"));
        await Until.TrueAsync("the key has expired", async () =>
            await Record.ExceptionAsync(() => expiring.GetBucketLocationAsync(bucket)) is AmazonS3Exception { ErrorCode: "InvalidAccessKeyId" });
    }

    [Fact]
    public async Task WrongSecret_IsAuditedAndLimited_WhileTheRightOneIsServed()
    {
        var bucket = await store.CreateBucketAsync();
        var key = await IssueAsync(store, bucket, "");
        var endpoint = await store.ServeS3Async(new(RootKey: null, new() { MaxAuthenticationFailures = 1 }));
        using var wrong = Connect(endpoint, key.Credential.Id, "wrong", retries: 0);
        using var right = Connect(endpoint, key.Credential.Id, key.Token!, retries: 0);

        await RefusedAsync(403, "SignatureDoesNotMatch", wrong.GetBucketVersioningAsync(bucket));
        await Until.TrueAsync("failures are limited", async () =>
            await Record.ExceptionAsync(() => wrong.GetBucketVersioningAsync(bucket)) is AmazonS3Exception { ErrorCode: "SlowDown" });
        await right.GetBucketVersioningAsync(bucket);

        await Until.TrueAsync("the refusal is audited", async () =>
            (await store.ReadAuditLogAsync()).Contains("s3:GetBucketVersioning", StringComparison.Ordinal));
        var log = await store.ReadAuditLogAsync();
        Assert.Contains(KeyId, log, StringComparison.Ordinal);
        Assert.DoesNotContain(key.Token!, log, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(AccessMode.Off, HttpStatusCode.Forbidden)]
    [InlineData(AccessMode.On, HttpStatusCode.OK)]
    public async Task UnsignedRequest_HasTheRightsOfAnonymous_OnlyInModeOn(AccessMode mode, HttpStatusCode status)
    {
        using var own = new S3Fixture { Mode = mode };
        await own.InitializeAsync();
        try
        {
            var bucket = await own.CreateBucketAsync("public", "private");
            Assert.Equal(HttpStatusCode.Forbidden, (await own.Http.GetAsync($"{own.Endpoint}/{bucket}/public")).StatusCode);
            await own.Administrator.Access.PutRoleAsync(new("public") { Rules = [new("default", Utf8($"{bucket}/public"), KeyRights.Read)] });
            await own.Administrator.Access.GrantRolesAsync(AccessUser.AnonymousName, ["public"]);

            Assert.Equal(status, (await own.Http.GetAsync($"{own.Endpoint}/{bucket}/public")).StatusCode);
            Assert.Equal(HttpStatusCode.Forbidden, (await own.Http.GetAsync($"{own.Endpoint}/{bucket}/private")).StatusCode);
        }
        finally
        {
            await own.DisposeAsync();
        }
    }

    [Theory]
    [InlineData(AccessMode.Off)]
    [InlineData(AccessMode.Audit)]
    public async Task OpenStore_LimitsAKeyToItsUser_AndPublishesOnlyUnderKnownNames(AccessMode mode)
    {
        using var own = new S3Fixture { Mode = mode };
        await own.InitializeAsync();
        try
        {
            var bucket = await own.CreateBucketAsync("private", "public");
            var key = await IssueAsync(own, "app", $"{bucket}/own/");
            using var user = own.Connect(key.Credential.Id, key.Token!);

            await user.PutObjectAsync(new() { BucketName = bucket, Key = "own/new", ContentBody = "x" });
            await RefusedAsync(403, "AccessDenied", user.GetObjectAsync(bucket, "private"));
            await RefusedAsync(403, "AccessDenied", user.CopyObjectAsync(bucket, "private", bucket, "own/copy"));
            await RefusedAsync(403, "AccessDenied", user.DeleteObjectAsync(bucket, "private"));
            await RefusedAsync(403, "AccessDenied", user.ListBucketsAsync());

            await own.S3.PutObjectAclAsync(new() { BucketName = bucket, Key = "public", ACL = S3CannedACL.PublicRead });
            Assert.Equal(HttpStatusCode.OK, (await own.Http.GetAsync($"{own.Endpoint}/{bucket}/public")).StatusCode);
            own.Http.DefaultRequestHeaders.Host = "page.example";
            Assert.Equal(HttpStatusCode.Forbidden, (await own.Http.GetAsync($"{own.Endpoint}/{bucket}/public")).StatusCode);
        }
        finally
        {
            await own.DisposeAsync();
        }
    }

    [Theory]
    [InlineData("delete", "x-amz-expected-bucket-owner", "111122223333", 501)]
    [InlineData("read", "x-amz-expected-bucket-owner", "111122223333", 501)]
    [InlineData("delete", "x-amz-mfa", "serial 123456", 501)]
    [InlineData("delete", "If-Unmodified-Since", "yesterday", 400)]
    [InlineData("delete many", "If-Match", "other", 501)]
    [InlineData("copy", "x-amz-source-expected-bucket-owner", "111122223333", 501)]
    [InlineData("copy", "x-amz-copy-source-range", "bytes=0-0", 501)]
    [InlineData("copy", "x-amz-copy-source-if-unmodified-since", "yesterday", 400)]
    public async Task Guard_IsRefused_IfItCannotBeHonoured(string operation, string header, string value, int status)
    {
        var bucket = await store.CreateBucketAsync("a", "b");
        using var client = store.Connect(KeyId, Secret);
        client.BeforeRequestEvent += (_, sent) => ((Amazon.Runtime.WebServiceRequestEventArgs)sent).Headers[header] = value;

        await RefusedAsync(status, status == 501 ? "NotImplemented" : "InvalidArgument", operation switch
        {
            "read" => client.GetObjectAsync(bucket, "a"),
            "delete" => client.DeleteObjectAsync(bucket, "a"),
            "delete many" => client.DeleteObjectsAsync(new() { BucketName = bucket, Objects = [new() { Key = "a" }] }),
            _ => client.CopyObjectAsync(bucket, "b", bucket, "a"),
        });

        Assert.Equal("a"u8.ToArray(), await store.ReadAsync(bucket, "a"));
    }

    [Fact]
    public void StoredKey_KeepsItsForm_AndHidesItsSecretInText()
    {
        var info = new AccessCredential("00000000000000aa", "app", CredentialKind.S3Key) { CreatedAt = new(5), Keyspace = "photos" };
        var key = new StoredCredential(info, UserId: 7, Hash: null) { Secret = new("hunter2") };

        Assert.Equal(
            Utf8("""{"user":"app","userId":7,"kind":4,"created":5,"secret":"hunter2","keyspace":"photos"}"""), AccessRecords.Put(key).Value.ToArray());
        Assert.DoesNotContain("hunter2", key.ToString(), StringComparison.Ordinal);
    }

    private static byte[] Utf8(string text) => System.Text.Encoding.UTF8.GetBytes(text);

    internal static async Task<IssuedCredential> IssueAsync(S3Fixture store, string user, string prefix, CredentialOptions? options = null)
    {
        var access = store.Administrator.Access;
        await access.PutRoleAsync(new(user) { Rules = [new("default", Utf8(prefix), KeyRights.Write)] });
        await access.PutUserAsync(user, [user]);
        return await access.CreateCredentialAsync(user, (options ?? new()) with { Kind = CredentialKind.S3Key });
    }
}
