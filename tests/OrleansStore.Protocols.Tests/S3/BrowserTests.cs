using System.Net;
using Amazon.S3.Model;
using OrleansStore.S3.Tests.Support;
using static OrleansStore.S3.Tests.Support.S3Fixture;

namespace OrleansStore.S3.Tests;

[Trait("Category", "Integration")]
public sealed class BrowserTests(S3Fixture store) : IClassFixture<S3Fixture>
{
    [Fact]
    public async Task CorsRules_ReplaceTheOriginsOfTheServer_AndCoverErrors()
    {
        var bucket = await store.CreateBucketAsync();
        var endpoint = await store.ServeS3Async(Options with { Limits = Options.Limits with { CorsOrigins = ["https://server.test"] } });
        Assert.Equal("200 https://server.test", await SendAsync(HttpMethod.Options, "https://server.test"));
        Assert.Equal("403 ", await SendAsync(HttpMethod.Options, "https://a.app.test"));

        CORSRule rule = new() { AllowedOrigins = ["https://*.app.test"], AllowedMethods = ["PUT"], AllowedHeaders = ["content-*"] };
        await store.S3.PutCORSConfigurationAsync(bucket, new() { Rules = [rule] });
        Assert.Equal("403 ", await SendAsync(HttpMethod.Options, "https://server.test"));
        Assert.Equal("200 https://a.app.test", await SendAsync(HttpMethod.Options, "https://a.app.test"));
        Assert.Equal("403 ", await SendAsync(HttpMethod.Options, "https://a.app.test", "content-type, x-other"));
        Assert.Equal("400 https://a.app.test", await SendAsync(HttpMethod.Put, "https://a.app.test"));

        async Task<string> SendAsync(HttpMethod method, string origin, string headers = "Content-Type")
        {
            using var request = new HttpRequestMessage(method, $"{endpoint}/{bucket}/k?X-Amz-Credential=malformed")
            {
                Headers = { { "Origin", origin }, { "Access-Control-Request-Method", "PUT" }, { "Access-Control-Request-Headers", headers } },
            };
            using var response = await store.Http.SendAsync(request);
            Assert.Contains("Origin", response.Headers.Vary);
            return $"{(int)response.StatusCode} {(response.Headers.TryGetValues("Access-Control-Allow-Origin", out var values) ? values.Single() : "")}";
        }
    }

    [Fact]
    public async Task Form_StoresItsFile_WithItsTypeAndAcl()
    {
        var bucket = await store.CreateBucketAsync();
        using var form = await CreateFormAsync(bucket, 100_000, "acl", "public-read");

        using var response = await store.Http.PostAsync($"{store.Endpoint}/{bucket}", form);

        Assert.Equal((HttpStatusCode.NoContent, ""), (response.StatusCode, await response.Content.ReadAsStringAsync()));
        Assert.Equal(Bytes(100_000), await store.Http.GetByteArrayAsync(response.Headers.Location));
        Assert.Equal("image/png", (await store.S3.GetObjectMetadataAsync(bucket, "in/a b.png")).Headers.ContentType);
    }

    [Theory]
    [InlineData("EntityTooSmall", 1)]
    [InlineData("EntityTooLarge", 100_001)]
    [InlineData("AccessDenied", 2, "key", "out/a")]
    [InlineData("AccessDenied", 2, "x-amz-meta-unsigned", "a")]
    [InlineData("AccessDenied", 2, "Content-Type", "image/png, text/html")]
    [InlineData("SignatureDoesNotMatch", 2, "policy", "e30=")]
    [InlineData("NotImplemented", 2, "acl", "public-read-write")]
    [InlineData("IncompleteBody", 1000, "acl", "private", 100)]
    public async Task Form_StoresNothing_IfItBreaksItsPolicyOrIsCutOff(string code, int size, string field = "acl", string value = "private", int cut = 0)
    {
        var bucket = await store.CreateBucketAsync();
        using var form = await CreateFormAsync(bucket, size, field, value);
        using var body = new ByteArrayContent((await form.ReadAsByteArrayAsync())[..^cut]) { Headers = { ContentType = form.Headers.ContentType } };

        using var response = await store.Http.PostAsync($"{store.Endpoint}/{bucket}", body);

        Assert.Contains($"<Code>{code}<", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(0, (await store.S3.ListObjectsV2Async(new() { BucketName = bucket })).KeyCount);
    }

    private async Task<MultipartFormDataContent> CreateFormAsync(string bucket, int size, string field, string value)
    {
        var signed = await store.S3.CreatePresignedPostAsync(new()
        {
            BucketName = bucket,
            Key = "in/${filename}",
            Expires = store.Clock.GetUtcNow().UtcDateTime.AddHours(1),
            Conditions =
                [S3PostCondition.ContentLengthRange(2, 100_000), S3PostCondition.StartsWith("Content-Type", "image/"), S3PostCondition.StartsWith("acl", "")],
        });
        var fields = new Dictionary<string, string>(signed.Fields, StringComparer.OrdinalIgnoreCase) { ["Content-Type"] = "image/png", [field] = value };
        var form = new MultipartFormDataContent();
        foreach (var (name, text) in fields)
        {
            form.Add(new StringContent(text), name);
        }

        form.Add(new ByteArrayContent(Bytes(size)), "file", "a b.png");
        return form;
    }
}
