using Amazon.S3.Model;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.S3.Tests.Support;

namespace OrleansStore.S3.Tests;

[Trait("Category", "Integration")]
public sealed class ListingTests(S3Fixture store) : IClassFixture<S3Fixture>
{
    private static readonly string[] Keys = ["/top", "a-b", "a-c-d", "a.b", "a/", "a/1", "a/2", "a/x/3", "a0", "ab/3", "b/1", "b/2"];

    // Other servers have repeated a token with another delimiter (MinIO 20682), lost the prefix "/" (MinIO 21446), ended early under a partial prefix
    // (SeaweedFS 10652), skipped a directory after start-after (versitygw 1275), and reported a last page as truncated (versitygw 816).
    [Theory]
    [InlineData("", "", "")]
    [InlineData("", "/", "")]
    [InlineData("", "-", "")]
    [InlineData("a", "", "")]
    [InlineData("a", "/", "a")]
    [InlineData("", "/", "a/1")]
    [InlineData("a/", "/", "")]
    [InlineData("", "/x/", "a.")]
    public async Task Pages_HaveEveryEntryOnce_InAllThreeForms(string prefix, string delimiter, string after)
    {
        var bucket = await store.CreateBucketAsync(Keys[1..]);
        await store.ExecuteAsync(new PutFileRequest($"{bucket}/{Keys[0]}", new FileBody(Stream.Null), FileDescription.None, FileTerms.None));
        var expected = Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal))
            .Select(key => delimiter.Length > 0 && key.IndexOf(delimiter, prefix.Length, StringComparison.Ordinal) is >= 0 and var at
                ? key[..(at + delimiter.Length)]
                : key)
            .Distinct().Where(entry => string.CompareOrdinal(entry, after) > 0).ToList();
        var pages = store.S3.Paginators;

        var second = pages.ListObjectsV2(new() { BucketName = bucket, Prefix = prefix, Delimiter = delimiter, StartAfter = after, MaxKeys = 1 });
        Assert.Equal(expected, await second.Responses.Select(page => Only(page.S3Objects, page.CommonPrefixes)).ToListAsync());
        var first = pages.ListObjects(new() { BucketName = bucket, Prefix = prefix, Delimiter = delimiter, Marker = after, MaxKeys = 1 });
        Assert.Equal(expected, await first.Responses.Select(page => Only(page.S3Objects, page.CommonPrefixes)).ToListAsync());
        var versions = pages.ListVersions(new() { BucketName = bucket, Prefix = prefix, Delimiter = delimiter, KeyMarker = after, MaxKeys = 1 });
        Assert.Equal(expected, await versions.Responses.Select(page => Only(page.Versions, page.CommonPrefixes)).ToListAsync());
    }

    [Fact]
    public async Task Uploads_AreListedInPages_WithADelimiter()
    {
        var bucket = await store.CreateBucketAsync();
        await Task.WhenAll("a a d/1 d/2 e".Split(' ').Select(key => store.S3.InitiateMultipartUploadAsync(bucket, key)));
        var pages = store.S3.Paginators.ListMultipartUploads(new() { BucketName = bucket, Delimiter = "/", MaxUploads = 1 }).Responses;
        var entries = await pages.Select(page => page.MultipartUploads?.Single().Key ?? page.CommonPrefixes.Single()).ToListAsync();
        Assert.Equal("a a d/ e", string.Join(' ', entries));
    }

    private static string Only(IEnumerable<S3Object>? objects, List<string>? prefixes) =>
        (objects ?? []).Select(each => each.Key).Concat(prefixes ?? []).Single();
}
