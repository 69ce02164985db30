using System.Buffers.Binary;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Archive.Manifests;

namespace OrleansStore.Archive.Objects;

/// <summary>The stored form of a manifest. The decoding methods throw <see cref="InvalidDataException"/> for damage.</summary>
/// <remarks>
/// <code>
/// offset  0   4 bytes  "OSBM"
///         4   4        version of the format: 4 if a keyspace grows, else 3 if a bucket has layers, else 2 if there are versioned directories, else 1
///         8   4        s: length of the summary
///        12   4        length of the manifest's JSON
///        16   4        CRC-32C of the 16 bytes before
///        20   4        b: length of the body
///        24   s        summary, as JSON
///      24+s   4        CRC-32C of all bytes before
///      28+s   b        body: the manifest's JSON as an object, with the first 20 bytes as associated data
///    28+s+b   4        CRC-32C of the body
/// </code>
/// Numbers are little-endian. The body repeats the summary, so encryption authenticates it.
/// </remarks>
internal static class ManifestFormat
{
    /// <summary>The limit of a manifest's JSON. It suffices for about a million chunks.</summary>
    public const int MaxBytes = 512 * 1024 * 1024;

    private const int Version = 1;
    private const int VersioningVersion = 2;
    private const int LayersVersion = 3;
    private const int GrowingVersion = 4;
    private const int PrefixBytes = 20;
    private const int HeadBytes = 24;
    private const int MaxSummaryBytes = 4 * 1024 * 1024;

    private static ReadOnlySpan<byte> Magic => "OSBM"u8;

    public static byte[] Encode(BackupManifest manifest, ObjectCodec codec)
    {
        var summary = JsonSerializer.SerializeToUtf8Bytes(manifest.Summary, ManifestJson.Default.BackupSummary);
        var json = Serialize(manifest);
        if (json.Length > MaxBytes)
        {
            throw new StoreException(ErrorCode.ValueTooLarge, $"The manifest of the backup has {json.Length} bytes, but at most {MaxBytes} are allowed.");
        }

        Span<byte> prefix = stackalloc byte[PrefixBytes];
        Magic.CopyTo(prefix);
        BinaryPrimitives.WriteInt32LittleEndian(prefix[4..], VersionOf(manifest));
        BinaryPrimitives.WriteInt32LittleEndian(prefix[8..], summary.Length);
        BinaryPrimitives.WriteInt32LittleEndian(prefix[12..], json.Length);
        Seal(prefix);

        using var body = codec.Encode(json, prefix, isRare: true);
        var bodyOffset = HeadBytes + summary.Length + sizeof(uint);
        var stored = new byte[bodyOffset + body.Length + sizeof(uint)];
        prefix.CopyTo(stored);
        BinaryPrimitives.WriteInt32LittleEndian(stored.AsSpan(PrefixBytes), body.Length);
        summary.CopyTo(stored.AsSpan(HeadBytes));
        Seal(stored.AsSpan(0, bodyOffset));
        body.Span.CopyTo(stored.AsSpan(bodyOffset));
        Seal(stored.AsSpan(bodyOffset));
        return stored;
    }

    /// <summary>Returns how many bytes <see cref="DecodeSummary"/> needs.</summary>
    /// <exception cref="NotSupportedException">A later release wrote the manifest.</exception>
    public static int SummaryEnd(ReadOnlySpan<byte> start)
    {
        Require(start.Length >= HeadBytes && start.StartsWith(Magic) && IsSealed(start[..PrefixBytes]), "its header is not valid");
        if (NumberAt(start, 4) is var version and not (>= Version and <= GrowingVersion))
        {
            throw new NotSupportedException($"it has format version {version}, and this release reads up to version {GrowingVersion}");
        }

        Require(NumberAt(start, 8) is > 0 and <= MaxSummaryBytes && NumberAt(start, 12) is > 0 and <= MaxBytes, "its header has an invalid length");
        return HeadBytes + NumberAt(start, 8) + sizeof(uint);
    }

    /// <summary>Returns the summary, the length of the whole stored manifest, and that of its JSON.</summary>
    public static (BackupSummary Summary, int StoredBytes, int JsonBytes) DecodeSummary(ReadOnlySpan<byte> start)
    {
        var end = SummaryEnd(start);
        Require(start.Length >= end && IsSealed(start[..end]), "its summary is truncated or altered");
        Require(NumberAt(start, PrefixBytes) is > 0 and <= MaxBytes, "its header has an invalid length");
        var summary = Parse(start[HeadBytes..(end - sizeof(uint))], ManifestJson.Default.BackupSummary);
        Require(HasNoNull(summary.Keyspaces) && HasNoNull(summary.ShortHistory), "its summary lists a keyspace without a name");
        return (summary, end + NumberAt(start, PrefixBytes) + sizeof(uint), NumberAt(start, 12));
    }

    /// <summary>Decodes a whole manifest, and overwrites the stored bytes while doing so.</summary>
    public static BackupManifest Decode(Memory<byte> stored, ObjectCodec codec)
    {
        var bodyOffset = SummaryEnd(stored.Span);
        Require(stored.Length == DecodeSummary(stored.Span).StoredBytes && IsSealed(stored.Span[bodyOffset..]), "it is truncated or altered");

        var json = new byte[NumberAt(stored.Span, 12)];
        Require(codec.TryDecode(stored[bodyOffset..^sizeof(uint)], stored.Span[..PrefixBytes], json), "it cannot be decoded");
        var manifest = Parse(json, ManifestJson.Default.BackupManifest);
        var summary = JsonSerializer.SerializeToUtf8Bytes(DecodeSummary(stored.Span).Summary, ManifestJson.Default.BackupSummary);
        var repeated = JsonSerializer.SerializeToUtf8Bytes(manifest.Summary, ManifestJson.Default.BackupSummary);
        Require(summary.AsSpan().SequenceEqual(repeated), "its summary differs from its content");
        Require(manifest.Keyspaces.All(IsValid), "it lists an invalid keyspace, bucket or chunk");
        Require(manifest.Keyspaces.Sum(keyspace => keyspace.Buckets.Sum(bucket => bucket.Records)) == manifest.Summary.Records, "its counts differ");
        Require(HasNoNull(manifest.Notes), "one of its notes is null");
        return manifest;
    }

    // A release that ignored the mark would restore a growing keyspace with one bucket as one that can never split.
    private static int VersionOf(BackupManifest manifest) =>
        manifest.Keyspaces.Any(static each => each.Grows) ? GrowingVersion
        : manifest.Keyspaces.SelectMany(static each => each.Buckets).Any(static each => each.Layers is not null) ? LayersVersion
        : manifest.Keyspaces.Any(static each => each.Versioning is not null) ? VersioningVersion
        : Version;

    // The serializer's own buffers would take up to four times the size of the result, and stay in the pool.
    private static ReadOnlySpan<byte> Serialize(BackupManifest manifest)
    {
        var estimate = manifest.Keyspaces.SelectMany(keyspace => keyspace.Buckets).Sum(ManifestLimit.SizeOf);
        using var json = new MemoryStream((int)Math.Min(estimate, MaxBytes));
        JsonSerializer.Serialize(json, manifest, ManifestJson.Default.BackupManifest);
        return json.GetBuffer().AsSpan(0, (int)json.Length);
    }

    private static bool IsValid(BackupKeyspace? keyspace) =>
        keyspace is { Policy: not null, Buckets: { } buckets } && buckets.Count == keyspace.BucketCount
        && HasNoNull(keyspace.Policy.Synchronous) && HasNoNull(keyspace.Policy.Asynchronous)
        && VersionRules.Decode(keyspace.Versioning) is not null
        && buckets.Index().All(each => each.Item?.Number == each.Index && IsValid(each.Item));

    private static bool IsValid(BackupBucket bucket) =>
        bucket.Layers is null or { Count: > 0 and <= BackupBucket.MaxLayers } && bucket.Levels.All(static chunks => chunks?.All(IsValid) == true)
        && (bucket.Layers is null
            ? bucket.VisibleRecords is null
            : bucket.VisibleRecords >= 0 && bucket.VisibleRecords <= bucket.AllChunks.Sum(static chunk => (long)chunk.Records))
        && bucket.Basis?.PreparedKeys?.All(static key => key?.IsValid() == true) != false;

    private static bool IsValid(ChunkReference? chunk) =>
        chunk is { Records: > 0, FirstKey.Length: > 0 } && chunk.FirstKey.Length <= new NamespaceId(chunk.FirstNamespace).MaxKeyBytes
        && chunk.Object.IsValid() && chunk.Blobs.IsValid();

    // The serializer does not check the items of a list for null.
    private static bool HasNoNull(IEnumerable<string?>? texts) => texts is null || texts.All(text => text is not null);

    private static T Parse<T>(ReadOnlySpan<byte> json, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(json, type) ?? throw new InvalidDataException("its JSON is null");
        }
        catch (JsonException malformed)
        {
            throw new InvalidDataException($"its JSON is not valid at {malformed.Path}", malformed);
        }
    }

    private static int NumberAt(ReadOnlySpan<byte> bytes, int offset) => BinaryPrimitives.ReadInt32LittleEndian(bytes[offset..]);

    private static void Seal(Span<byte> part) => BinaryPrimitives.WriteUInt32LittleEndian(part[^sizeof(uint)..], Castagnoli.Append(0, part[..^sizeof(uint)]));

    private static bool IsSealed(ReadOnlySpan<byte> part) =>
        BinaryPrimitives.ReadUInt32LittleEndian(part[^sizeof(uint)..]) == Castagnoli.Append(0, part[..^sizeof(uint)]);

    private static void Require(bool condition, string damage)
    {
        if (!condition)
        {
            throw new InvalidDataException(damage);
        }
    }
}
