using System.Collections.Immutable;
using System.Text.Json;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Watches;

/// <summary>Reads the events of a watch, each an object on a line.</summary>
internal static class WatchLine
{
    // The empty record that parsing fills in, member by member.
    private static readonly StoreRecord EmptyRecord = new()
    {
        Key = default,
        ValueBytes = 0,
        CreateRevision = Revision.None,
        ModifyRevision = Revision.None,
        Version = 0
    };

    /// <summary>Reads one line.</summary>
    /// <returns>Null for an event that this release does not know.</returns>
    /// <exception cref="FormatException">The line is not an event.</exception>
    /// <exception cref="JsonException">The line is not JSON.</exception>
    /// <exception cref="StoreException">The line says that the watch has failed for good.</exception>
    public static WatchEvent? Read(ReadOnlySpan<byte> line)
    {
        var reader = new Utf8JsonReader(line);
        string? name = null, token = null, detail = null, code = null;
        var (bucket, revision, oldest, time) = (default(BucketId), Revision.None, Revision.None, WallTime.Zero);
        ImmutableArray<RecordChange> changes = [];
        JsonFields.Open(ref reader);
        while (JsonFields.Next(ref reader))
        {
            if (reader.ValueTextEquals("event"u8))
            {
                name = JsonFields.Text(ref reader);
            }
            else if (reader.ValueTextEquals("token"u8))
            {
                token = JsonFields.Text(ref reader);
            }
            else if (reader.ValueTextEquals("bucket"u8))
            {
                bucket = BucketId.TryUnpack(JsonFields.Number(ref reader), out var id) ? id
                    : throw new FormatException("A watch event has an invalid bucket id.");
            }
            else if (reader.ValueTextEquals("revision"u8))
            {
                revision = new Revision(JsonFields.Number(ref reader));
            }
            else if (reader.ValueTextEquals("oldest"u8))
            {
                oldest = new Revision(JsonFields.Number(ref reader));
            }
            else if (reader.ValueTextEquals("time"u8))
            {
                time = new WallTime(JsonFields.ToTime(JsonFields.Text(ref reader)).ToUnixTimeMilliseconds());
            }
            else if (reader.ValueTextEquals("detail"u8))
            {
                detail = JsonFields.Text(ref reader);
            }
            else if (reader.ValueTextEquals("code"u8))
            {
                code = JsonFields.Text(ref reader);
            }
            else if (reader.ValueTextEquals("changes"u8))
            {
                changes = ReadChanges(ref reader);
            }
            else
            {
                JsonFields.Skip(ref reader);
            }
        }

        if (name == "failed")
        {
            throw new StoreException(WireNames.ParseErrorCode(code) ?? ErrorCode.BadRequest, detail ?? "The store has ended the watch.");
        }

        return KindOf(name) is { } kind
            ? new WatchEvent(kind)
            {
                Token = token,
                Bucket = bucket,
                Changes = kind == WatchEventKind.Change ? new RevisionChanges(revision, time, changes) : null,
                Oldest = oldest,
                Detail = detail,
            }
            : null;
    }

    private static WatchEventKind? KindOf(string? name) => name switch
    {
        "open" => WatchEventKind.Open,
        "change" => WatchEventKind.Change,
        "listed" => WatchEventKind.Listed,
        "progress" => WatchEventKind.Progress,
        "compacted" => WatchEventKind.Compacted,
        "unavailable" => WatchEventKind.Unavailable,
        null => throw new FormatException("A watch event has no name."),
        _ => null,
    };

    private static ImmutableArray<RecordChange> ReadChanges(ref Utf8JsonReader reader)
    {
        var changes = ImmutableArray.CreateBuilder<RecordChange>();
        JsonFields.OpenArray(ref reader);
        JsonFields.Advance(ref reader);
        while (reader.TokenType == JsonTokenType.StartObject)
        {
            changes.Add(ReadChange(ref reader));
            JsonFields.Advance(ref reader);
        }

        return reader.TokenType == JsonTokenType.EndArray ? changes.DrainToImmutable() : throw JsonFields.Unexpected(ref reader);
    }

    private static RecordChange ReadChange(ref Utf8JsonReader reader)
    {
        string? type = null;
        StoreKey key = default;
        StoreRecord? previous = null;
        StoreFileInfo? file = null;
        var record = EmptyRecord;
        while (JsonFields.Next(ref reader))
        {
            if (reader.ValueTextEquals("type"u8))
            {
                type = JsonFields.Text(ref reader);
            }
            else if (reader.ValueTextEquals("key"u8))
            {
                JsonFields.Advance(ref reader);
                key = KeyText.Decode(System.Text.Encoding.UTF8.GetBytes(reader.GetString() ?? string.Empty));
            }
            else if (reader.ValueTextEquals("path"u8))
            {
                key = FileLimits.KeyOf(FileText.ParsePath(JsonFields.Text(ref reader)));
            }
            else if (reader.ValueTextEquals("file"u8))
            {
                file = JsonSerializer.Deserialize(ref reader, ContractJson.TypeOf<FileEntry>())?.ToInfo();
            }
            else if (reader.ValueTextEquals("previous"u8))
            {
                previous = ReadPrevious(ref reader);
            }
            else
            {
                record = ReadMember(ref reader, record);
            }
        }

        var kind = type switch
        {
            "put" => RecordChangeKind.Put,
            "delete" => RecordChangeKind.Delete,
            "expire" => RecordChangeKind.Expire,
            _ => throw new FormatException($"A change has the unknown type '{type}'. Upgrade the client."),
        };
        key = key.IsDefault ? throw new FormatException("A change has no key.") : key;
        return new RecordChange(kind, key, record.ModifyRevision, kind == RecordChangeKind.Put ? record with { Key = key } : null)
        {
            Previous = previous is null ? null : previous with { Key = key },
            File = file,
        };
    }

    private static StoreRecord ReadPrevious(ref Utf8JsonReader reader)
    {
        var record = EmptyRecord;
        JsonFields.Open(ref reader);
        while (JsonFields.Next(ref reader))
        {
            record = ReadMember(ref reader, record);
        }

        return record;
    }

    /// <summary>Reads one member of the record after or before a change.</summary>
    private static StoreRecord ReadMember(ref Utf8JsonReader reader, StoreRecord record)
    {
        if (reader.ValueTextEquals("revision"u8))
        {
            return record with { ModifyRevision = new Revision(JsonFields.Number(ref reader)) };
        }

        if (reader.ValueTextEquals("createRevision"u8))
        {
            return record with { CreateRevision = new Revision(JsonFields.Number(ref reader)) };
        }

        if (reader.ValueTextEquals("version"u8))
        {
            return record with { Version = JsonFields.Number(ref reader) };
        }

        if (reader.ValueTextEquals("value"u8))
        {
            JsonFields.Advance(ref reader);
            var value = reader.GetBytesFromBase64();
            return record with { Value = value, ValueBytes = value.Length };
        }

        if (reader.ValueTextEquals("size"u8))
        {
            return record with { ValueBytes = (int)JsonFields.Number(ref reader, int.MaxValue) };
        }

        if (reader.ValueTextEquals("contentType"u8))
        {
            return record with { ContentType = JsonFields.Text(ref reader) };
        }

        if (reader.ValueTextEquals("expires"u8))
        {
            return record with { ExpiresAt = new WallTime(JsonFields.ToTime(JsonFields.Text(ref reader)).ToUnixTimeMilliseconds()) };
        }

        if (reader.ValueTextEquals("lease"u8))
        {
            return record with { Owner = JsonFields.Lease(ref reader).Owner };
        }

        if (reader.ValueTextEquals("flags"u8))
        {
            return record with { Flags = (uint)JsonFields.Number(ref reader, uint.MaxValue) };
        }

        JsonFields.Skip(ref reader);
        return record;
    }
}
