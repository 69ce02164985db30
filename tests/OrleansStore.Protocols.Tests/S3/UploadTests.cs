using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.S3.Transfer;
using OrleansStore.S3.Tests.Support;
using static OrleansStore.S3.Tests.Support.S3Fixture;

namespace OrleansStore.S3.Tests;

[Trait("Category", "Integration")]
public sealed class UploadTests(S3Fixture store) : IClassFixture<S3Fixture>
{
    private const int PartBytes = 5 << 20;

    private AmazonS3Client S3 => store.S3;

    [Fact]
    public async Task TransferUtility_MakesARoundTripInParts()
    {
        var (bucket, bytes) = (await store.CreateBucketAsync(), Bytes(PartBytes + 99));
        using var folder = new TestFolder();
        using var transfers = new TransferUtility(S3, new TransferUtilityConfig { MinSizeBeforePartUpload = PartBytes });
        await File.WriteAllBytesAsync(folder.Child("up"), bytes);

        await transfers.UploadAsync(new TransferUtilityUploadRequest { FilePath = folder.Child("up"), BucketName = bucket, Key = "k", PartSize = PartBytes });
        await transfers.DownloadWithResponseAsync(folder.Child("down"), bucket, "k");

        Assert.Equal(SHA256.HashData(bytes), SHA256.HashData(await File.ReadAllBytesAsync(folder.Child("down"))));
        Assert.Equal(SHA256.HashData(bytes), SHA256.HashData(await store.ReadAsync(bucket, "k")));
        using var last = await S3.GetObjectAsync(new() { BucketName = bucket, Key = "k", PartNumber = 2 });
        Assert.Equal((2, 99L), (last.PartsCount, last.ContentLength));
        Assert.EndsWith("-2\"", last.ETag, StringComparison.Ordinal);

        var attributes = await S3.GetObjectAttributesAsync(new()
        {
            BucketName = bucket, Key = "k", MaxParts = 1, ObjectAttributes = [ObjectAttributes.ObjectParts, ObjectAttributes.ObjectSize],
        });
        var (parts, first) = (attributes.ObjectParts, Assert.Single(attributes.ObjectParts.Parts));
        Assert.Equal((bytes.Length, 2, true, 1), (attributes.ObjectSize, parts.TotalPartsCount, parts.IsTruncated, parts.NextPartNumberMarker));
        Assert.Equal((1, PartBytes), (first.PartNumber, first.Size));
    }

    [Fact]
    public async Task ObjectThatWasPutWhole_HasAChecksumAndAPrivateAcl_ButNoParts()
    {
        var bucket = await store.CreateBucketAsync();
        var put = await S3.PutObjectAsync(new() { BucketName = bucket, Key = "k", ContentBody = "x", ChecksumAlgorithm = ChecksumAlgorithm.SHA256 });

        var attributes = await S3.GetObjectAttributesAsync(
            new() { BucketName = bucket, Key = "k", ObjectAttributes = [ObjectAttributes.ObjectParts, ObjectAttributes.Checksum, ObjectAttributes.ETag] });
        var acl = await S3.GetObjectAclAsync(new() { BucketName = bucket, Key = "k" });

        Assert.Equal((put.ChecksumSHA256, put.ETag.Trim('"')), (attributes.Checksum.ChecksumSHA256, attributes.ETag));
        Assert.Null(attributes.ObjectParts?.Parts);
        Assert.Null(attributes.ObjectSize);
        Assert.Equal(S3Permission.FULL_CONTROL, Assert.Single(acl.Grants).Permission);
        await RefusedAsync(404, "NoSuchKey", S3.GetObjectAclAsync(new() { BucketName = bucket, Key = "missing" }));
    }

    [Fact]
    public async Task Upload_SurvivesWrongCompletions_AndRepeatsItsAnswer()
    {
        var bucket = await store.CreateBucketAsync("0123456789");
        var id = (await S3.InitiateMultipartUploadAsync(new() { BucketName = bucket, Key = "k", ChecksumAlgorithm = ChecksumAlgorithm.CRC32 })).UploadId;
        var one = new PartETag(await S3.UploadPartAsync(
            new() { BucketName = bucket, Key = "k", UploadId = id, PartNumber = 1, InputStream = new MemoryStream(Bytes(10)) }));
        var two = new PartETag(await S3.CopyPartAsync(new()
        {
            SourceBucket = bucket, SourceKey = "0123456789", DestinationBucket = bucket, DestinationKey = "k", UploadId = id,
            PartNumber = 2, FirstByte = 3, LastByte = 5,
        }));

        Assert.Equal("10 3", string.Join(' ', (await S3.ListPartsAsync(bucket, "k", id)).Parts.Select(part => part.Size)));
        await RefusedAsync(400, "EntityTooSmall", CompleteAsync("k", one, two));
        await RefusedAsync(400, "InvalidPart", CompleteAsync("k", new PartETag(1, two.ETag)));
        await RefusedAsync(400, "InvalidPart", CompleteAsync("k", new PartETag(3, two.ETag)));
        await RefusedAsync(400, "InvalidPartOrder", CompleteAsync("k", two, two));
        await RefusedAsync(404, "NoSuchUpload", CompleteAsync("other", two));
        var (first, second) = (await CompleteAsync("k", two), await CompleteAsync("k", two));
        await RefusedAsync(404, "NoSuchUpload", S3.AbortMultipartUploadAsync(bucket, "k", id));

        Assert.EndsWith("-1", first.ChecksumCRC32, StringComparison.Ordinal);
        Assert.Equal((first.ETag, first.ChecksumCRC32), (second.ETag, second.ChecksumCRC32));
        Assert.Equal("345"u8.ToArray(), await store.ReadAsync(bucket, "k"));

        Task<CompleteMultipartUploadResponse> CompleteAsync(string key, params PartETag[] parts) =>
            S3.CompleteMultipartUploadAsync(new() { BucketName = bucket, Key = key, UploadId = id, PartETags = [.. parts] });
    }
}
