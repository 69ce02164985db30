using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Parsers.Tests.Targets;

/// <summary>The first byte tells whether the chunk after it is compressed (z). The decoders are called directly, behind the checksum and the hash.</summary>
internal sealed class ChunkTarget : FuzzTarget
{
    private readonly Lazy<(byte[] Plain, ChunkReference Description)> _sample = new(CreateSample);

    public static (byte[] Plain, ChunkReference Description) CreateSample()
    {
        var blob = new ObjectReference(new BackupId(1_800_000_000, 0, 1), 1, new string('a', 64), Bytes: 7777, StoredBytes: 100, Checksum: 1);
        using var builder = new ChunkBuilder(0);
        builder.Add(CreateRecord("a", isExtended: false), null);
        builder.Add(CreateRecord("b", isExtended: true), new BlobReference(blob));
        var description = new ChunkReference(blob with { Bytes = builder.Bytes.Length }, builder.Records, 0, builder.FirstKey.Bytes, builder.Blobs);
        return (builder.Bytes.ToArray(), description);
    }

    protected override byte[][] CreateSeeds()
    {
        using var stored = ObjectCodec.ForWriting(null).Encode(_sample.Value.Plain, []);
        return [[(byte)'p', .. _sample.Value.Plain], [(byte)'z', .. stored.Span]];
    }

    protected override Task ParseAsync(byte[] input)
    {
        var (bytes, description) = (input.Skip(1).ToArray(), _sample.Value.Description);
        if (input is [(byte)'z', ..])
        {
            var plain = new byte[description.Object.Bytes];
            bytes = ObjectCodec.ForWriting(null).TryDecode(bytes, [], plain) ? plain : throw new InvalidDataException("The chunk cannot be expanded.");
        }

        foreach (var record in ChunkDecoder.Decode(bytes, description))
        {
            // The id becomes a part of a path.
            Assert.True(record.Blob is null || BackupId.TryParse(record.Blob.Object.Run.ToString(), out _));
        }

        return Task.CompletedTask;
    }

    private static StoreRecord CreateRecord(string key, bool isExtended) => new()
    {
        Key = StoreKey.FromText(key),
        Value = "value"u8.ToArray(),
        ValueBytes = 5,
        ContentType = "text/plain",
        CreateRevision = new Revision(1),
        ModifyRevision = new Revision(300),
        Version = 2,
        ExpiresAt = isExtended ? new WallTime(1_900_000_000_000) : null,
        LockIndex = isExtended ? ulong.MaxValue : 0,
    };
}
