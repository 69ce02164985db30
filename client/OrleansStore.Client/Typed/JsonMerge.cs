using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>
/// Carries from a stored value into its update the members that the type lacks, the spelling of names, and the text of unchanged values. It keeps a member if
/// it is sure, and otherwise throws.
/// </summary>
/// <remarks>
/// It compares three values: <c>stored</c>, <c>known</c>, which is the stored value after the type has read and written it, and <c>updated</c>. An object is
/// identified by its place. An element of a list has no such identity, so it is recognized only while it is unchanged.
/// </remarks>
internal sealed class JsonMerge
{
    private readonly Utf8JsonWriter _writer;
    private readonly StoredSpelling _spelling;

    // Comments and trailing commas must not get into a value that other programs read.
    private readonly bool _mayCopyText;

    private JsonMerge(Utf8JsonWriter writer, StoredSpelling spelling, JsonSerializerOptions options)
    {
        _writer = writer;
        _spelling = spelling;
        _mayCopyText = options is { AllowTrailingCommas: false, ReadCommentHandling: JsonCommentHandling.Disallow };
    }

    public static StringComparer Names => StringComparer.OrdinalIgnoreCase;

    public static ReadOnlyMemory<byte> Of(ReadOnlySpan<byte> stored, byte[] known, byte[] updated, JsonTypeInfo type)
    {
        var (options, buffer) = (type.Options, new ArrayBufferWriter<byte>());
        var format = new JsonWriterOptions
        {
            Encoder = options.Encoder,
            Indented = options.WriteIndented,
            IndentCharacter = options.IndentCharacter,
            IndentSize = options.IndentSize,
            NewLine = options.NewLine,
        };
        using (var writer = new Utf8JsonWriter(buffer, format))
        {
            var root = new StoredPlace(Parse(stored, options), Parse(known, options), type, "$", IsRead: true);
            new JsonMerge(writer, new StoredSpelling(root), options).Write(root, type, Parse(updated, options));
        }

        return buffer.WrittenMemory;
    }

    public static JsonElement Parse(ReadOnlySpan<byte> json, JsonSerializerOptions options) =>
        JsonElement.Parse(json, new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip, MaxDepth = options.MaxDepth });

    /// <summary>Returns a function that finds a member by its name, or else by that name in another case.</summary>
    public static Func<string, JsonElement?> MembersOf(JsonElement value)
    {
        var members = value.EnumerateObject().ToLookup(static member => member.Name, Names);
        return name => members.Contains(name) ? members[name].OrderBy(member => member.Name == name).Last().Value : null;
    }

    public static RefusalException Unsure(string path, string reason) => new(
        $"The stored member {path}, which the type lacks, cannot be kept: {reason}. Add it to the type, or a member with [JsonExtensionData], or use a put.");

    /// <summary>Pairs each updated element with the stored element that it equals, or else with one that is gone, or with null.</summary>
    private static List<(StoredPlace? Source, JsonElement Element)> Match(StoredPlace list, JsonElement[] updated)
    {
        var elements = list.Elements().ToList();
        var sources = elements.GroupBy(static element => element.Known.GetRawText()).ToDictionary(static same => same.Key, static same => same.ToList());
        var left = sources.ToDictionary(static same => same.Key, static same => new Queue<StoredPlace>(same.Value));
        List<(StoredPlace? Source, JsonElement Element)> pairs =
            [.. updated.Select(element => (left.GetValueOrDefault(element.GetRawText()) is { Count: > 0 } same ? same.Dequeue() : null, element))];

        // An element that is gone may have been changed into a new one. And of several that the type cannot tell apart, any may be the one that is gone.
        var hasNew = pairs.Exists(static pair => pair.Source is null);
        var doubtful = sources.Where(same => left[same.Key].Count is > 0 and var gone
            && (hasNew || (gone < same.Value.Count && same.Value.DistinctBy(static element => element.Stored.GetRawText()).Count() > 1)));
        if (doubtful.SelectMany(static same => same.Value).SelectMany(static element => element.FindUnknown()).FirstOrDefault() is { } path)
        {
            throw Unsure(path, "the list has changed, so it is not certain to which element it belongs");
        }

        // The elements that are gone have no unknown members. They lend only names, and texts that mean the same, so a wrong pair changes no value.
        var unmatched = left.Values.SelectMany(static same => same).ToHashSet(ReferenceEqualityComparer.Instance);
        var lenders = new Queue<StoredPlace>(elements.Where(unmatched.Contains));
        return pairs.ConvertAll(pair => pair.Source is null && lenders.TryDequeue(out var lender) ? (lender, pair.Element) : pair);
    }

    private void Write(StoredPlace? place, JsonTypeInfo? declared, JsonElement updated)
    {
        if (place is { IsAsWritten: false } && place.MeansTheSameAs(updated))
        {
            Copy(place.Stored);
            return;
        }

        var hasParts = updated.ValueKind is JsonValueKind.Object or JsonValueKind.Array;
        if (!hasParts || (place is null or { IsAsWritten: true } && !_spelling.Differs))
        {
            updated.WriteTo(_writer);
            return;
        }

        // A value of another derived type or case inherits nothing.
        var type = StoredPlace.ActualContract(declared, updated);
        var source = place?.Stored.ValueKind == updated.ValueKind && place.Known.ValueKind == updated.ValueKind && place.Type == type ? place : null;
        if (updated.ValueKind == JsonValueKind.Array)
        {
            WriteArray(source, type, updated);
        }
        else
        {
            WriteObject(source, type, updated);
        }
    }

    private void WriteArray(StoredPlace? place, JsonTypeInfo? type, JsonElement updated)
    {
        var contract = StoredPlace.ContractWithin(type, member: null);
        JsonElement[] elements = [.. updated.EnumerateArray()];
        var pairs = place is null ? [.. elements.Select(static each => ((StoredPlace?)null, each))] : Match(place, elements);
        _writer.WriteStartArray();
        foreach (var (source, element) in pairs)
        {
            Write(source, contract, element);
        }

        _writer.WriteEndArray();
    }

    private void WriteObject(StoredPlace? place, JsonTypeInfo? type, JsonElement updated)
    {
        // Other readers may need a discriminator to come first.
        var first = place?.Stored.EnumerateObject().Select(static member => member.Name).FirstOrDefault();
        var kept = (place is null ? [] : KeptMembers(place, updated)).ToLookup(member => member.Name is ['$', ..] || member.Name == first);
        var find = place?.Members();
        _writer.WriteStartObject();
        kept[true].ToList().ForEach(Keep);
        foreach (var member in updated.EnumerateObject())
        {
            var source = find?.Invoke(member.Name);
            var own = StoredPlace.MemberOf(type, member.Name);
            var contract = own is not null || type?.Kind == JsonTypeInfoKind.Dictionary ? StoredPlace.ContractWithin(type, own) : null;
            _writer.WritePropertyName(source?.Name ?? (own is null ? member.Name : _spelling.NameOf(own)));
            Write(source?.Place, contract, member.Value);
        }

        kept[false].ToList().ForEach(Keep);
        _writer.WriteEndObject();
    }

    /// <summary>Returns the stored members of an object that its update does not replace.</summary>
    private static IEnumerable<JsonProperty> KeptMembers(StoredPlace place, JsonElement updated)
    {
        var after = MembersOf(updated);
        foreach (var member in place.Unwritten().Where(member => place.IsUnknown(member) || place.IsOmittedDefault(member)))
        {
            var text = member.Value.GetRawText();
            if (place.Known.TryGetProperty("$id", out _)
                && (text.Contains("\"$id\"", StringComparison.Ordinal) || text.Contains("\"$ref\"", StringComparison.Ordinal)))
            {
                throw Unsure($"{place.Path}.{member.Name}", "it has references, which a write numbers anew");
            }

            if (after(member.Name) is null)
            {
                yield return member;
            }
            else if (place.Type is { Kind: JsonTypeInfoKind.Object, Options.PropertyNameCaseInsensitive: false } && !updated.TryGetProperty(member.Name, out _))
            {
                throw Unsure($"{place.Path}.{member.Name}", "the type writes the same name in another case, and reads only exact names");
            }
        }
    }

    private void Keep(JsonProperty member)
    {
        _writer.WritePropertyName(member.Name);
        Copy(member.Value);
    }

    private void Copy(JsonElement stored)
    {
        if (_mayCopyText)
        {
            _writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(stored), skipInputValidation: true);
        }
        else
        {
            stored.WriteTo(_writer);
        }
    }
}
