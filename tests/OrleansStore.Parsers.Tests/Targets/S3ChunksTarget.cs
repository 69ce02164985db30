using System.IO.Pipelines;
using System.Text;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Signatures;

namespace OrleansStore.Parsers.Tests.Targets;

/// <summary>The input is headers, an empty line, and a body. The body arrives in small pieces, so that lines span several reads.</summary>
internal sealed class S3ChunksTarget : S3RequestTarget
{
    protected override byte[][] CreateSeeds()
    {
        const string start = "x-amz-decoded-content-length:5\nx-amz-content-sha256:STREAMING-";
        const string announced = "-TRAILER\nx-amz-trailer:x-amz-checksum-crc32\n\n";
        const string trailer = "x-amz-checksum-crc32:NhCmhg==";
        var signer = CreateSigner();
        var first = signer.Sign("AWS4-HMAC-SHA256-PAYLOAD", $"seed\n{Hash("")}\n{Hash("hello")}");
        var last = signer.Sign("AWS4-HMAC-SHA256-PAYLOAD", $"{first}\n{Hash("")}\n{Hash("")}");
        var ofTrailer = signer.Sign("AWS4-HMAC-SHA256-TRAILER", $"{last}\n{Hash(trailer + "\n")}");
        var chunks = $"5;chunk-signature={first}\r\nhello\r\n0;chunk-signature={last}\r\n";
        return Utf8(
            $"{start}UNSIGNED-PAYLOAD{announced}2\r\nhe\r\n3\r\nllo\r\n0\r\n{trailer}\r\n\r\n",
            $"{start}AWS4-HMAC-SHA256-PAYLOAD\n\n{chunks}\r\n",
            $"{start}AWS4-HMAC-SHA256-PAYLOAD{announced}{chunks}{trailer}\r\nx-amz-trailer-signature:{ofTrailer}\r\n\r\n",
            $"content-length:5\ncontent-md5:XUFAKrxLKna5cZ2REBfFkg==\n{trailer}\nx-amz-content-sha256:{Hash("hello")}\n\nhello");
    }

    protected override async Task ParseAsync(byte[] input)
    {
        var parts = Encoding.Latin1.GetString(input).Split("\n\n", 2);
        var headers = CreateRequest(parts[0].Split('\n')).Headers;
        var claims = BodyClaims.Read(headers);
        var pipe = PipeReader.Create(new MemoryStream(Encoding.Latin1.GetBytes(parts[^1])), new StreamPipeReaderOptions(bufferSize: 16, minimumReadSize: 1));
        var payload = BodyClaims.OpenPayload(headers, new WireReader(pipe, TimeProvider.System), new ChunkSignatures(CreateSigner(), "seed"));
        await using var body = new VerifiedBody(payload, claims);
        await body.CopyToAsync(Stream.Null);
        Assert.True(claims.Length is null || claims.Length == body.Position, "A body of another length than the stated one was accepted.");
    }
}
