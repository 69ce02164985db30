using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Queues.Records;

/// <summary>Finds out whether the serializer would silently lose a value of a job, because the job was written for another type.</summary>
/// <remarks>A member may be added or removed between two versions of a program. An object with both changes looks like one with a renamed member.</remarks>
internal static class JobShape
{
    /// <summary>Describes the first object of a value that does not fit its type; null if all do.</summary>
    public static string? FindMismatch(JsonTypeInfo type, JsonElement value) => (type.Kind, value.ValueKind) switch
    {
        (JsonTypeInfoKind.Object, JsonValueKind.Object) => FindInObject(type, value),
        (JsonTypeInfoKind.Enumerable, JsonValueKind.Array) => FindFirst(value.EnumerateArray().Select(element => Find(type, type.ElementType, element))),
        (JsonTypeInfoKind.Dictionary, JsonValueKind.Object) => FindFirst(value.EnumerateObject().Select(entry => Find(type, type.ElementType, entry.Value))),
        _ => null,
    };

    private static string? FindInObject(JsonTypeInfo type, JsonElement value)
    {
        if (type.PolymorphismOptions is { } forms && value.TryGetProperty(forms.TypeDiscriminatorPropertyName, out var name))
        {
            // The serializer decides about a name that it does not know.
            var derived = forms.DerivedTypes.FirstOrDefault(each => each.TypeDiscriminator?.ToString() == name.ToString()).DerivedType;
            if (derived != type.Type)
            {
                return Find(type, derived, value, forms.TypeDiscriminatorPropertyName);
            }
        }

        return FindInMembers(type, value, type.PolymorphismOptions?.TypeDiscriminatorPropertyName);
    }

    private static string? FindInMembers(JsonTypeInfo type, JsonElement value, string? discriminator)
    {
        // Names that begin with $ are the serializer's own.
        var comparison = type.Options.PropertyNameCaseInsensitive ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        var members = value.EnumerateObject().Where(member => !member.Name.StartsWith('$') && member.Name != discriminator)
            .Select(member => (member.Name, member.Value, Known: type.Properties.FirstOrDefault(known => member.Name.Equals(known.Name, comparison)))).ToList();
        if (members.Find(static member => member.Known is null).Name is { } unknown && !type.Properties.Any(static known => known.IsExtensionData))
        {
            if (members.TrueForAll(static member => member.Known is null))
            {
                return $"The job has none of the members of {type.Type.Name}, so it is of another type. Use one queue for each type.";
            }

            var readable = type.Properties.Where(static known => known.Set is not null || known.AssociatedParameter is not null);
            if (readable.Except(members.Select(static member => member.Known)).FirstOrDefault() is { } missing)
            {
                return $"The job has the member '{unknown}', which {type.Type.Name} lacks, and lacks '{missing.Name}'. "
                    + "If a member was renamed, keep the old one in the type until its jobs have run.";
            }
        }

        return FindFirst(members.Where(static member => member.Known is { CustomConverter: null })
            .Select(member => Find(type, member.Known!.PropertyType, member.Value)));
    }

    private static string? Find(JsonTypeInfo parent, Type? type, JsonElement value, string? discriminator = null)
    {
        if (type is null || value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array)
            || !parent.Options.TryGetTypeInfo(Nullable.GetUnderlyingType(type) ?? type, out var contract))
        {
            return null;
        }

        return discriminator is not null && contract.Kind == JsonTypeInfoKind.Object
            ? FindInMembers(contract, value, discriminator)
            : FindMismatch(contract, value);
    }

    private static string? FindFirst(IEnumerable<string?> mismatches) => mismatches.FirstOrDefault(static mismatch => mismatch is not null);
}
