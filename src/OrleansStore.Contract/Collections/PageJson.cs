using System.Collections.Immutable;
using System.Text.Json;
using OrleansStore.Indexes;

namespace OrleansStore.Contract.Collections;

/// <summary>Converts an <see cref="IndexPage"/> to and from a <see cref="QueryAnswer"/>, token by token. Documents are copied without being decoded.</summary>
internal static class PageJson
{
    // A document lies in an item, in the array of items, in the page.
    private static readonly JsonReaderOptions ReaderOptions = new() { MaxDepth = IndexLimits.MaxDepth + 3 };

    /// <summary>Begins a page. <see cref="WriteDocument"/> and <see cref="WriteEnd"/> follow.</summary>
    public static void WriteStart(Utf8JsonWriter writer)
    {
        writer.WriteStartObject();
        writer.WriteStartArray("items"u8);
    }

    /// <summary>Writes a document whose value is known to be JSON, as that of every entry in an index is.</summary>
    public static void WriteDocument(Utf8JsonWriter writer, StoreRecord record)
    {
        var key = record.Key.Bytes.Span;
        Span<byte> encoded = stackalloc byte[3 * key.Length];
        writer.WriteStartObject();
        writer.WriteString("id"u8, DocumentIds.Of(record.Key));
        writer.WriteString("key"u8, encoded[..PercentEncoding.Encode(key, encoded)]);
        writer.WriteNumber("revision"u8, record.ModifyRevision.Value);
        TransactionWriter.WriteIfAny(writer, "expires"u8, record.ExpiresAt?.ToString());
        TransactionWriter.WriteIfAny(writer, "lease"u8, record.Owner is { Kind: RecordOwnerKind.Lease } owner ? new LeaseId(owner.Id).ToString() : null);
        writer.WritePropertyName("document"u8);
        writer.WriteRawValue(Utf8Text.WithoutMark(record.Value.Span), skipInputValidation: true);
        writer.WriteEndObject();
    }

    /// <summary>Ends a page with the members that follow its documents.</summary>
    public static void WriteEnd(Utf8JsonWriter writer, IndexPage page)
    {
        writer.WriteEndArray();
        writer.WriteString("next"u8, page.Cursor);
        if (page.Count is { } count)
        {
            writer.WriteNumber("count"u8, count);
        }

        if (page.Guard is { } guard)
        {
            writer.WritePropertyName("guard"u8);
            TransactionWriter.WriteGuard(writer, guard);
        }

        writer.WriteEndObject();
    }

    /// <summary>Reads a page, and keeps no reference to the body. The records have only a key, value, last revision, expiry and lease.</summary>
    /// <exception cref="JsonException">The body is not a page.</exception>
    public static IndexPage Read(ReadOnlySpan<byte> body)
    {
        try
        {
            return ReadPage(body);
        }
        catch (Exception reason) when (reason is InvalidOperationException or FormatException)
        {
            throw new JsonException("A member of the page has the wrong type.", reason);
        }
    }

    private static IndexPage ReadPage(ReadOnlySpan<byte> body)
    {
        var reader = new Utf8JsonReader(body, ReaderOptions);
        var (page, hasNext) = (new IndexPage(default, null), false);
        for (Enter(ref reader, JsonTokenType.StartObject); TryReadName(ref reader, out var name); reader.Skip())
        {
            hasNext |= name.SequenceEqual("next"u8);
            page = name.SequenceEqual("items"u8) ? page with { Documents = ReadDocuments(ref reader, body) }
                : name.SequenceEqual("next"u8) ? page with { Cursor = reader.GetString() }
                : name.SequenceEqual("count"u8) ? page with { Count = reader.GetInt64() }
                : name.SequenceEqual("guard"u8) ? page with { Guard = TransactionReader.ReadCompare(ReadRaw(ref reader, body)) }
                : page;
        }

        // A page that does not say whether it is the last one would end a query too early.
        return hasNext && !page.Documents.IsDefault ? page : throw new JsonException("The page has no 'items' or no 'next'.");
    }

    private static ImmutableArray<StoreRecord> ReadDocuments(ref Utf8JsonReader reader, ReadOnlySpan<byte> body)
    {
        var documents = ImmutableArray.CreateBuilder<StoreRecord>();
        for (Enter(ref reader, JsonTokenType.StartArray); reader.Read() && reader.TokenType != JsonTokenType.EndArray;)
        {
            documents.Add(ReadDocument(ref reader, body));
        }

        return documents.DrainToImmutable();
    }

    private static StoreRecord ReadDocument(ref Utf8JsonReader reader, ReadOnlySpan<byte> body)
    {
        (StoreKey Key, ulong Revision, byte[]? Value, WallTime? Expiry, LeaseId? Lease) item = default;
        for (Enter(ref reader, JsonTokenType.StartObject); TryReadName(ref reader, out var name); reader.Skip())
        {
            item.Key = name.SequenceEqual("key"u8) ? ValueText.ParseKey(reader.GetString() ?? "") : item.Key;
            item.Revision = name.SequenceEqual("revision"u8) ? reader.GetUInt64() : item.Revision;
            item.Value = name.SequenceEqual("document"u8) ? ReadRaw(ref reader, body).ToArray() : item.Value;
            item.Expiry = name.SequenceEqual("expires"u8) ? ValueText.ParseTime(reader.GetString() ?? "") : item.Expiry;
            item.Lease = name.SequenceEqual("lease"u8) ? ValueText.ParseLease(reader.GetString() ?? "") : item.Lease;
        }

        return item is not { Key.IsDefault: false, Revision: > 0, Value: { } value }
            ? throw new JsonException("An item of the page has no key, revision or document.")
            : new StoreRecord
            {
                Key = item.Key,
                Value = value,
                ValueBytes = value.Length,
                CreateRevision = Revision.None,
                ModifyRevision = new Revision(item.Revision),
                Version = 0,
                ExpiresAt = item.Expiry,
                Owner = item.Lease?.Owner,
            };
    }

    private static void Enter(ref Utf8JsonReader reader, JsonTokenType type)
    {
        if ((reader.TokenType == JsonTokenType.None && !reader.Read()) || reader.TokenType != type)
        {
            throw new JsonException($"The page has an unexpected {reader.TokenType} at byte {reader.TokenStartIndex}.");
        }
    }

    // Moves to the value of the next member, or returns false at the end of the object.
    private static bool TryReadName(scoped ref Utf8JsonReader reader, out ReadOnlySpan<byte> name)
    {
        var isName = reader.Read() && reader.TokenType == JsonTokenType.PropertyName;
        name = reader.ValueSpan;
        return isName && reader.Read();
    }

    private static ReadOnlySpan<byte> ReadRaw(scoped ref Utf8JsonReader reader, ReadOnlySpan<byte> body)
    {
        var start = (int)reader.TokenStartIndex;
        reader.Skip();
        return body[start..(int)reader.BytesConsumed];
    }
}
