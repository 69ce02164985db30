using System.Collections;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Client.Typed;
using OrleansStore.Indexes;

namespace OrleansStore.Documents.Declarations;

/// <summary>Finds out what a program reads if a document omits a member, so that the index can count the same value or require the member.</summary>
/// <remarks>It reads objects that lack the member and differ in the others. If the member is always the same, that is its default.</remarks>
internal static class OmittedMembers
{
    private const string Null = "null";
    private const int Variants = 3;

    public static IndexMember AddRules(IndexMember member, List<PathStep> path, MemberValues values)
    {
        // The JSON that is read if the last name is omitted, the last but one, and so on; null if it is not constant.
        var readings = Enumerable.Range(0, path.Count).Reverse().Select(at => path[at].Property is null ? Null : Read(path, at, member, values)).ToList();
        var levels = readings.FindLastIndex(static json => json != Null) + 1;
        var distinct = readings.Take(levels).Where((_, level) => path[^(level + 1)].Property is not null).Distinct().ToList();
        return levels == 0 ? member
            : distinct is [{ } constant] ? member with { Default = JsonElement.Parse(constant), Levels = levels }
            : member with { IsRequired = true, Levels = levels };
    }

    private static string? Read(List<PathStep> path, int at, IndexMember member, MemberValues values)
    {
        var (parent, property) = (path[at].Parent, path[at].Property!);
        if (property.IsRequired || IsComputed(property))
        {
            // The program cannot read a document without a member that its type requires.
            return property.IsRequired ? Null : null;
        }

        var types = parent.PolymorphismOptions?.DerivedTypes.Select(derived => parent.Options.GetTypeInfo(derived.DerivedType)) ?? [];
        List<object?> found = [];
        foreach (var (type, variant) in types.Append(parent).SelectMany(static type => Enumerable.Range(0, Variants).Select(variant => (type, variant))))
        {
            if (MemberValues.TryProbe(() => property.Get!(JsonSerializer.Deserialize(ProbeOf(type, property.Name, variant), type)!), out var value))
            {
                found.Add(value);
            }
        }

        // The type checks its members, and has accepted none of the objects.
        if (found.Count == 0)
        {
            found.Add(property.AssociatedParameter is { HasDefaultValue: true } parameter ? parameter.DefaultValue : null);
            found[0] ??= MemberValues.ZeroOf(property.PropertyType);
        }

        return found.Select(value => MemberValues.TryProbe(() => JsonOf(value, path, at + 1, member, values), out var json) ? json : null).Distinct().ToList()
            is [var only] ? only : null;
    }

    private static bool IsComputed(JsonPropertyInfo property) =>
        property is { Set: null, AssociatedParameter: null, ObjectCreationHandling: not JsonObjectCreationHandling.Populate }
        && !(JsonSerializer.IsReflectionEnabledByDefault && MemberStorage.Find(property.AttributeProvider) is not null);

    /// <summary>Follows the rest of a path. Returns null if it leads to several values, or to a time that may come from a clock.</summary>
    private static string? JsonOf(object? value, List<PathStep> path, int at, IndexMember member, MemberValues values)
    {
        if (value is null)
        {
            return Null;
        }

        if (at < path.Count)
        {
            return path[at].Property is { } property ? JsonOf(property.Get!(value), path, at + 1, member, values)
                : ((IEnumerable)value).Cast<object?>().Any() ? null
                : Null;
        }

        return MemberValues.KindOf(value.GetType()) == ValueKind.Time && !value.Equals(MemberValues.ZeroOf(value.GetType())) ? null
            : values.TryWrite(value) is { } json && ValueCodec.TryEncode(json, member.Kind, ignoresCase: false) is not null ? json.GetRawText()
            : Null;
    }

    /// <summary>Returns an object without a member. The first variant has only the required others, and the later ones have all simple others.</summary>
    private static string ProbeOf(JsonTypeInfo type, string omitted, int variant) => "{" + string.Join(',', type.Properties
        .Where(property => property.Name != omitted && !property.IsExtensionData)
        .Select(property => (property, Json: property.CustomConverter is null ? SampleOf(property.PropertyType, variant) : null))
        .Where(each => each.property.IsRequired || (variant > 0 && each.Json is not null))
        .Select(static each => $"\"{JsonEncodedText.Encode(each.property.Name)}\":{each.Json ?? Null}")) + "}";

    private static string? SampleOf(Type type, int variant) => (Nullable.GetUnderlyingType(type) ?? type) switch
    {
        { IsEnum: true } => $"{variant}",
        var plain when plain == typeof(DateOnly) => $"\"200{variant}-01-01\"",
        var plain => MemberValues.KindOf(plain) switch
        {
            ValueKind.Text => $"\"{variant}\"",
            ValueKind.Number => $"{variant}",
            ValueKind.Boolean => variant == 1 ? "true" : "false",
            ValueKind.Time => $"\"200{variant}-01-01T00:00:00Z\"",
            ValueKind.Duration => $"\"0{variant}:00:00\"",
            ValueKind.Guid => $"\"0000000{variant}-0000-0000-0000-000000000000\"",
            _ => null,
        },
    };
}
