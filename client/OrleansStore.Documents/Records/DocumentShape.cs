using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansStore.Documents.Declarations;
using OrleansStore.Indexes;

namespace OrleansStore.Documents.Records;

/// <summary>The version of the documents that a program writes, and its upgrades of older ones. Immutable.</summary>
/// <remarks>The document's type never sees the member with the version, because System.Text.Json refuses unknown metadata in polymorphic types.</remarks>
internal sealed class DocumentShape(ImmutableArray<(int Version, Action<JsonObject> Upgrade)> upgrades, JsonSerializerOptions options)
{
    private static readonly byte[] VersionName = Encoding.UTF8.GetBytes(DocumentJson.VersionName);

    // The end of a document that this program has written with a version.
    private readonly byte[] _end = upgrades.IsEmpty
        ? []
        : Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $",\"{DocumentJson.VersionName}\":{upgrades[^1].Version}}}"));

    public int Version => upgrades.IsEmpty ? 1 : upgrades[^1].Version;

    /// <summary>Returns stored JSON in the shape of this program, without its version. A newer document stays as it is.</summary>
    /// <exception cref="FormatException">It is no object, or has an invalid version. Exceptions of an upgrade pass through.</exception>
    public ReadOnlySpan<byte> Upgrade(ReadOnlySpan<byte> stored, out int storedVersion)
    {
        storedVersion = Version;
        if (upgrades.IsEmpty ? stored.IndexOf(VersionName) < 0 : stored.EndsWith(_end))
        {
            return upgrades.IsEmpty ? stored : (byte[])[.. stored[..^_end.Length], (byte)'}'];
        }

        using var document = DocumentJson.TryParse(stored.ToArray()) ?? throw new FormatException("It is not a JSON object.");
        var version = storedVersion = DocumentJson.VersionOf(document.RootElement);
        if (version == 0)
        {
            throw new FormatException($"Its {DocumentJson.VersionName} is not a positive whole number.");
        }

        return Edit(document.RootElement, json =>
        {
            json.Remove(DocumentJson.VersionName);
            foreach (var (_, upgrade) in upgrades.Where(each => each.Version > version))
            {
                upgrade(json);
            }
        }).Span;
    }

    /// <summary>Returns the member of a filter with the value that the upgrades give it in a document without members, if they do.</summary>
    public IndexMember WithDefaultOfUpgrades(IndexMember member)
    {
        if (!upgrades.IsEmpty && MemberValues.TryProbe(() => JsonElement.Parse(Upgrade("{}"u8, out _)), out var upgraded))
        {
            new IndexRows([new(member.Path, member.Kind)]).Visit(upgraded, row =>
            {
                var hasValue = ValueCodec.TryEncode(row[0], member.Kind, ignoresCase: false) is [ValueCodec.ValueTag, ..];
                member = hasValue ? member with { Default = row[0], Levels = member.Path.Length } : member;
                return false;
            });
        }

        return member;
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
}
