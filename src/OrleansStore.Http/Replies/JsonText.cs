using System.Text.Json;
using OrleansStore.Contract;

namespace OrleansStore.Http.Replies;

/// <summary>Writes the JSON members that several responses share.</summary>
internal static class JsonText
{
    /// <summary>Writes a member with a percent-encoded key.</summary>
    public static void WriteKey(Utf8JsonWriter writer, ReadOnlySpan<byte> name, StoreKey key)
    {
        Span<byte> text = stackalloc byte[3 * StoreLimits.MaxKeyBytes];
        writer.WriteString(name, text[..PercentEncoding.Encode(key.Bytes.Span, text)]);
    }

    /// <summary>Writes a key that the caller may not know yet, together with its <see cref="PlainText"/>.</summary>
    public static void WriteListedKey(Utf8JsonWriter writer, StoreKey key)
    {
        WriteKey(writer, "key"u8, key);
        if (PlainText.Of(key) is { } text)
        {
            writer.WriteString("keyText"u8, text);
        }
    }

    /// <summary>Writes the members that describe a record in a listing, except its value.</summary>
    public static void WriteRecord(Utf8JsonWriter writer, StoreRecord record)
    {
        WriteListedKey(writer, record.Key);
        writer.WriteNumber("revision"u8, record.ModifyRevision.Value);
        writer.WriteNumber("size"u8, record.ValueBytes);
        writer.WriteString("contentType"u8, Texts.OfContentType(record.ContentType));
        WriteOptionalMembers(writer, record);
    }

    /// <summary>Writes the expiry time, the lease and the flags of a record, each only if it is set.</summary>
    public static void WriteOptionalMembers(Utf8JsonWriter writer, StoreRecord record)
    {
        WriteExpiry(writer, record.ExpiresAt);
        if (record.Owner is { Kind: RecordOwnerKind.Lease } owner)
        {
            writer.WriteString("lease"u8, new LeaseId(owner.Id).ToString());
        }

        if (record.Flags != 0)
        {
            writer.WriteNumber("flags"u8, record.Flags);
        }

        if (record.WideFlags > uint.MaxValue)
        {
            writer.WriteNumber("wideFlags"u8, record.WideFlags);
        }
    }

    /// <summary>Writes the members that every response to a write contains.</summary>
    public static void WriteResultMembers(Utf8JsonWriter writer, WriteResult result, BucketId bucket, string requestId)
    {
        writer.WriteNumber("revision"u8, result.Revision.Value);
        writer.WriteNumber("bucket"u8, bucket.Packed);
        writer.WriteNumber("durability"u8, result.DurableCopies);
        writer.WriteString("requestId"u8, requestId);
    }

    /// <summary>Writes the expiry time of a record, if it has one.</summary>
    public static void WriteExpiry(Utf8JsonWriter writer, WallTime? expiresAt)
    {
        if (expiresAt is { } end)
        {
            writer.WriteString("expires"u8, end.ToString());
        }
    }

    /// <summary>Writes one outcome per operation.</summary>
    public static void WriteOperations(Utf8JsonWriter writer, WriteResult result)
    {
        writer.WriteStartArray("operations"u8);
        foreach (var outcome in result.Operations)
        {
            writer.WriteStringValue(WireNames.Of(outcome));
        }

        writer.WriteEndArray();
    }
}
