using System.Text;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Signatures;
using OrleansStore.S3.Targets;

namespace OrleansStore.Parsers.Tests.Targets;

/// <summary>The input is a request target and its headers, one on each line.</summary>
internal sealed class S3SignatureTarget : S3RequestTarget
{
    protected override byte[][] CreateSeeds()
    {
        var query = $"X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential={Uri.EscapeDataString($"key/{Scope}")}&X-Amz-Date={Stamp}"
            + "&X-Amz-Expires=60&X-Amz-SignedHeaders=host&x-amz-meta-a=b";
        return Utf8(
            WithHeader($"host:localhost\nx-amz-date:{Stamp}\n", "host;x-amz-date"),
            WithHeader("date:Thu, 01 Jan 2026 00:00:00 GMT\nhost:localhost\n", "date;host"),
            $"/bucket/a%20b?{query}&X-Amz-Signature={Sign(query, "host:localhost\n", "host")}\nhost:localhost",
            "/bucket/key?AWSAccessKeyId=key&Expires=2000000000&uploadId=1&x-amz-meta-a=b&Signature=r3GNWUCnVIuk8odSQYn8s25wQmg%3D");
    }

    protected override Task ParseAsync(byte[] input)
    {
        var lines = Encoding.UTF8.GetString(input).Split('\n');
        var signature = RequestSignature.Read(CreateRequest(lines.Skip(1)), S3Target.Parse(lines[0]), new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
        return signature is not null && signature.Verify(Secret, new SigningKeys())
            ? Task.CompletedTask
            : throw S3Error.SignatureDoesNotMatch.With("The signature is missing or wrong.");
    }

    private static string WithHeader(string headers, string names) => $"/bucket/a%20b?partNumber=1\n{headers}x-amz-content-sha256:UNSIGNED-PAYLOAD\n"
        + $"authorization:AWS4-HMAC-SHA256 Credential=key/{Scope}, SignedHeaders={names}, Signature={Sign("partNumber=1", headers, names)}";

    private static string Sign(string query, string headers, string names) =>
        CreateSigner().Sign("AWS4-HMAC-SHA256", Hash($"PUT\n/bucket/a%20b\n{query}\n{headers}\n{names}\nUNSIGNED-PAYLOAD"));
}
