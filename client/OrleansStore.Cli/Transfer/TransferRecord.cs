using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Keys;
using OrleansStore.Client;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Transfer;

/// <summary>
/// A record as one line of JSON: <c>{"keyspace"?,"front"?,"key" or "keyBase64","revision"?,"contentType","expires"?,"lease"?,"leaseEnds"?,"flags"?,
/// "value" or "text"}</c>. The value is in base64.
/// </summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value.</param>
/// <param name="ContentType">The content type; null for none.</param>
internal sealed record TransferRecord(StoreKey Key, ReadOnlyMemory<byte> Value, string? ContentType)
{
    /// <summary>The size limit of a line: the longest value in base64, the longest key with every byte escaped, and a margin for the other members.</summary>
    public const int MaxLineBytes = (4 * ((StoreLimits.MaxValueBytes / 3) + 1)) + (3 * StoreLimits.MaxKeyBytes) + 4096;

    public static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };

    /// <summary>The keyspace or Consul namespace that the record comes from.</summary>
    public string Source { get; init; } = StoreKeyspace.DefaultName;

    /// <summary>Whether another product exported the record. Its <see cref="Source"/> then names no keyspace.</summary>
    public bool IsForeign { get; init; }

    /// <summary>Whether it is the key of a lock in etcd, which no client holds in this store.</summary>
    public bool IsLock { get; init; }

    /// <summary>The revision in the store that exported the record; null if <c>ostore export</c> did not write the line.</summary>
    public Revision? Revision { get; init; }

    /// <summary>When the record expires; null for never.</summary>
    public WallTime? ExpiresAt { get; init; }

    public LeaseId? Lease { get; init; }

    /// <summary>When the record expires in a store that lacks its lease. <see cref="WallTime.Max"/> stands for never, and null for at once.</summary>
    public WallTime? LeaseEnds { get; init; }

    /// <summary>The flags. Only a record of a Consul client has more than 32 bits.</summary>
    public ulong Flags { get; init; }

    public static TransferRecord Of(StoreItem item) => new(item.Key, item.Value, item.ContentType)
    {
        Revision = item.Revision,
        ExpiresAt = item.ExpiresAt is { } end ? new WallTime(end.ToUnixTimeMilliseconds()) : null,
        Lease = item.Lease,
        Flags = item.WideFlags,
    };

    public static TransferRecord Of(BackupRecordEntry entry) => new(entry.Key, entry.Value, entry.ContentType.Length == 0 ? null : entry.ContentType)
    {
        Revision = entry.Revision,
        ExpiresAt = entry.Expires,
        Lease = LeaseId.TryParse(entry.Lease, out var lease) ? lease : null,
        LeaseEnds = entry.LeaseEnds,
        Flags = ((ulong)(entry.UpperFlags ?? 0) << 32) | entry.Flags,
    };

    /// <summary>Returns the record for a store that lacks its lease. It ends when the lease would have; null if that time is unknown.</summary>
    public TransferRecord? WithoutLease() => LeaseEnds is not { } end ? null
        : this with { Lease = null, LeaseEnds = null, ExpiresAt = end == WallTime.Max || ExpiresAt < end ? ExpiresAt : end };

    /// <summary>Writes the record without ending the line.</summary>
    public void Write(Utf8JsonWriter json, bool namesKeyspace, bool asBase64)
    {
        json.WriteStartObject();
        if (namesKeyspace && Source != StoreKeyspace.DefaultName)
        {
            json.WriteString("keyspace"u8, Source);
        }

        if (Key.Namespace == NamespaceId.Fronts)
        {
            json.WriteBoolean("front"u8, true);
        }

        if (asBase64)
        {
            json.WriteBase64String("keyBase64"u8, Key.Bytes.Span);
        }
        else
        {
            json.WriteString("key"u8, KeyText.Encode(Key));
        }

        if (Revision is { Value: not 0 and var revision })
        {
            json.WriteNumber("revision"u8, revision);
        }

        json.WriteString("contentType"u8, ContentType ?? StoreItem.DefaultContentType);
        WriteIfAny(json, "expires"u8, ExpiresAt);
        WriteIfAny(json, "lease"u8, Lease);
        WriteIfAny(json, "leaseEnds"u8, LeaseEnds);
        if (Flags != 0)
        {
            json.WriteNumber("flags"u8, Flags);
        }

        json.WriteBase64String("value"u8, Value.Span);
        json.WriteEndObject();
    }

    /// <summary>Parses a line. The result keeps no reference to the line's memory.</summary>
    /// <param name="line">The line.</param>
    /// <param name="valuesAreText">Whether the member <c>value</c> is plain text instead of base64.</param>
    /// <param name="mayBePlainText">Whether the value could be plain text that happens to be valid base64, in a line that this tool did not write.</param>
    /// <exception cref="FormatException">The line is not a valid record. The message is a clause that gives the reason.</exception>
    public static TransferRecord Parse(ReadOnlyMemory<byte> line, bool valuesAreText, out bool mayBePlainText)
    {
        TextInput.RequireUtf8(line.Span);
        try
        {
            using var json = JsonDocument.Parse(line, Strict);
            return Parse(json.RootElement, valuesAreText, out mayBePlainText);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // InvalidOperationException is thrown when a string with an unpaired surrogate is read, which the parser accepts.
            throw new FormatException($"it is not JSON, or it is truncated ({e.Message})", e);
        }
        catch (UsageException e)
        {
            throw new FormatException(e.Message, e);
        }
    }

    private static TransferRecord Parse(JsonElement json, bool valuesAreText, out bool mayBePlainText)
    {
        if (json.ValueKind != JsonValueKind.Object)
        {
            throw new FormatException("it is not a JSON object");
        }

        foreach (var member in json.EnumerateObject())
        {
            // Reject unknown members, because ignoring them would lose data.
            if (member.Name is not ("keyspace" or "front" or "key" or "keyBase64" or "revision" or "contentType" or "expires" or "lease" or "flags"
                or "leaseEnds" or "value" or "text"))
            {
                throw new FormatException($"'{member.Name}' is not a field of a record");
            }
        }

        var key = (Text(json, "key"), Text(json, "keyBase64")) switch
        {
            ({ } text, null) => KeyText.Parse(text),
            (null, { } text) => KeyText.Parse(text, isBase64: true),
            _ => throw new FormatException("it has no key, or has both \"key\" and \"keyBase64\""),
        };
        var isOfFront = IsOfFront(json);
        key = isOfFront ? new StoreKey(NamespaceId.Fronts, key.Bytes) : key;
        var value = ReadValue(json, valuesAreText);
        var revision = Number(json, "revision", ulong.MaxValue);
        mayBePlainText = !valuesAreText && !isOfFront && revision is null && Member(json, "keyBase64") is null
            && Text(json, "value") is { } written && MayBePlainText(written, value);
        var contentType = Text(json, "contentType");
        return new TransferRecord(key, value, contentType == StoreItem.DefaultContentType ? null : contentType)
        {
            Source = Text(json, "keyspace") ?? StoreKeyspace.DefaultName,
            Revision = revision is { } number ? new Revision(number) : null,
            ExpiresAt = ReadTime(json, "expires"),
            LeaseEnds = ReadTime(json, "leaseEnds"),
            Lease = ReadLease(json),
            Flags = Number(json, "flags", isOfFront ? uint.MaxValue : ulong.MaxValue) ?? 0,
        };
    }

    private static bool IsOfFront(JsonElement json) => Member(json, "front")?.ValueKind switch
    {
        null or JsonValueKind.False => false,
        JsonValueKind.True => Member(json, "lease") is null ? true : throw new FormatException("a record of a front cannot have a lease"),
        _ => throw new FormatException("its front is not true or false"),
    };

    private static void WriteIfAny(Utf8JsonWriter json, ReadOnlySpan<byte> name, object? value)
    {
        if (value is not null)
        {
            json.WriteString(name, value.ToString());
        }
    }

    private static WallTime? ReadTime(JsonElement json, string name) => Text(json, name) is not { } text ? null
        : WallTime.TryParse(text, out var end) && end > WallTime.Zero ? end
        : throw new FormatException($"its expiry time, '{text}', is not a time such as 2026-01-31T12:00:00Z");

    private static LeaseId? ReadLease(JsonElement json) => Text(json, "lease") is not { } text ? null
        : LeaseId.TryParse(text, out var lease) ? lease
        : throw new FormatException($"its lease, '{text}', is not the id of a lease");

    private static byte[] ReadValue(JsonElement json, bool valuesAreText)
    {
        switch (Text(json, "value"), Text(json, "text"))
        {
            case (null, { } text):
                return Encoding.UTF8.GetBytes(text);
            case ({ } text, null) when valuesAreText:
                return Encoding.UTF8.GetBytes(text);
            case ({ } base64, null):
                return Base64.IsValid(base64)
                    ? Convert.FromBase64String(base64)
                    : throw new FormatException("its value is not base64; for plain text, use the field \"text\" or --format ndjson-text");
            case (null, null):
                throw new FormatException("it has no value");
            default:
                throw new FormatException("it has both \"value\" and \"text\"");
        }
    }

    /// <summary>Whether a value that was read as base64 could be plain text. Only padding, or bytes that are text themselves, speak against that.</summary>
    public static bool MayBePlainText(string written, ReadOnlySpan<byte> decoded) =>
        written.Contains(' ') || (!written.TrimEnd().EndsWith('=')
            && (!Utf8.IsValid(decoded) || Encoding.UTF8.GetString(decoded).Any(static each => char.IsControl(each) && !char.IsWhiteSpace(each))));

    // Tools such as jq write null for a member that a record does not have.
    private static JsonElement? Member(JsonElement json, string name) =>
        json.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;

    private static string? Text(JsonElement json, string name) => Member(json, name) is not { } text ? null
        : text.ValueKind == JsonValueKind.String ? text.GetString()
        : throw new FormatException($"its {name} is not a string");

    private static ulong? Number(JsonElement json, string name, ulong max) => Member(json, name) is not { } value ? null
        : JsonNumbers.TryRead(value, out var number) && number <= max ? number
        : throw new FormatException($"its {name}, {value.GetRawText()}, is not a whole number from 0 to {max}");
}
