using OrleansStore.Files.Contents;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Tests.Records;

public sealed class RecordCodecTests
{
    private static readonly StoreFileInfo Sample = new()
    {
        Path = "a/b",
        Size = 0x0102,
        Revision = new Revision(7),
        Modified = DateTimeOffset.FromUnixTimeMilliseconds(0x0304),
        ContentType = "t",
        Crc32C = 0x05060708,
        Content = new ContentId(new UInt128(0xABCD000000000000, 9)),
        HasLayout = true,
        Metadata = new Dictionary<string, string> { ["k"] = "é" },
        Attributes = new ProtocolAttributes { EntityTag = "e", Checksum = "c", Headers = new Dictionary<string, string> { ["h"] = "v" } },
    };

    private static readonly BlockRecord Block =
        new(new BlockId(1), 2, new byte[] { 3 }, [new BlockCopy(new DatacenterId(4), new DiskId(5), new CopyId(6, new WallTime(7)), IsDamaged: true)]);

    [Fact]
    public void StoredFormats_KeepTheirBytes()
    {
        const string header = "01013F00" + "0201000000000000" + "ABCD0000000000000000000000000009" + "0403000000000000" + "08070605"
            + "0100" + "01006B" + "0200C3A9" + "010065" + "010063" + "0100" + "010068" + "010076";
        Assert.Equal(header + "FF", Convert.ToHexString(FileRecordLayout.Encode(Sample, [0xFF])));
        Assert.Equal(
            "01" + "0100000000000000" + "02000000" + "0103" + "0400" + "0500000000000000" + "0600000000000000" + "0700000000000000" + "01",
            Convert.ToHexString(Block.Encode()));
        Assert.Equal("01" + "0100000000000000" + "0200000000000000", Convert.ToHexString(new PartLayout([(1, 2)]).Encode()));
        Assert.Equal(
            "0101" + "0100000000000000" + "0200000000000000" + "010001" + "70" + "74" + "FF",
            Convert.ToHexString(new TrashEntry(new WallTime(1), "p"u8.ToArray(), new Revision(2), "t", new byte[] { 0xFF }) { IsDropping = true }.Encode()));
        Assert.Equal(
            "62" + "ABCD0000000000000000000000000009" + "0000000000000001" + "0000000000000002",
            Convert.ToHexString(ContentKeys.Block(Sample.Content, 1, 2).Bytes.Span));
    }

    [Fact]
    public void Name_SurvivesEncoding_ForRandomDescriptions()
    {
        var random = new Random(1);
        for (var round = 0; round < 500; round++)
        {
            var file = Sample with
            {
                Size = random.NextInt64(FileLimits.MaxFileBytes),
                Metadata = Enumerable.Range(0, random.Next(5)).ToDictionary(number => $"n{number}", _ => Text()),
                Attributes = new ProtocolAttributes { EntityTag = Text(), Checksum = Text() },
            };
            var tail = new byte[random.Next(20)];
            random.NextBytes(tail);

            var value = FileRecordLayout.Encode(file, tail);
            var decoded = FileRecordLayout.Decode(file.Path, FileRecordLayout.HeaderOf(value).Span, file.ContentType, file.Revision);

            Assert.Equal(file.Metadata, decoded.Metadata);
            Assert.Equal((file.Attributes.EntityTag, file.Attributes.Checksum), (decoded.Attributes.EntityTag, decoded.Attributes.Checksum));
            Assert.Equal(file, decoded with { Metadata = file.Metadata, Attributes = file.Attributes });
            Assert.Equal(tail, FileRecordLayout.TailOf(value).ToArray());
        }

        string Text() => string.Concat(Enumerable.Range(0, random.Next(12)).Select(_ => char.ConvertFromUtf32(random.Next(0xD000))));
    }

    [Fact]
    public void Decoders_RefuseDamagedValues_OnlyWithInvalidData()
    {
        var header = FileRecordLayout.Encode(Sample, []);
        (byte[] Value, Action<byte[]> Decode)[] codecs =
        [
            (header, value => FileRecordLayout.Decode("p", value, string.Empty, default)),
            (Block.Encode(), value => BlockRecord.Decode(value)),
            (new PartLayout([(1, 2)]).Encode(), value => PartLayout.Decode(value)),
            (new TrashEntry(default, "p"u8.ToArray(), default, "t", header).Encode(), value => TrashEntry.Decode(value).ToFile()),
        ];
        var random = new Random(2);
        foreach (var (value, decode) in codecs)
        {
            var failures = Enumerable.Range(0, 300).Select(_ =>
            {
                var damaged = value[..(random.Next(3) == 0 ? random.Next(1, value.Length) : value.Length)];
                damaged[random.Next(damaged.Length)] = (byte)random.Next(256);
                return Record.Exception(() => decode(damaged));
            }).OfType<Exception>().ToList();

            Assert.NotEmpty(failures);
            Assert.All(failures, failure => Assert.IsType<InvalidDataException>(failure));
        }
    }

    [Fact]
    public void Checksums_CanBeConcatenated_AtAnySplit()
    {
        var random = new Random(3);
        for (var round = 0; round < 200; round++)
        {
            var bytes = new byte[random.Next(5000)];
            random.NextBytes(bytes);
            var split = random.Next(bytes.Length + 1);

            var joined = Castagnoli.Concatenate(
                Castagnoli.Append(0, bytes.AsSpan(..split)), Castagnoli.Append(0, bytes.AsSpan(split..)), bytes.Length - split);

            Assert.Equal(Castagnoli.Append(0, bytes), joined);
        }
    }
}
