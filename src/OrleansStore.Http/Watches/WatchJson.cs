using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using OrleansStore.Contract;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.Watches;

/// <summary>Writes the events of watches as JSON.</summary>
internal sealed class WatchJson
{
    // Do not cache larger events: they are rare or have few watchers, so caching would cost more than writing them again.
    private const int MaxKeptBytes = 4096;

    // All watchers share the object with the changes of a revision, so it is serialized only once.
    private readonly ConditionalWeakTable<RevisionChanges, byte[]> _written = [];

    /// <summary>The name of an event.</summary>
    public static string NameOf(WatchEventKind kind) => kind switch
    {
        WatchEventKind.Open => "open",
        WatchEventKind.Change => "change",
        WatchEventKind.Listed => "listed",
        WatchEventKind.Progress => "progress",
        WatchEventKind.Compacted => "compacted",
        _ => "unavailable",
    };

    /// <summary>Writes the content of an event as one object on one line.</summary>
    public ReadOnlyMemory<byte> Write(WatchEvent item)
    {
        if (item.Changes is not { } changes)
        {
            return Write(writer => WriteEnd(writer, item), 256);
        }

        if (_written.TryGetValue(changes, out var known))
        {
            return known;
        }

        var bytes = Write(
            writer => WriteChanges(writer, item.Bucket, changes),
            (int)Math.Min(changes.CountBytes() * 3 / 2, 4 * 1024 * 1024) + (256 * changes.Changes.Length));
        if (bytes.Length <= MaxKeptBytes)
        {
            _written.TryAdd(changes, bytes.ToArray());
        }

        return bytes;
    }

    /// <summary>Writes an event as one object with its name and token.</summary>
    public void WriteLine(IBufferWriter<byte> output, WatchEvent item)
    {
        using (var writer = new Utf8JsonWriter(output, JsonReply.WriterOptions))
        {
            writer.WriteStartObject();
            WriteName(writer, item);
            writer.Flush();
        }

        // Append the members of the content, which follow its opening brace.
        var rest = Write(item).Span[1..];
        if (rest.Length > 1)
        {
            output.Write(","u8);
        }

        output.Write(rest);
    }

    /// <summary>Returns the memory that an event takes while it is sent: its records, and their text.</summary>
    public static long MemoryOf(WatchEvent item) => item.Changes is { } changes ? (3 * changes.CountBytes()) + (256L * changes.Changes.Length) : 0;

    /// <summary>Sends a large event change by change, so that its text is never in memory as a whole.</summary>
    /// <param name="stream">The response.</param>
    /// <param name="item">An event that has changes.</param>
    /// <param name="withName">Whether the object has the name and the token of the event.</param>
    public static async ValueTask SendAsync(JsonStream stream, WatchEvent item, bool withName)
    {
        stream.Writer.WriteStartObject();
        if (withName)
        {
            WriteName(stream.Writer, item);
        }

        BeginChanges(stream.Writer, item.Bucket, item.Changes!);
        foreach (var change in item.Changes!.Changes)
        {
            WriteChange(stream.Writer, change);
            await (stream.IsFull ? stream.FlushAsync() : default);
        }

        stream.Writer.WriteEndArray();
        stream.Writer.WriteEndObject();
    }

    private static ReadOnlyMemory<byte> Write(Action<Utf8JsonWriter> write, int expectedBytes)
    {
        var output = new ArrayBufferWriter<byte>(expectedBytes);
        using var writer = new Utf8JsonWriter(output, JsonReply.WriterOptions);
        writer.WriteStartObject();
        write(writer);
        writer.WriteEndObject();
        writer.Flush();
        return output.WrittenMemory;
    }

    private static void WriteEnd(Utf8JsonWriter writer, WatchEvent item)
    {
        if (item.Kind == WatchEventKind.Compacted)
        {
            writer.WriteNumber("bucket"u8, item.Bucket.Packed);
            writer.WriteNumber("oldest"u8, item.Oldest.Value);
        }

        if (item.Detail is { } detail)
        {
            writer.WriteString("detail"u8, detail);
        }
    }

    private static void WriteChanges(Utf8JsonWriter writer, BucketId bucket, RevisionChanges changes)
    {
        BeginChanges(writer, bucket, changes);
        foreach (var change in changes.Changes)
        {
            WriteChange(writer, change);
        }

        writer.WriteEndArray();
    }

    private static void WriteName(Utf8JsonWriter writer, WatchEvent item)
    {
        writer.WriteString("event"u8, NameOf(item.Kind));
        if (item.Token is { } token)
        {
            writer.WriteString("token"u8, token);
        }
    }

    private static void BeginChanges(Utf8JsonWriter writer, BucketId bucket, RevisionChanges changes)
    {
        writer.WriteNumber("bucket"u8, bucket.Packed);
        writer.WriteNumber("revision"u8, changes.Revision.Value);
        writer.WriteString("time"u8, changes.Time.ToString());
        writer.WriteStartArray("changes"u8);
    }

    private static void WriteChange(Utf8JsonWriter writer, RecordChange change)
    {
        var type = change.Kind switch { RecordChangeKind.Put => "put", RecordChangeKind.Delete => "delete", _ => "expire" };
        if (change.Key.Namespace == NamespaceId.Files)
        {
            var path = PercentEncoding.Encode(change.Key.Bytes.Span);
            ContractJson.Write(writer, new FileChangeEntry(type, path, change.Revision, FileOf(change.Record), FileOf(change.Previous)));
            return;
        }

        writer.WriteStartObject();
        writer.WriteString("type"u8, type);
        JsonText.WriteListedKey(writer, change.Key);
        writer.WriteNumber("revision"u8, change.Revision.Value);
        writer.WriteNumber("createRevision"u8, change.Record?.CreateRevision.Value ?? 0);
        writer.WriteNumber("version"u8, change.Record?.Version ?? 0);
        if (change.Record is { } record)
        {
            WriteRecord(writer, record);
        }

        if (change.Previous is { } previous)
        {
            writer.WriteStartObject("previous"u8);
            writer.WriteNumber("revision"u8, previous.ModifyRevision.Value);
            writer.WriteNumber("createRevision"u8, previous.CreateRevision.Value);
            writer.WriteNumber("version"u8, previous.Version);
            WriteRecord(writer, previous);
            writer.WriteEndObject();
        }

        writer.WriteEndObject();
    }

    private static FileEntry? FileOf(StoreRecord? name) => name is null ? null : FileRecordLayout.Decode(name).ToEntry();

    private static void WriteRecord(Utf8JsonWriter writer, StoreRecord record)
    {
        if (record.Value.Length == record.ValueBytes)
        {
            writer.WriteBase64String("value"u8, record.Value.Span);
        }
        else
        {
            writer.WriteNumber("size"u8, record.ValueBytes);
        }

        writer.WriteString("contentType"u8, Texts.OfContentType(record.ContentType));
        JsonText.WriteOptionalMembers(writer, record);
    }
}
