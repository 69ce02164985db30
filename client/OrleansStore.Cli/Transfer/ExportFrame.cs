using System.Text.Json;

namespace OrleansStore.Cli.Transfer;

/// <summary>
/// The first or the last line of an export: <c>{"export":{"version":1,"store":ID,"keyspaces":[…]}}</c> and <c>{"end":{"records":N}}</c>.
/// An export of the records of one keyspace has <c>"keyspace":NAME</c> instead of the list. In release 0.9 and earlier it had neither line.
/// </summary>
/// <param name="Keyspaces">The keyspaces that the first line describes, which may be none; null for the last line.</param>
/// <param name="Records">The number of records that the last line states; null if the export has failed.</param>
internal sealed record ExportFrame(IReadOnlyList<KeyspaceDefinition>? Keyspaces, long? Records)
{
    private const int Version = 1;
    private const string Failed = "failed";

    /// <summary>The id of the exported store; null if the file does not name it.</summary>
    public string? Store { get; init; }

    /// <summary>The keyspace of all records, if the file describes no keyspaces.</summary>
    public string? OnlyKeyspace { get; init; }

    /// <summary>Returns the first line of an export that describes its keyspaces, and names them in its records.</summary>
    public static ExportFrame OfMany(string? store, IReadOnlyList<KeyspaceDefinition> keyspaces) => new(keyspaces, 0) { Store = store };

    /// <summary>Returns the first line of an export that has only the records of one keyspace.</summary>
    public static ExportFrame OfOne(string? store, string? keyspace) => new([], 0) { Store = store, OnlyKeyspace = keyspace };

    public void WriteFirst(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteStartObject("export"u8);
        json.WriteNumber("version"u8, Version);
        if (Store is not null)
        {
            json.WriteString("store"u8, Store);
        }

        if (OnlyKeyspace is not null)
        {
            json.WriteString("keyspace"u8, OnlyKeyspace);
        }
        else
        {
            json.WriteStartArray("keyspaces"u8);
            foreach (var keyspace in Keyspaces!)
            {
                keyspace.Write(json);
            }

            json.WriteEndArray();
        }

        json.WriteEndObject();
        json.WriteEndObject();
    }

    public static void WriteLast(Utf8JsonWriter json, long records)
    {
        json.WriteStartObject();
        json.WriteStartObject("end"u8);
        json.WriteNumber("records"u8, records);
        json.WriteEndObject();
        json.WriteEndObject();
    }

    /// <summary>Writes the last line of any export that has failed. Every release refuses it.</summary>
    public static void WriteFailure(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteString("end"u8, Failed);
        json.WriteEndObject();
    }

    /// <summary>Reads a line.</summary>
    /// <returns>Null if the line is neither the first nor the last line of an export.</returns>
    /// <exception cref="ImportFileException">It is such a line, but it is damaged or comes from a later release.</exception>
    public static ExportFrame? TryRead(ReadOnlyMemory<byte> line)
    {
        if (!BeginsLikeFrame(line.Span))
        {
            return null;
        }

        try
        {
            using var json = JsonDocument.Parse(line, TransferRecord.Strict);
            var member = json.RootElement.EnumerateObject().Single();
            return member.Name != "end" ? ReadFirst(member.Value)
                : member.Value.ValueKind == JsonValueKind.String && member.Value.ValueEquals(Failed) ? new ExportFrame(null, Records: null)
                : new ExportFrame(null, JsonNumbers.Read(member.Value.GetProperty("records")));
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException or KeyNotFoundException)
        {
            throw new ImportFileException($"The line that describes the export cannot be read: {e.Message.TrimEnd('.')}.", e);
        }
    }

    private static ExportFrame ReadFirst(JsonElement export)
    {
        if (JsonNumbers.Read(export.GetProperty("version")) is var version and not Version)
        {
            throw new ImportFileException(
                $"The export has format version {version}, but this release reads version {Version}. Use a later release of ostore.");
        }

        var store = export.TryGetProperty("store", out var id) ? id.GetString() : null;
        return export.TryGetProperty("keyspace", out var only)
            ? OfOne(store, only.GetString())
            : OfMany(store, [.. export.GetProperty("keyspaces").EnumerateArray().Select(KeyspaceDefinition.Read)]);
    }

    private static bool BeginsLikeFrame(ReadOnlySpan<byte> line)
    {
        try
        {
            var reader = new Utf8JsonReader(line);
            return reader.Read() && reader.Read() && reader.TokenType == JsonTokenType.PropertyName
                && (reader.ValueTextEquals("export"u8) || reader.ValueTextEquals("end"u8));
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // The line is then parsed as a record, which reports the error.
            return false;
        }
    }
}
