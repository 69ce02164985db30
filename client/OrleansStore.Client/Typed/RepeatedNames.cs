using System.Text.Json;

namespace OrleansStore.Client.Typed;

/// <summary>Finds the names that occur twice in one JSON object.</summary>
internal static class RepeatedNames
{
    /// <summary>Whether a text repeats names, and always in the same case. Readers and indexes then agree, because they take the last value.</summary>
    /// <exception cref="JsonException">The text is not JSON.</exception>
    public static bool AreAllExact(ReadOnlySpan<byte> json, JsonSerializerOptions options)
    {
        var repeated = GroupsOf(JsonMerge.Parse(json, options)).Where(static same => same.Count() > 1).ToList();
        return repeated.Count > 0 && repeated.TrueForAll(static same => same.All(name => name == same.Key));
    }

    private static IEnumerable<IGrouping<string, string>> GroupsOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Array => value.EnumerateArray().SelectMany(GroupsOf),
        JsonValueKind.Object => value.EnumerateObject().Select(static member => member.Name).GroupBy(static name => name, JsonMerge.Names)
            .Concat(value.EnumerateObject().SelectMany(static member => GroupsOf(member.Value))),
        _ => [],
    };
}
