using System.Text;
using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Configuration;
using OrleansStore.S3.Cors;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Forms;
using OrleansStore.S3.Lifecycle;
using OrleansStore.S3.Policies;
using OrleansStore.S3.Xml;

namespace OrleansStore.Parsers.Tests.Targets;

/// <summary>The input is a configuration of lifecycle, CORS or object lock, or the policy of a bucket or a form. Its first bytes tell which.</summary>
internal sealed class S3SettingsTarget : FuzzTarget
{
    protected override byte[][] CreateSeeds() => Utf8(
        "<L><Rule><Filter><And><Prefix>a</Prefix><Tag><Key>k</Key><Value>v</Value></Tag></And></Filter><Status>Enabled</Status>"
        + "<Expiration><Date>2030-01-01T00:00:00Z</Date></Expiration>"
        + "<NoncurrentVersionExpiration><NewerNoncurrentVersions>2</NewerNoncurrentVersions></NoncurrentVersionExpiration></Rule></L>",
        "<O><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>9</Days></DefaultRetention></Rule></O>",
        """{"Statement":{"Effect":"Allow","Principal":"*","Action":"s3:ListBucket","Resource":"arn:aws:s3:::b","Condition":"""
        + """{"StringLike":{"s3:prefix":"a*"}}}}""",
        "<C><CORSRule><AllowedOrigin>a*</AllowedOrigin><AllowedMethod>GET</AllowedMethod><MaxAgeSeconds>1</MaxAgeSeconds></CORSRule></C>",
        """{"Statement":[{"Effect":"Allow","Principal":{"AWS":["*"]},"Action":["s3:GetObject"],"Resource":"arn:aws:s3:::b/*"}],"Version":"2012-10-17"}""",
        """{"expiration":"2030-01-01T00:00:00.000Z","conditions":[{"bucket":"b"},["starts-with","$key",""],["content-length-range",0,9]]}""");

    protected override async Task ParseAsync(byte[] input)
    {
        switch (Encoding.UTF8.GetString(input))
        {
            case [_, 'L', ..]:
                _ = LifecycleRule.ReadAll((await S3Xml.ReadAsync(new MemoryStream(input), "L", CancellationToken.None))!);
                break;
            case [_, 'O', ..]:
                Assert.True(VersioningHandler.ReadLock((await S3Xml.ReadAsync(new MemoryStream(input), "O", CancellationToken.None))!).IsValid());
                break;
            case [_, 'C', ..]:
                _ = CorsRule.ReadAll((await S3Xml.ReadAsync(new MemoryStream(input), "C", CancellationToken.None))!);
                break;
            case [_, _, 'S', ..] text:
                _ = S3Policy.Parse(text);
                break;
            default:
                FormPolicy.Parse(Convert.ToBase64String(input)).Require(new HeaderDictionary(), "b", DateTimeOffset.UnixEpoch);
                break;
        }
    }

    protected override bool IsRefusal(Exception failure) => failure is S3Exception { Error.Status: not 500 };
}
