using System.Text;
using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Manifests;
using OrleansStore.Contract.Multiplexing;
using OrleansStore.Parsers.Tests.Targets;
using OrleansStore.S3.Xml;

namespace OrleansStore.Parsers.Tests;

[Trait("Category", "Unit")]
public sealed class MalformedInputTests
{
    [Theory]
    [InlineData("00010101", -1, "host", "has expired")]
    [InlineData("20260101", 60, "host;Host", "different names")]
    public void PresignedUrl_IsRefused(string day, int expires, string names, string reason) => AssertRefused(
        "s3-signature",
        $"/bucket/key?X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=key/{day}/local/s3/aws4_request&X-Amz-Date={day}T000000Z"
        + $"&X-Amz-Expires={expires}&X-Amz-SignedHeaders={names}&X-Amz-Signature=0",
        reason);

    [Fact]
    public void Xml_IsRefusedInBoundedMemory_WhenOneElementHasManyAttributes() =>
        AssertRefused("s3-xml", $"<Delete{string.Concat(Enumerable.Range(0, 90_000).Select(i => $" a{i}=''"))}/>", "attributes");

    [Fact]
    public async Task Xml_KeepsItsTextButSharesNoNames()
    {
        var bytes = """<Delete xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><Invented/><Key> <![CDATA[<]]><!-- c -->&#1; </Key></Delete>"""u8.ToArray();
        var first = await S3Xml.ReadAsync(new MemoryStream(bytes), "Delete", CancellationToken.None);
        var second = await S3Xml.ReadAsync(new MemoryStream(bytes), "Delete", CancellationToken.None);

        Assert.Equal(" <\u0001 ", first!.Text("Key"));
        Assert.NotSame(first!.Elements().First().Name, second!.Elements().First().Name);
    }

    [Theory]
    [InlineData(MessageHead.MaxHeaders, true)]
    [InlineData(MessageHead.MaxHeaders + 1, false)]
    [InlineData(2000, false)]
    public void Head_HasALimitedNumberOfHeaders(int count, bool isValid)
    {
        var writer = new HeadWriter(new byte[MessageHead.MaxBytes]);
        List<byte> payload = [1, 1, 0, (byte)'/'];
        for (var i = 0; i < count; i++)
        {
            writer.WriteHeader("Content-Type", "a");
            payload.AddRange([1, 1, 0, (byte)'a']);
        }

        Assert.Equal(isValid, writer.TryFinish(out _));
        Assert.Equal(isValid, FuzzTarget.All["frames"].Run(FramesTarget.Encode(FrameKind.Request, 1, [.. payload, 0])) is null);
    }

    [Fact]
    public void Head_IsRefused_WhenAHeaderHasNoName()
    {
        byte[] payload = [1, 1, 0, (byte)'/', MessageHead.OtherName, 0, 0, 0, 0, MessageHead.EndOfHeaders];

        Assert.NotNull(FuzzTarget.All["frames"].Run(FramesTarget.Encode(FrameKind.Request, 1, payload)));
    }

    [Fact]
    public void Transaction_IsRefused_WhenNestedDeeply() =>
        AssertRefused("etcd-json", "t" + string.Concat(Enumerable.Repeat("""{"success":[{"request_txn":""", 500)), "depth");

    [Theory]
    [InlineData("7777", "9000000000000000000", "invalid keyspace, bucket or chunk")]
    [InlineData("7777", "-7777", "invalid keyspace, bucket or chunk")]
    [InlineData("[\"dc1\"]", "[null]", "invalid keyspace")]
    [InlineData("[\"shop\"]", "[null]", "without a name")]
    [InlineData("[\"note\"]", "[null]", "notes")]
    public void Manifest_IsDamaged_WhenAValueIsImpossible(string valid, string invalid, string reason)
    {
        var json = Encoding.UTF8.GetString(FuzzTarget.All["backup-manifest"].AcceptedSeeds[0]);
        AssertRefused("backup-manifest", json.Replace(valid, invalid, StringComparison.Ordinal), reason);
    }

    [Fact]
    public void Chunk_IsRefusedInBoundedMemory_WhenTheManifestOverstatesItsRecords()
    {
        var (plain, description) = (new byte[ObjectReference.MaxBytes], ChunkTarget.CreateSample().Description with { Records = int.MaxValue });
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Throws<InvalidDataException>(() => ChunkDecoder.Decode(plain, description));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, FuzzTarget.MaxAllocatedBytes);
    }

    private static void AssertRefused(string target, string input, string reason) =>
        Assert.Contains(reason, FuzzTarget.All[target].Run(Encoding.UTF8.GetBytes(input))?.Message, StringComparison.Ordinal);
}
