using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansStore.Indexes;

namespace OrleansStore.Documents.Records;

/// <summary>The version of the documents that a program writes, and its upgrades of older ones. Immutable.</summary>
/// <remarks>The document's type never sees the member with the version, because System.Text.Json refuses unknown metadata in polymorphic types.</remarks>
internal sealed class DocumentShape(ImmutableArray<(DocumentVersion Version, Action<JsonObject> Upgrade)> upgrades, JsonSerializerOptions options)
{
    // The end of a document that this program has written with a version.
    private readonly byte[] _end = upgrades.IsEmpty ? [] : EndOf(upgrades[^1].Version);

    public DocumentVersion Version => upgrades.IsEmpty ? new(1, 1) : upgrades[^1].Version;

    /// <summary>Returns stored JSON in the shape of this program, without its version. A newer document stays as it is.</summary>
    /// <exception cref="FormatException">It is no object, or has an invalid version. Exceptions of an upgrade pass through.</exception>
    public ReadOnlySpan<byte> Upgrade(ReadOnlySpan<byte> stored, out DocumentVersion storedVersion)
    {
        storedVersion = Version;
        if (upgrades.IsEmpty ? !DocumentVersion.MayBeStatedIn(stored) : stored.EndsWith(_end))
        {
            return upgrades.IsEmpty ? stored : (byte[])[.. stored[..^_end.Length], (byte)'}'];
        }

        using var document = DocumentJson.TryParse(stored.ToArray()) ?? throw new FormatException("It is not a JSON object.");
        storedVersion = DocumentVersion.Of(document.RootElement);
        var number = storedVersion.Number;
        if (number == 0)
        {
            throw new FormatException($"Its {DocumentJson.VersionName} is not a positive whole number.");
        }

        if (upgrades.IsEmpty && DocumentJson.Find(document.RootElement, DocumentJson.VersionName).ValueKind == JsonValueKind.Undefined)
        {
            return stored;
        }

        return Edit(document.RootElement, json =>
        {
            json.Remove(DocumentJson.VersionName);
            json.Remove(DocumentVersion.CompatibilityName);
            foreach (var (_, upgrade) in upgrades.Where(each => each.Version.Number > number))
            {
                upgrade(json);
            }
        }).Span;
    }

    /// <summary>Adds the version to the JSON of an object.</summary>
    public ReadOnlyMemory<byte> Stamp(ReadOnlyMemory<byte> json)
    {
        if (upgrades.IsEmpty)
        {
            return json;
        }

        var open = json.Span[..json.Span.LastIndexOf((byte)'}')].TrimEnd(" \t\r\n"u8);
        return (byte[])[.. open, .. _end.AsSpan(open[^1] == '{' ? 1 : 0)];
    }

    /// <summary>Changes an object, and writes it with the program's encoder. Names match in any case, as they do when a document is read.</summary>
    public ReadOnlyMemory<byte> Edit(JsonElement document, Action<JsonObject> change)
    {
        var (json, buffer) = (JsonObject.Create(document, new JsonNodeOptions { PropertyNameCaseInsensitive = true })!, new ArrayBufferWriter<byte>());
        change(json);
        using (var writer = new Utf8JsonWriter(buffer, new JsonWriterOptions { Encoder = options.Encoder }))
        {
            json.WriteTo(writer, options);
        }

        return buffer.WrittenMemory;
    }

    private static byte[] EndOf(DocumentVersion version)
    {
        var oldest = version.CompatibleWith < version.Number
            ? FormattableString.Invariant($",\"{DocumentVersion.CompatibilityName}\":{version.CompatibleWith}")
            : "";
        return Encoding.UTF8.GetBytes(FormattableString.Invariant($"{oldest},\"{DocumentJson.VersionName}\":{version.Number}}}"));
    }
}
