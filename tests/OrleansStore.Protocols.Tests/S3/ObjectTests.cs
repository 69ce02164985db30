using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.S3.Util;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.S3.Tests.Support;
using OrleansStore.TestKit.Processes;
using static OrleansStore.S3.Tests.Support.S3Fixture;

namespace OrleansStore.S3.Tests;

[Trait("Category", "Integration"), Trait("Category", "Quick")]
public sealed class ObjectTests(S3Fixture store) : IClassFixture<S3Fixture>
{
    private AmazonS3Client S3 => store.S3;

    [Fact]
    public async Task Bucket_IsCreatedListedAndDeleted()
    {
        var bucket = await store.CreateBucketAsync("a/b");
        await S3.PutBucketAsync(bucket);
        await S3.InitiateMultipartUploadAsync(bucket, "open");
        Assert.True(await AmazonS3Util.DoesS3BucketExistV2Async(S3, bucket));
        Assert.Contains((await S3.ListBucketsAsync()).Buckets, each => each.BucketName == bucket && each.CreationDate > DateTime.UnixEpoch);
        await RefusedAsync(409, "BucketNotEmpty", S3.DeleteBucketAsync(bucket));

        await AmazonS3Util.DeleteS3BucketWithObjectsAsync(S3, bucket);

        await RefusedAsync(404, "NoSuchBucket", S3.PutObjectAsync(new() { BucketName = bucket, Key = "k", ContentBody = "x" }));
        await RefusedAsync(404, "NoSuchBucket", S3.DeleteObjectAsync(bucket, "k"));
        Assert.False(await AmazonS3Util.DoesS3BucketExistV2Async(S3, bucket));
        await S3.PutBucketAsync(bucket);
        Assert.Null((await S3.ListMultipartUploadsAsync(bucket)).MultipartUploads);
    }

    [Theory]
    [InlineData("ab")]
    [InlineData("Upper")]
    [InlineData("a..b")]
    [InlineData("a-.b")]
    [InlineData("192.168.5.4")]
    public Task Bucket_IsRefused_WhenS3DoesNotAllowItsName(string name) => RefusedAsync(400, "InvalidBucketName", S3.PutBucketAsync(name));

    [Theory]
    [InlineData(0, "CRC32")]
    [InlineData(4096, "SHA1")]
    [InlineData(4097, "SHA256")]
    [InlineData(1 << 20, "CRC32")]
    public async Task Object_ComesBack_WithItsHeadersAndChecksum(int size, string algorithm)
    {
        var (bucket, bytes) = (await store.CreateBucketAsync(), Bytes(size));
        var put = new PutObjectRequest { BucketName = bucket, Key = "a b+ü/%2F?", InputStream = new MemoryStream(bytes), ChecksumAlgorithm = algorithm };
        (put.ContentType, put.Headers.CacheControl, put.Metadata["two-words"]) = ("text/x-test", "max-age=60", "a  b");
        var written = await S3.PutObjectAsync(put);

        var head = await S3.GetObjectMetadataAsync(new() { BucketName = bucket, Key = put.Key, ChecksumMode = ChecksumMode.ENABLED });
        Assert.Equal(bytes, await store.ReadAsync(bucket, put.Key));
        Assert.Equal((size, written.ETag, "text/x-test"), (head.ContentLength, head.ETag, head.Headers.ContentType));
        Assert.Equal(("max-age=60", "a  b"), (head.Headers.CacheControl, head.Metadata["two-words"]));
        Assert.True(string.IsNullOrEmpty(head.Headers.ContentEncoding));
        var expected = ChecksumTests.Of(Checksums.ChecksumAlgorithm.Find(algorithm)!, bytes);
        Assert.Equal(expected.Value, head.ChecksumCRC32 ?? head.ChecksumSHA1 ?? head.ChecksumSHA256);
    }

    [Theory]
    [InlineData("bytes=2-4", 206, "234")]
    [InlineData("bytes=7-", 206, "789")]
    [InlineData("bytes=-2", 206, "89")]
    [InlineData("bytes=-99", 206, "0123456789")]
    [InlineData("bytes=8-99", 206, "89")]
    [InlineData("bytes=4-2", 200, "0123456789")]
    [InlineData("bytes=0-1,4-5", 200, "0123456789")]
    [InlineData("bytes=10-", 416, "InvalidRange")]
    [InlineData("bytes=-0", 416, "InvalidRange")]
    public async Task Range_SelectsBytesAsInS3(string range, int status, string text)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, await PresignAsync(HttpVerb.GET, await store.CreateBucketAsync("0123456789"), "0123456789"));
        request.Headers.TryAddWithoutValidation("Range", range);
        using var response = await store.Http.SendAsync(request);
        var body = await response.Content.ReadAsStringAsync();
        Assert.Equal((status, text), ((int)response.StatusCode, status == 416 ? body.Split('<', '>')[6] : body));
    }

    [Fact]
    public async Task ConditionalWrites_HaveOneWinner()
    {
        var bucket = await store.CreateBucketAsync();
        var first = await RaceAsync(request => request.IfNoneMatch = "*", "first");
        await RaceAsync(request => request.IfMatch = first, "second");
        await RefusedAsync(412, "PreconditionFailed", S3.DeleteObjectAsync(new() { BucketName = bucket, Key = "k", IfMatch = first }));
        await RefusedAsync(404, "NoSuchKey", S3.PutObjectAsync(new() { BucketName = bucket, Key = "none", ContentBody = "x", IfMatch = first }));

        async Task<string> RaceAsync(Action<PutObjectRequest> condition, string round)
        {
            var requests = Enumerable.Range(0, 8).Select(i => new PutObjectRequest { BucketName = bucket, Key = "k", ContentBody = $"{round} {i}" }).ToList();
            requests.ForEach(condition);
            var puts = requests.ConvertAll(request => S3.PutObjectAsync(request));
            await ((Task)Task.WhenAll(puts)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            var winner = Assert.Single(puts, put => put.IsCompletedSuccessfully);
            await Task.WhenAll(puts.Where(put => put != winner).Select(put => RefusedAsync(412, "PreconditionFailed", put)));
            Assert.Equal($"{round} {puts.IndexOf(winner)}", Encoding.UTF8.GetString(await store.ReadAsync(bucket, "k")));
            return (await winner).ETag;
        }
    }

    [Theory]
    [InlineData(10)]
    [InlineData(300_000)]
    public async Task Put_ChangesNothing_WhenAChecksumIsWrong(int size)
    {
        var bucket = await store.CreateBucketAsync("k");
        await RefusedAsync(400, "BadDigest", S3.PutObjectAsync(
            new() { BucketName = bucket, Key = "k", InputStream = new MemoryStream(Bytes(size)), MD5Digest = Convert.ToBase64String(new byte[16]) }));
        Assert.Equal("k"u8.ToArray(), await store.ReadAsync(bucket, "k"));
    }

    [Fact]
    public async Task UnsupportedFeature_IsRefused_AndKeepsTheObject()
    {
        var bucket = await store.CreateBucketAsync("k");
        await RefusedAsync(400, "InvalidRequest", S3.PutObjectLegalHoldAsync(new() { BucketName = bucket, Key = "k", LegalHold = new() { Status = "ON" } }));
        await RefusedAsync(501, "NotImplemented", S3.DeleteBucketWebsiteAsync(bucket));
        await RefusedAsync(501, "NotImplemented", S3.PutObjectAsync(new() { BucketName = bucket, Key = "k", ContentBody = "x", WriteOffsetBytes = 1 }));
        await RefusedAsync(501, "NotImplemented", S3.PutObjectAsync(
            new() { BucketName = bucket, Key = "k", ContentBody = "x", ServerSideEncryptionMethod = ServerSideEncryptionMethod.AES256 }));
        await RefusedAsync(400, "InvalidArgument", S3.DeleteObjectAsync(bucket, "k", "other-version"));
        Assert.Equal("k"u8.ToArray(), await store.ReadAsync(bucket, "k"));
    }

    [Fact]
    public async Task Limits_HaveTheirCodes()
    {
        var bucket = await store.CreateBucketAsync();
        await S3.PutObjectAsync(new() { BucketName = bucket, Key = new string('k', 1023 - bucket.Length), ContentBody = "x" });
        await RefusedAsync(400, "KeyTooLongError", S3.PutObjectAsync(new() { BucketName = bucket, Key = new string('k', 1024 - bucket.Length) }));
        var put = new PutObjectRequest { BucketName = bucket, Key = "k", ContentBody = "x" };
        put.Metadata["a"] = new string('v', 2048);
        await RefusedAsync(400, "MetadataTooLarge", S3.PutObjectAsync(put));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(3, false)]
    public async Task Connection_IsClosed_WhenTheServerSentNoContinue(int size, bool isClosed)
    {
        using var request = new HttpRequestMessage(HttpMethod.Put, await PresignAsync(HttpVerb.PUT, await store.CreateBucketAsync(), "k"));
        (request.Content, request.Headers.ExpectContinue) = (new ByteArrayContent(new byte[size]), true);
        using var response = await store.Http.SendAsync(request);
        Assert.Equal((HttpStatusCode.OK, isClosed), (response.StatusCode, response.Headers.ConnectionClose == true));
    }

    [Fact]
    public async Task Copy_KeepsOrReplacesTheMetadata()
    {
        var bucket = await store.CreateBucketAsync();
        var put = new PutObjectRequest { BucketName = bucket, Key = "a b+ü?", InputStream = new MemoryStream(Bytes(300_000)) };
        put.Metadata["a"] = "1";
        var tag = (await S3.PutObjectAsync(put)).ETag;

        Assert.Equal(tag, (await S3.CopyObjectAsync(bucket, put.Key, bucket, "copy")).ETag);
        Assert.Equal("1", (await S3.GetObjectMetadataAsync(bucket, "copy")).Metadata["a"]);
        await RefusedAsync(400, "InvalidRequest", S3.CopyObjectAsync(bucket, "copy", bucket, "copy"));
        var update = new CopyObjectRequest { SourceBucket = bucket, SourceKey = "copy", DestinationBucket = bucket, DestinationKey = "copy" };
        (update.MetadataDirective, update.Metadata["b"]) = (S3MetadataDirective.REPLACE, "2");
        Assert.Equal(tag, (await S3.CopyObjectAsync(update)).ETag);
        Assert.Equal("x-amz-meta-b", Assert.Single((await S3.GetObjectMetadataAsync(bucket, "copy")).Metadata.Keys));
        Assert.Equal(Bytes(300_000), await store.ReadAsync(bucket, "copy"));
    }

    [Fact]
    public async Task FileOfAnotherInterface_IsAnObject_WhoseTagIsNoMd5()
    {
        var description = new FileDescription { Metadata = new Dictionary<string, string> { ["note"] = "ü\r\nx: y" } };
        await store.ExecuteAsync(new PutFileRequest("Native_Dir/k", new FileBody(new MemoryStream("one"u8.ToArray())), description, FileTerms.None));
        var head = await S3.GetObjectMetadataAsync("Native_Dir", "k");
        Assert.Matches("^\"[0-9a-f]{32}-1\"$", head.ETag);
        Assert.Equal("=?UTF-8?B?w7wNCng6IHk=?=", head.Metadata["note"]);
        Assert.Equal(head.ETag, Assert.Single((await S3.ListObjectsV2Async(new() { BucketName = "Native_Dir" })).S3Objects).ETag);

        await S3.PutObjectAsync(new() { BucketName = "Native_Dir", Key = "k", ContentBody = "two", IfMatch = head.ETag });
        using var file = await store.ExecuteAsync(new OpenFileRequest("Native_Dir/k"));
        Assert.Equal("two"u8.ToArray(), file!.InlineBytes.ToArray());
    }

    [Fact]
    public async Task Metrics_CountRequestsByOperation()
    {
        await store.CreateBucketAsync("k");
        using var http = new StoreClient(store.Addresses[0]) { Token = store.RootToken };

        // A request is counted after its response has been sent.
        await Until.TrueAsync("the request is counted", async () =>
            Regex.IsMatch((await http.SendAsync("GET", "/metrics")).Body, "orleansstore_s3_requests_total{[^}]*operation=\"CreateBucket\""));
    }

    private Task<string> PresignAsync(HttpVerb verb, string bucket, string key) =>
        S3.GetPreSignedURLAsync(new() { Verb = verb, BucketName = bucket, Key = key, Protocol = Protocol.HTTP, Expires = DateTime.UtcNow.AddHours(1) });
}
