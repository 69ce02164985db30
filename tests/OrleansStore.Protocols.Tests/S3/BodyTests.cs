using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Signatures;
using OrleansStore.S3.Xml;

namespace OrleansStore.S3.Tests;

[Trait("Category", "Property")]
public sealed class BodyTests
{
    private const string SignedTrailer = "STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER";
    private const string UnsignedTrailer = "STREAMING-UNSIGNED-PAYLOAD-TRAILER";

    // The example of a chunked upload with a trailer in the S3 API reference.
    private const string Seed = "106e2a8a18243abcf37539882f36619c00e2dfc72633413f02d3b74544bfeb8e";
    private static readonly string Content = new('a', 66560);
    private static readonly string Example =
        $"10000;chunk-signature=b474d8862b1487a5145d686f57f013e54db672cee1c953b3010fb58501ef5aa2\r\n{Content[..65536]}\r\n"
        + $"400;chunk-signature=1c1344b170168f8e65b41376b44b20fe354e373826ccbbe2c1d40a8cae51e5c7\r\n{Content[..1024]}\r\n"
        + "0;chunk-signature=2ca2aba2005185cf7159c6277faf83795951dd77a3a99e6e65d5c9f85863f992\r\n"
        + "x-amz-checksum-crc32c:sOO8/Q==\r\nx-amz-trailer-signature:d81f82fc3505edab99d459891051a732e8730629a2e4a59689829ca17fe2e435\r\n\r\n";

    [Theory]
    [InlineData(7)]
    [InlineData(4096)]
    [InlineData(1 << 20)]
    public async Task SignedChunks_AreDecoded_HoweverTheyArrive(int bufferSize) => Assert.Equal(Content, await ReadAsync(Example, SignedTrailer, bufferSize));

    [Fact]
    public async Task Trailer_MayHaveTheEmptyLineOfMinioClients() =>
        Assert.Equal(Content, await ReadAsync(Example.Replace("Q==\r\n", "Q==\n\r\n", StringComparison.Ordinal), SignedTrailer));

    [Theory]
    [InlineData("a\r\n400", "b\r\n400", "SignatureDoesNotMatch")]
    [InlineData("=2ca2", "=3ca2", "SignatureDoesNotMatch")]
    [InlineData("sOO8", "tOO8", "SignatureDoesNotMatch")]
    [InlineData("x-amz-checksum-crc32c:sOO8/Q==\r\n", "", "SignatureDoesNotMatch")]
    [InlineData("\r\n400;", "\r\n3ff;", "IncompleteBody")]
    [InlineData("10000;", "ffffffffffffffff;", "IncompleteBody")]
    [InlineData("\r\n\r\n", "\r\nmore:1\r\n", "MalformedTrailerError")]
    public async Task SignedChunks_AreRefused_WhenChanged(string text, string replacement, string code) =>
        Assert.Equal(code, await ReadAsync(Example.Replace(text, replacement, StringComparison.Ordinal), SignedTrailer));

    [Fact]
    public async Task ChangedOrShortenedBody_IsRefusedOrGivesTheSameBytes()
    {
        const string Wire = "4\r\n1234\r\n5\r\n56789\r\n0\r\nx-amz-checksum-crc32c:4waSgw==\r\n\r\n";
        Assert.Equal("123456789", await ReadAsync(Wire, UnsignedTrailer, length: 9));
        var random = new Random(1);
        for (var i = 0; i < 1500; i++)
        {
            var at = random.Next(Wire.Length);
            var wire = i % 5 == 0 ? Wire[..at] : Wire.Remove(at, random.Next(2)).Insert(at, random.GetString("0159f-;:\r\n\0", random.Next(3)));
            Assert.Contains(
                await ReadAsync(wire, UnsignedTrailer, bufferSize: random.Next(1, 40), length: 9),
                (string[])["123456789", "IncompleteBody", "BadDigest", "MalformedTrailerError"]);
        }
    }

    [Fact]
    public async Task Body_Fails_WhenTheSenderIsSilent()
    {
        var time = new FakeTimeProvider();
        await using var body = new VerifiedBody(new PlainPayload(new WireReader(new Pipe().Reader, time), sha256: null), new BodyClaims());
        var reading = body.ReadAsync(new byte[1]).AsTask();
        time.Advance(WireReader.StallTimeout);
        Assert.Equal("RequestTimeout", (await Assert.ThrowsAsync<S3Exception>(() => reading)).Error.Code);
    }

    [Theory]
    [InlineData("<Delete>", 1, "MalformedXML")]
    [InlineData("<Delete>&#xD800;</Delete>", 1, "MalformedXML")]
    [InlineData("<Other/>", 1, "MalformedXML")]
    [InlineData("<!DOCTYPE Delete [<!ENTITY a 'b'>]><Delete>&a;</Delete>", 1, "MalformedXML")]
    [InlineData("<?xml version='1.0' encoding='nonsense'?><Delete/>", 1, "MalformedXML")]
    [InlineData("<Delete>", 100_000, "MalformedXML")]
    [InlineData("<Delete>", 600_000, "MaxMessageLengthExceeded")]
    public async Task Xml_IsRefused_WhenMalformedOrTooLarge(string text, int count, string code)
    {
        using var body = new MemoryStream(Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat(text, count))));
        Assert.Equal(code, (await Assert.ThrowsAsync<S3Exception>(() => S3Xml.ReadAsync(body, "Delete", default))).Error.Code);
    }

    [Fact]
    public async Task ChangedXml_IsRefusedOrCanBeRepeated()
    {
        const string Text =
            "<?xml version='1.0' encoding='UTF-8'?><Delete xmlns='a' xmlns:b='c'><Object><b:Key>&#x1;&amp;<![CDATA[k]]></b:Key></Object></Delete>";
        var (random, accepted) = (new Random(1), 0);
        for (var i = 0; i < 1000; i++)
        {
            var bytes = Encoding.UTF8.GetBytes(Text);
            bytes[random.Next(bytes.Length)] = i % 2 == 0 ? (byte)random.Next(256) : bytes[random.Next(bytes.Length)];
            var failure = await Record.ExceptionAsync(async () =>
                S3Xml.Write(S3Xml.Element("Key", (await S3Xml.ReadAsync(new MemoryStream(bytes), "Delete", default))!.Value)));
            Assert.True(failure is null or S3Exception, $"{failure}");
            accepted += failure is null ? 1 : 0;
        }

        Assert.InRange(accepted, 10, 500);
    }

    [Theory]
    [InlineData(" ")]
    [InlineData("a\r\nb\t")]
    [InlineData("\u0001<&>\"'\uffff😀")]
    public async Task Xml_KeepsEveryKey(string key)
    {
        using var body = new MemoryStream(S3Xml.Write(S3Xml.Element("Delete", S3Xml.Element("Key", key))).ToArray());
        Assert.Equal(key, (await S3Xml.ReadAsync(body, "Delete", default))!.Text("Key"));
    }

    /// <summary>Returns the decoded body, or the code of the error.</summary>
    private static async Task<string> ReadAsync(string wire, string kind, int bufferSize = 4096, int length = 66560)
    {
        var headers = new HeaderDictionary
        {
            ["x-amz-content-sha256"] = kind,
            ["x-amz-decoded-content-length"] = $"{length}",
            ["x-amz-trailer"] = "x-amz-checksum-crc32c",
        };
        var signer = new Signer(new SigningKeys().Get(SignatureTests.Secret, SignatureTests.Scope), SignatureTests.Stamp, SignatureTests.Scope);
        var pipe = PipeReader.Create(new MemoryStream(Encoding.ASCII.GetBytes(wire)), new(bufferSize: bufferSize, minimumReadSize: 1));
        var payload = BodyClaims.OpenPayload(headers, new WireReader(pipe, TimeProvider.System), new ChunkSignatures(signer, Seed));
        await using var body = new VerifiedBody(payload, BodyClaims.Read(headers));
        try
        {
            using var reader = new StreamReader(body, leaveOpen: true);
            return await reader.ReadToEndAsync();
        }
        catch (S3Exception refusal)
        {
            return refusal.Error.Code;
        }
    }
}
