using System.Text.Json;

namespace OrleansStore.Client.Http.Answers;

/// <summary>One page of a scan.</summary>
/// <param name="Items">The records in the order of their keys.</param>
/// <param name="Next">The cursor of the next page; null on the last page.</param>
/// <param name="LostBuckets">The number of buckets that the page lacks because none of their datacenters is reachable.</param>
internal sealed record ScannedPage(IReadOnlyList<StoreItem> Items, string? Next, int LostBuckets = 0)
{
    /// <summary>The history that a scan of deleted records could not read; null if it read all of it.</summary>
    public HistoryGap? Gap { get; init; }

    /// <summary>Reads the body of an answer.</summary>
    /// <param name="body">The body; nothing of it is kept.</param>
    /// <param name="includesValues">Whether every item must have its value.</param>
    /// <exception cref="FormatException">The response has the wrong format.</exception>
    /// <exception cref="JsonException">It is not JSON.</exception>
    public static ScannedPage Read(ReadOnlySpan<byte> body, bool includesValues)
    {
        List<StoreItem>? items = null;
        string? next = null;
        var hasNext = false;
        var lostBuckets = 0;
        HistoryGap? gap = null;
        var reader = new Utf8JsonReader(body);
        JsonFields.Open(ref reader);
        while (JsonFields.Next(ref reader))
        {
            if (reader.ValueTextEquals("items"u8))
            {
                items = ReadItems(ref reader, includesValues);
            }
            else if (reader.ValueTextEquals("next"u8))
            {
                next = JsonFields.TextOrNull(ref reader);
                hasNext = true;
            }
            else if (reader.ValueTextEquals("lostBuckets"u8))
            {
                lostBuckets = (int)JsonFields.Number(ref reader, int.MaxValue);
            }
            else if (reader.ValueTextEquals("incompleteBuckets"u8))
            {
                gap = gap.GetValueOrDefault() with { Buckets = (int)JsonFields.Number(ref reader, int.MaxValue) };
            }
            else if (reader.ValueTextEquals("completeSince"u8))
            {
                gap = gap.GetValueOrDefault() with { CompleteSince = new WallTime(JsonFields.ToTime(JsonFields.Text(ref reader)).ToUnixTimeMilliseconds()) };
            }
            else
            {
                JsonFields.Skip(ref reader);
            }
        }

        // A page that does not say whether it is the last one would end a scan too early.
        return items is not null && hasNext
            ? new ScannedPage(items, next, lostBuckets) { Gap = gap }
            : throw new FormatException("The page has no 'items' or no 'next'.");
    }

    /// <summary>Reads an array of records.</summary>
    private static List<StoreItem> ReadItems(ref Utf8JsonReader reader, bool includesValues)
    {
        List<StoreItem> items = [];
        JsonFields.OpenArray(ref reader);
        for (JsonFields.Advance(ref reader); reader.TokenType != JsonTokenType.EndArray; JsonFields.Advance(ref reader))
        {
            items.Add(reader.TokenType == JsonTokenType.StartObject ? ReadItem(ref reader, includesValues) : throw JsonFields.Unexpected(ref reader));
        }

        return items;
    }

    private static StoreItem ReadItem(ref Utf8JsonReader reader, bool includesValues)
    {
        StoreKey key = default;
        ulong? revision = null;
        int? size = null;
        byte[]? value = null;
        DateTimeOffset? expiresAt = null;
        LeaseId? lease = null;
        var flags = 0UL;
        var contentType = StoreItem.DefaultContentType;
        while (JsonFields.Next(ref reader))
        {
            if (reader.ValueTextEquals("key"u8))
            {
                key = ReadKey(ref reader);
            }
            else if (reader.ValueTextEquals("revision"u8))
            {
                revision = JsonFields.Number(ref reader);
            }
            else if (reader.ValueTextEquals("size"u8))
            {
                size = (int)JsonFields.Number(ref reader, int.MaxValue);
            }
            else if (reader.ValueTextEquals("contentType"u8))
            {
                contentType = ReadContentType(ref reader);
            }
            else if (reader.ValueTextEquals("expires"u8))
            {
                expiresAt = JsonFields.ToTime(JsonFields.Text(ref reader));
            }
            else if (reader.ValueTextEquals("lease"u8))
            {
                lease = JsonFields.Lease(ref reader);
            }
            else if (reader.ValueTextEquals("flags"u8) || reader.ValueTextEquals("wideFlags"u8))
            {
                flags |= JsonFields.Number(ref reader, reader.ValueTextEquals("flags"u8) ? uint.MaxValue : ulong.MaxValue);
            }
            else if (reader.ValueTextEquals("value"u8))
            {
                JsonFields.Advance(ref reader);
                value = reader.TokenType == JsonTokenType.String ? reader.GetBytesFromBase64() : throw JsonFields.Unexpected(ref reader);
            }
            else
            {
                JsonFields.Skip(ref reader);
            }
        }

        if (key.IsDefault || revision is null || size is null || (includesValues && value?.Length != size))
        {
            throw new FormatException("An item of the page has no key, revision or size, or its value does not have that size.");
        }

        return new StoreItem(key, new Revision(revision.Value), value, size.Value, contentType) { ExpiresAt = expiresAt, Lease = lease, WideFlags = flags };
    }

    private static StoreKey ReadKey(ref Utf8JsonReader reader)
    {
        JsonFields.Advance(ref reader);
        return reader.TokenType != JsonTokenType.String || reader.ValueIsEscaped
            ? throw JsonFields.Unexpected(ref reader)
            : KeyText.Decode(reader.ValueSpan);
    }

    // Reuse the string of the usual content type.
    private static string ReadContentType(ref Utf8JsonReader reader)
    {
        JsonFields.Advance(ref reader);
        return reader.TokenType != JsonTokenType.String ? throw JsonFields.Unexpected(ref reader)
            : reader.ValueTextEquals(StoreItem.DefaultContentType) ? StoreItem.DefaultContentType
            : reader.GetString()!;
    }
}
