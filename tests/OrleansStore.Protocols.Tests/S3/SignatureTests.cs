using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Signatures;
using OrleansStore.S3.Targets;

namespace OrleansStore.S3.Tests;

/// <summary>The key and the signatures are the examples of the S3 API reference.</summary>
[Trait("Category", "Unit")]
public sealed class SignatureTests
{
    internal const string Secret = "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY";
    internal const string Scope = "20130524/us-east-1/s3/aws4_request";
    internal const string Stamp = "20130524T000000Z";

    private const string ListSignature = "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7";
    private const string Presigned =
        "/test.txt?X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=AKIAIOSFODNN7EXAMPLE%2F20130524%2Fus-east-1%2Fs3%2Faws4_request"
        + $"&X-Amz-Date={Stamp}&X-Amz-Expires=86400&X-Amz-SignedHeaders=host&X-Amz-Signature=aeeed9bbccd4d02ee5c0109b86d86835f995330da4c265957d157751f604d404";

    private static readonly DateTimeOffset Signed = new(2013, 5, 24, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("/?max-keys=2&prefix=J", ListSignature, true)]
    [InlineData("/?prefix=%4A&max-keys=2", ListSignature, true)]
    [InlineData("/?max-keys=3&prefix=J", ListSignature, false)]
    [InlineData("/?max-keys=2&prefix=J&delimiter", ListSignature, false)]
    [InlineData("//?max-keys=2&prefix=J", ListSignature, false)]
    [InlineData("/?lifecycle", "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543", true)]
    public void Header_CoversThePathAndTheQuery(string target, string signature, bool matches)
    {
        Assert.Equal(matches, Read(WithHeader(signature), target, Signed).Verify(Secret, new()));
        Assert.False(Read(WithHeader(signature), target, Signed).Verify(Secret + "x", new()));
    }

    [Theory]
    [InlineData(15 * 60, null)]
    [InlineData(-15 * 60, null)]
    [InlineData((15 * 60) + 1, "RequestTimeTooSkewed")]
    [InlineData((-15 * 60) - 1, "RequestTimeTooSkewed")]
    public void Header_IsValidWithinFifteenMinutes(int seconds, string? code) =>
        Assert.Equal(code, CodeOf(WithHeader(ListSignature), "/?max-keys=2&prefix=J", Signed.AddSeconds(seconds)));

    [Theory]
    [InlineData("Fri, 24 May 2013 00:00:00 GMT", "SignatureDoesNotMatch")]
    [InlineData("Fri, 24 May 2013 00:00:00 -0000", "SignatureDoesNotMatch")]
    [InlineData("Fri, 24 May 2013 00:00:00 +0100", "RequestTimeTooSkewed")]
    [InlineData("yesterday", "AccessDenied")]
    public void Header_MayHaveItsTimeInTheDateHeader(string date, string code)
    {
        var request = WithHeader(ListSignature);
        request.Headers.Remove("x-amz-date");
        request.Headers.Date = date;
        Assert.Equal(code, CodeOf(request, "/", Signed));
    }

    [Theory]
    [InlineData(86399, null)]
    [InlineData(86400, "AccessDenied")]
    [InlineData(-3600, "AccessDenied")]
    public void Query_IsValidUntilItExpires(int seconds, string? code) => Assert.Equal(code, CodeOf(Request(), Presigned, Signed.AddSeconds(seconds)));

    [Theory]
    [InlineData("Expires=86400", "Expires=604801", "AuthorizationQueryParametersError")]
    [InlineData("Expires=86400", "Expires=-1", "AccessDenied")]
    [InlineData("%2Fs3%2F", "%2Fsqs%2F", "AuthorizationQueryParametersError")]
    [InlineData("%2F20130524", "%2F20130523", "AuthorizationQueryParametersError")]
    [InlineData("=host", "=host%3Bhost", "AuthorizationQueryParametersError")]
    [InlineData("=host", "=range", "AccessDenied")]
    [InlineData("?", "?AWSAccessKeyId=x&", "InvalidArgument")]
    public void Query_IsRefused_WhenMalformed(string text, string replacement, string code) =>
        Assert.Equal(code, CodeOf(Request(), Presigned.Replace(text, replacement, StringComparison.Ordinal), Signed));

    [Fact]
    public void Query_DoesNotAllowUnsignedAmazonHeaders()
    {
        var request = Request();
        request.Headers["x-amz-copy-source"] = "/private/key";
        Assert.Equal("AccessDenied", CodeOf(request, Presigned, Signed));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("&tagging", false)]
    [InlineData("&uploadId=1", false)]
    [InlineData("&x-amz-copy-source=private/key", false)]
    public void Version2_CoversSubresourcesAndAmazonParameters(string added, bool matches)
    {
        var target = "/johnsmith/photos/puppy.jpg?AWSAccessKeyId=AKIAIOSFODNN7EXAMPLE&Signature=NpgCjnDzrM%2BWFzoENXmpNDUsSn8%3D&Expires=1175139620" + added;
        Assert.Equal(matches, Read(Request(), target, DateTimeOffset.FromUnixTimeSeconds(1175139620)).Verify(Secret, new()));
        Assert.Equal("AccessDenied", CodeOf(Request(), target, DateTimeOffset.FromUnixTimeSeconds(1175139621)));
    }

    [Fact]
    public void ChangedTarget_IsRefusedOrMeansTheSame()
    {
        var (random, original) = (new Random(1), S3Target.Parse(Presigned));
        for (var i = 0; i < 3000; i++)
        {
            var at = random.Next(Presigned.Length);
            var text = Presigned.Remove(at, random.Next(2)).Insert(at, random.GetString("%&=/?+;0aF:.", random.Next(3)));
            if (CodeOf(Request(), text, Signed) is null)
            {
                var target = S3Target.Parse(text);
                Assert.Equal(original.Path, target.Path);
                Assert.Equal(original.Query, target.Query);
            }
        }
    }

    [Fact]
    public void Encoding_RoundTripsEveryKey()
    {
        var random = new Random(2);
        for (var i = 0; i < 1000; i++)
        {
            var key = string.Concat(random.GetItems<string>(["a", "/", ".", "%", "+", " ", "?", "&", "\n", "ü", "😀", "%2F", "~"], random.Next(1, 12)));
            var target = S3Target.Parse($"/bucket/{UriText.EncodePath(key)}?prefix={UriText.Encode(key)}");
            Assert.Equal((new ObjectName("bucket", key), key), (target.Object, target["prefix"]));
        }
    }

    [Theory]
    [InlineData("/b/%")]
    [InlineData("/b/%4")]
    [InlineData("/b/%zz")]
    [InlineData("/b/%C3")]
    [InlineData("/b/%ED%A0%80")]
    [InlineData("*")]
    public void Target_IsRefused_WhenItIsNotUtf8(string target) => Assert.Equal("InvalidURI", CodeOf(Request(), target, Signed));

    private static HttpRequest Request()
    {
        var request = new DefaultHttpContext().Request;
        (request.Method, request.Headers.Host) = ("GET", "examplebucket.s3.amazonaws.com");
        return request;
    }

    private static HttpRequest WithHeader(string signature)
    {
        var request = Request();
        request.Headers["x-amz-date"] = Stamp;
        request.Headers["x-amz-content-sha256"] = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
        request.Headers.Authorization =
            $"AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/{Scope},SignedHeaders=host;x-amz-content-sha256;x-amz-date,Signature={signature}";
        return request;
    }

    private static RequestSignature Read(HttpRequest request, string target, DateTimeOffset now) =>
        RequestSignature.Read(request, S3Target.Parse(target), now)!;

    /// <summary>Returns why the request is refused; null if its signature is right.</summary>
    private static string? CodeOf(HttpRequest request, string target, DateTimeOffset now)
    {
        try
        {
            return Read(request, target, now)?.Verify(Secret, new()) == true ? null : "SignatureDoesNotMatch";
        }
        catch (S3Exception refusal)
        {
            return refusal.Error.Code;
        }
    }
}
