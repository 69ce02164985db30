using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>Carries the members that a type lacks from a stored value into its update. It keeps a member if it is sure, and otherwise throws.</summary>
/// <remarks>
/// It compares three values: <c>stored</c>, <c>known</c>, which is the stored value after the type has read and written it, and <c>updated</c>. An object is
/// identified by its place. An element of a list has no such identity, so it is recognized only while it is unchanged.
/// </remarks>
internal static class JsonMerge
{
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
            Write(writer, new(Parse(stored, options), Parse(known, options), type, "$"), Parse(updated, options));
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

    private static void Write(Utf8JsonWriter writer, Place? place, JsonElement updated)
    {
        if (place is null || place.Stored.ValueKind != updated.ValueKind || !place.FindUnknown().Any() || place.HasAnotherType(updated))
        {
            updated.WriteTo(writer);
        }
        else if (updated.ValueKind == JsonValueKind.Array)
        {
            writer.WriteStartArray();
            Match(place, [.. updated.EnumerateArray()]).ForEach(pair => Write(writer, pair.Source, pair.Element));
            writer.WriteEndArray();
        }
        else
        {
            // Other readers may need a discriminator to come first.
            var (after, first) = (MembersOf(updated), place.Stored.EnumerateObject().First().Name);
            var kept = place.OwnUnknown().Where(member => after(member.Name) is null).ToLookup(member => member.Name is ['$', ..] || member.Name == first);
            var find = place.Members();
            writer.WriteStartObject();
            kept[true].ToList().ForEach(member => Keep(writer, place, member));
            foreach (var member in updated.EnumerateObject())
            {
                writer.WritePropertyName(member.Name);
                Write(writer, find(member.Name), member.Value);
            }

            kept[false].ToList().ForEach(member => Keep(writer, place, member));
            writer.WriteEndObject();
        }
    }

    private static void Keep(Utf8JsonWriter writer, Place place, JsonProperty member)
    {
        var text = member.Value.GetRawText();
        if (place.Known.TryGetProperty("$id", out _)
            && (text.Contains("\"$id\"", StringComparison.Ordinal) || text.Contains("\"$ref\"", StringComparison.Ordinal)))
        {
            throw Unsure($"{place.Path}.{member.Name}", "it has references, which a write numbers anew");
        }

        member.WriteTo(writer);
    }

    /// <summary>Pairs each updated element with the stored element that it equals, or with null if it is new.</summary>
    private static List<(Place? Source, JsonElement Element)> Match(Place list, JsonElement[] updated)
    {
        var sources = list.Elements().GroupBy(static element => element.Known.GetRawText()).ToDictionary(static same => same.Key, static same => same.ToList());
        var left = sources.ToDictionary(static same => same.Key, static same => new Queue<Place>(same.Value));
        List<(Place? Source, JsonElement Element)> pairs =
            [.. updated.Select(element => (left.GetValueOrDefault(element.GetRawText()) is { Count: > 0 } same ? same.Dequeue() : null, element))];

        // An element that is gone may have been changed into a new one. And of several that the type cannot tell apart, any may be the one that is gone.
        var hasNew = pairs.Exists(static pair => pair.Source is null);
        var doubtful = sources.Where(same => left[same.Key].Count is > 0 and var gone
            && (hasNew || (gone < same.Value.Count && same.Value.DistinctBy(static element => element.Stored.GetRawText()).Count() > 1)));
        return doubtful.SelectMany(static same => same.Value).SelectMany(static element => element.FindUnknown()).FirstOrDefault() is { } path
            ? throw Unsure(path, "the list has changed, so it is not certain to which element it belongs")
            : pairs;
    }

    private static RefusalException Unsure(string path, string reason) => new(
        $"The stored member {path}, which the type lacks, cannot be kept: {reason}. Add it to the type, or a member with [JsonExtensionData], or use a put.");

    /// <summary>One value within the stored and the known JSON, with its contract; null within a value that has a converter.</summary>
    private sealed record Place(JsonElement Stored, JsonElement Known, JsonTypeInfo? Declared, string Path)
    {
        private string? Discriminator => Declared?.PolymorphismOptions?.TypeDiscriminatorPropertyName;

        private JsonTypeInfo? Type =>
            TypeNameIn(Known) is { } name && Declared!.PolymorphismOptions!.DerivedTypes.FirstOrDefault(each => $"{each.TypeDiscriminator}" == name) is var type
                ? ContractOf(type.DerivedType)
                : Declared;

        public bool HasAnotherType(JsonElement updated) => TypeNameIn(Known) != TypeNameIn(updated);

        /// <summary>Returns the paths of the unknown members at any depth.</summary>
        public IEnumerable<string> FindUnknown() => Stored.ValueKind != Known.ValueKind ? [] : Stored.ValueKind switch
        {
            JsonValueKind.Array => Elements().SelectMany(static element => element.FindUnknown()),
            JsonValueKind.Object when Members() is var find => OwnUnknown().Select(member => $"{Path}.{member.Name}")
                .Concat(Known.EnumerateObject().SelectMany(member => find(member.Name)?.FindUnknown() ?? [])),
            _ => [],
        };

        // A member that the type only reads, such as the former name of another one, is used up by the read.
        public IEnumerable<JsonProperty> OwnUnknown() => Type?.Kind != JsonTypeInfoKind.Dictionary && MembersOf(Known) is var known
            ? Stored.EnumerateObject().Where(member => known(member.Name) is null && MemberOf(member.Name) is null or { Set: null, AssociatedParameter: null })
            : [];

        public Func<string, Place?> Members()
        {
            var (stored, known, elements) = (MembersOf(Stored), MembersOf(Known), Type?.Kind == JsonTypeInfoKind.Dictionary ? Type.ElementType : null);
            return name => (elements is null || Known.TryGetProperty(name, out _)) && stored(name) is { } before && known(name) is { } read
                ? new(before, read, ContractOf(elements ?? (MemberOf(name) is { CustomConverter: null } member ? member.PropertyType : null)), $"{Path}.{name}")
                : null;
        }

        public IEnumerable<Place> Elements() =>
            Stored.GetArrayLength() == Known.GetArrayLength() || Stored.EnumerateArray().All(static element => element.ValueKind != JsonValueKind.Object)
                ? Stored.EnumerateArray().Zip(Known.EnumerateArray())
                    .Select((pair, i) => new Place(pair.First, pair.Second, ContractOf(Type?.ElementType), $"{Path}[{i}]"))
                : throw Unsure($"{Path}[*]", "the type reads another number of elements than are stored");

        private string? TypeNameIn(JsonElement value) =>
            Discriminator is { } name && value.ValueKind == JsonValueKind.Object && value.TryGetProperty(name, out var found) ? found.ToString() : null;

        private JsonPropertyInfo? MemberOf(string name) => Type?.Properties.FirstOrDefault(member => Names.Equals(member.Name, name));

        private JsonTypeInfo? ContractOf(Type? type) => type is null ? null : Declared!.Options.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);
    }
}
