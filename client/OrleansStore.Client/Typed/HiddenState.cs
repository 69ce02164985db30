using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>Tells members that are computed from stored ones from members that show a private field, which no read restores.</summary>
/// <param name="suspects">The members that may be either.</param>
/// <param name="writing">The contract of the value.</param>
/// <param name="probing">The contract of <see cref="ContractRules.ForProbing"/>.</param>
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = JsonReflection.Guarded)]
internal sealed class HiddenState(JsonPropertyInfo[] suspects, JsonTypeInfo writing, JsonTypeInfo probing)
{
    private static readonly MethodInfo Clone = typeof(object).GetMethod(nameof(MemberwiseClone), BindingFlags.Instance | BindingFlags.NonPublic)!;

    private readonly ILookup<string, JsonPropertyInfo> _suspects = suspects.ToLookup(static member => member.Name, JsonMerge.Names);

    /// <summary>Whether a member changes with a hidden field, which this tries on clones of the object.</summary>
    public static bool FollowsField(JsonTypeInfo type, JsonPropertyInfo member, object owner) => MemberStorage.HiddenFieldsOf(type).Any(field =>
    {
        var (kind, old) = (Nullable.GetUnderlyingType(field.FieldType) ?? field.FieldType, field.GetValue(owner));
        var other = kind == typeof(bool) ? old is not true
            : kind.IsPrimitive || kind == typeof(decimal) || kind == typeof(string) ? Convert.ChangeType(101, kind, CultureInfo.InvariantCulture)
            : old is null && kind is { IsAbstract: false, IsArray: false } ? RuntimeHelpers.GetUninitializedObject(kind) : null;
        if (other is null && (old is null || kind.IsValueType))
        {
            return IsAsInEmptyObject(type, member, owner);
        }

        var (clone, before) = (Clone.Invoke(owner, [])!, Show(member, () => owner));
        field.SetValue(clone, other);

        // A member that follows the clock differs between any two calls.
        return Show(member, () => clone) != before && Show(member, () => owner) == before;
    });

    /// <summary>Whether the stored members had no effect on a member, as far as a program without reflection can tell.</summary>
    public static bool IsAsInEmptyObject(JsonTypeInfo type, JsonPropertyInfo member, object owner) =>
        Show(member, () => JsonSerializer.Deserialize("{}", type)!) is not { } empty || empty == Show(member, () => owner);

    /// <summary>Throws if a member differs in the copy that was read from the JSON. One that follows the clock also differs without a copy.</summary>
    public void CheckWrite(byte[] json, object? value, object? copy) =>
        Refuse(Compare(json, copy, writing) is { Count: > 0 } lost ? lost.Except(Compare(json, value, writing)) : []);

    /// <summary>Throws if a read has dropped a member. A computed member may be outdated in the stored JSON, which is no loss.</summary>
    public void CheckRead(ReadOnlySpan<byte> json, object? value) => Refuse(Compare(json, value, writing).Count > 0 ? Compare(json, value, probing) : []);

    private static void Refuse(IEnumerable<JsonPropertyInfo> lost)
    {
        if (lost.FirstOrDefault() is { } member)
        {
            throw RefusalException.Of(
                member,
                "shows state that a read cannot restore. Give it an internal setter and [JsonInclude], or name its field after it unless the program is "
                + "trimmed. If it need not be stored, mark it with [JsonIgnore].");
        }
    }

    private static string? Show(JsonPropertyInfo member, Func<object> owner)
    {
        try
        {
            return JsonSerializer.Serialize(member.Get!(owner()), member.Options.GetTypeInfo(member.PropertyType));
        }
        catch (Exception)
        {
            // An application's code can throw anything on an object that it has not built itself. That counts as another value.
            return null;
        }
    }

    private List<JsonPropertyInfo> Compare(ReadOnlySpan<byte> json, object? value, JsonTypeInfo type) =>
        [.. Compare(JsonMerge.Parse(json, type.Options), JsonSerializer.SerializeToElement(value, type))];

    private IEnumerable<JsonPropertyInfo> Compare(JsonElement stored, JsonElement read) => (stored.ValueKind, read.ValueKind) switch
    {
        (JsonValueKind.Array, JsonValueKind.Array) => stored.EnumerateArray().Zip(read.EnumerateArray(), Compare).SelectMany(static found => found),
        (JsonValueKind.Object, JsonValueKind.Object) when JsonMerge.MembersOf(read) is var after => stored.EnumerateObject().SelectMany(member =>
            after(member.Name) is not { } now ? []
            : _suspects.Contains(member.Name) && !JsonElement.DeepEquals(member.Value, now) ? _suspects[member.Name].Take(1)
            : Compare(member.Value, now)),
        _ => [],
    };
}
