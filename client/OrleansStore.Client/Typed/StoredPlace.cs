using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>One value within a stored value that is being updated.</summary>
/// <param name="Stored">The stored JSON.</param>
/// <param name="Known">The same value after the type has read and written it.</param>
/// <param name="Declared">Its contract for reading; null for a member with a converter, and within a value that has one.</param>
/// <param name="Path">Its path, for messages.</param>
/// <param name="IsRead">Whether a read takes the value from this place. False for a computed member, and for a part of a converter's value.</param>
internal sealed record StoredPlace(JsonElement Stored, JsonElement Known, JsonTypeInfo? Declared, string Path, bool IsRead)
{
    /// <summary>The contract of the derived type or the case that the value has.</summary>
    public JsonTypeInfo? Type { get; } = ActualContract(Declared, Known);

    /// <summary>Whether the type writes exactly the stored text.</summary>
    public bool IsAsWritten => HaveSameText(Stored, Known);

    public static bool HaveSameText(JsonElement left, JsonElement right) =>
        JsonMarshal.GetRawUtf8Value(left).SequenceEqual(JsonMarshal.GetRawUtf8Value(right));

    /// <summary>Returns the contract of the derived type, or of the case of a union, that a value has.</summary>
    public static JsonTypeInfo? ActualContract(JsonTypeInfo? declared, JsonElement value)
    {
        if (declared is { Kind: JsonTypeInfoKind.Union, UnionDeconstructor: { } deconstruct })
        {
            return value.Deserialize(declared) is { } union ? ActualContract(ContractOf(declared, deconstruct(union).CaseType), value) : null;
        }

        return declared?.PolymorphismOptions is { } types && value.ValueKind == JsonValueKind.Object
            && value.TryGetProperty(types.TypeDiscriminatorPropertyName, out var name)
            ? ContractOf(declared, types.DerivedTypes.FirstOrDefault(each => $"{each.TypeDiscriminator}" == name.ToString()).DerivedType)
            : declared;
    }

    /// <summary>Returns the member that a read sets from a name, or that is written under it.</summary>
    public static JsonPropertyInfo? MemberOf(JsonTypeInfo? type, string name)
    {
        var comparison = type?.Options.PropertyNameCaseInsensitive == true ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        return type?.Properties.FirstOrDefault(member => !member.IsExtensionData && member.Name.Equals(name, comparison));
    }

    /// <summary>Returns the contract of a member, or else of the elements, of a type.</summary>
    public static JsonTypeInfo? ContractWithin(JsonTypeInfo? type, JsonPropertyInfo? member) =>
        ContractOf(type, member is null ? type?.ElementType : member.CustomConverter is null ? member.PropertyType : null);

    /// <summary>Whether the stored text is another way to write the updated value, such as a time without an offset, or a number with more digits.</summary>
    public bool MeansTheSameAs(JsonElement updated)
    {
        if (!IsRead || Type is { Kind: not JsonTypeInfoKind.None } || !HaveSameText(Known, updated))
        {
            return false;
        }

        // A setter or a constructor may have changed the value, so the stored text is also read on its own.
        return Type is not null && TryRewrite(Stored, Type) is { } before && TryRewrite(updated, Type) is { } after
            ? before.AsSpan().SequenceEqual(after)
            : Stored.ValueKind != JsonValueKind.Null;
    }

    /// <summary>Returns the paths of the unknown members at any depth.</summary>
    public IEnumerable<string> FindUnknown() => Stored.ValueKind != Known.ValueKind ? [] : Stored.ValueKind switch
    {
        JsonValueKind.Array => Elements().SelectMany(static element => element.FindUnknown()),
        JsonValueKind.Object when Members() is var find => Unwritten().Where(IsUnknown).Select(member => $"{Path}.{member.Name}")
            .Concat(Known.EnumerateObject().SelectMany(member => find(member.Name)?.Place.FindUnknown() ?? [])),
        _ => [],
    };

    /// <summary>Returns the stored members of an object that the type has not written.</summary>
    public IEnumerable<JsonProperty> Unwritten()
    {
        if (Type?.Kind == JsonTypeInfoKind.Dictionary)
        {
            return [];
        }

        var known = Known.EnumerateObject().Select(static member => member.Name).ToHashSet(Names);
        return Stored.EnumerateObject().Where(member => !known.Contains(member.Name));
    }

    // A member that the type only reads, such as the former name of another one, is used up by the read.
    public bool IsUnknown(JsonProperty unwritten) => MemberOf(Type, unwritten.Name) is null or { Set: null, AssociatedParameter: null };

    /// <summary>Whether the options omit a member only because it is null, zero or false.</summary>
    public bool IsOmittedDefault(JsonProperty unwritten) =>
        MemberOf(Type, unwritten.Name) is { Get: not null } && JsonMarshal.GetRawUtf8Value(unwritten.Value) is var text
        && (text.SequenceEqual("null"u8) || text.SequenceEqual("false"u8) || text.SequenceEqual("0"u8));

    /// <summary>Returns a function that finds the place of a member that the type writes, and the name under which it is stored.</summary>
    public Func<string, (string Name, StoredPlace Place)?> Members()
    {
        var stored = Stored.EnumerateObject().ToLookup(static member => member.Name, Names);
        var known = Known.EnumerateObject().ToLookup(static member => member.Name, StringComparer.Ordinal);
        return name =>
        {
            if (!stored.Contains(name) || !known.Contains(name))
            {
                return null;
            }

            var before = stored[name].OrderBy(each => each.Name == name).Last();
            var member = MemberOf(Type, name);
            var isEntry = Type?.Kind == JsonTypeInfoKind.Dictionary && !(name is "$id" or "$ref" && Type.Options.ReferenceHandler is not null);
            var isRead = IsRead && (isEntry || member is { Set: not null } or { AssociatedParameter: not null });
            var contract = isEntry || member is not null ? ContractWithin(Type, member) : null;
            var place = new StoredPlace(before.Value, known[name].Last().Value, contract, $"{Path}.{name}", isRead);

            // A converter may read only the names that it writes.
            return ((isEntry || member is not null) && !known.Contains(before.Name) ? before.Name : name, place);
        };
    }

    public IEnumerable<StoredPlace> Elements()
    {
        if (Stored.GetArrayLength() != Known.GetArrayLength() && Stored.EnumerateArray().Any(static element => element.ValueKind == JsonValueKind.Object))
        {
            throw JsonMerge.Unsure($"{Path}[*]", "the type reads another number of elements than are stored");
        }

        var contract = ContractWithin(Type, member: null);
        return Stored.EnumerateArray().Zip(Known.EnumerateArray())
            .Select((pair, i) => new StoredPlace(pair.First, pair.Second, contract, $"{Path}[{i}]", IsRead && contract is not null));
    }

    private StringComparer Names =>
        Type is { Kind: JsonTypeInfoKind.Object, Options.PropertyNameCaseInsensitive: false } ? StringComparer.Ordinal : JsonMerge.Names;

    private static JsonTypeInfo? ContractOf(JsonTypeInfo? outer, Type? type) =>
        type is null ? null : outer!.Options.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);

    /// <summary>Returns null if a value can be read only as a part of its object, for example because its member allows numbers in quotes.</summary>
    private static byte[]? TryRewrite(JsonElement value, JsonTypeInfo type)
    {
        try
        {
            return value.ValueKind == JsonValueKind.Null ? [] : JsonSerializer.SerializeToUtf8Bytes(value.Deserialize(type), type);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
