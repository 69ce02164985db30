using System.Buffers.Binary;
using System.Text.Json;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Parsers.Tests.Targets;

/// <summary>The input is a stored manifest, or the JSON of a summary and of the other members on two lines. Both forms get correct checksums.</summary>
internal sealed class ManifestTarget : FuzzTarget
{
    // A header may make the decoder reserve up to ManifestFormat.MaxBytes. Such lengths are reduced, so that other allocations stand out.
    private const int MaxStatedBytes = 1024 * 1024;

    protected override byte[][] CreateSeeds()
    {
        var chunk = ChunkTarget.CreateSample().Description;
        var summary = new BackupSummary
        {
            Id = chunk.Object.Run,
            Store = new StoreId(1),
            Base = chunk.Object.Run,
            Time = chunk.Object.Run.Time,
            Keyspaces = ["shop"],
            Records = 2 * chunk.Records,
            Bytes = 1,
            StoredBytes = 1,
            WrittenBytes = 1,
        };
        var keyspace = new BackupKeyspace(1, "shop", 1)
        {
            Policy = new() { Synchronous = ["dc1"], Acknowledge = Acknowledgement.Quorum, History = TimeSpan.FromHours(1) },
            Buckets = [new BackupBucket(0, new BucketPosition(1, 2)) { Chunks = [chunk, chunk with { FirstNamespace = 1 }] }],
        };
        var manifest = new BackupManifest(summary, 1, [keyspace], ["note"]);
        var json = JsonSerializer.SerializeToNode(manifest, ManifestJson.Default.BackupManifest)!.AsObject();
        var firstLine = json["summary"]!.ToJsonString();
        json.Remove("summary");
        return [.. Utf8($"{firstLine}\n{json.ToJsonString()[1..]}"), ManifestFormat.Encode(manifest, ObjectCodec.ForWriting(null))];
    }

    protected override Task ParseAsync(byte[] input)
    {
        var codec = ObjectCodec.ForWriting(null);
        var stored = input is [(byte)'{', ..] ? Wrap(input, codec) : [.. input];
        Repair(stored);
        var manifest = ManifestFormat.Decode(stored, codec);
        var buckets = manifest.Keyspaces.SelectMany(keyspace => keyspace.Buckets).ToList();
        Assert.True(buckets.Sum(bucket => bucket.Bytes) >= 0 && buckets.Sum(bucket => bucket.StoredBytes) >= 0, "A size is negative.");
        Assert.All(buckets.SelectMany(bucket => bucket.Chunks), chunk => Assert.False(chunk.GetFirstKey().IsDefault));
        return Task.CompletedTask;
    }

    protected override bool IsRefusal(Exception failure) => failure is InvalidDataException or NotSupportedException;

    private static byte[] Wrap(byte[] input, ObjectCodec codec)
    {
        var end = Math.Max(Array.IndexOf(input, (byte)'\n'), 0);
        byte[] json = [.. "{\"summary\":"u8, .. input[..end], (byte)',', .. input[end..]];
        using var body = codec.Encode(json, []);
        byte[] stored = [.. "OSBM"u8, 1, .. new byte[19], .. input[..end], 0, 0, 0, 0, .. body.Span, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt32LittleEndian(stored.AsSpan(8), end);
        BinaryPrimitives.WriteInt32LittleEndian(stored.AsSpan(12), json.Length);
        BinaryPrimitives.WriteInt32LittleEndian(stored.AsSpan(20), body.Length);
        return stored;
    }

    // ManifestFormat describes the offsets.
    private static void Repair(Span<byte> stored)
    {
        if (stored.Length < 20)
        {
            return;
        }

        if (BinaryPrimitives.ReadInt32LittleEndian(stored[12..]) is > MaxStatedBytes and <= ManifestFormat.MaxBytes)
        {
            BinaryPrimitives.WriteInt32LittleEndian(stored[12..], MaxStatedBytes);
        }

        Seal(stored[..20]);
        var body = 28L + BinaryPrimitives.ReadUInt32LittleEndian(stored[8..]);
        if (body + sizeof(uint) <= stored.Length)
        {
            Seal(stored[..(int)body]);
            Seal(stored[(int)body..]);
        }
    }

    private static void Seal(Span<byte> part) => BinaryPrimitives.WriteUInt32LittleEndian(part[^4..], Castagnoli.Append(0, part[..^4]));
}
