using System.Buffers;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>Compares stored JSON with the JSON of the value that was read from it, to find the members that the read has dropped.</summary>
/// <param name="suspects">The members that a read can drop. Other differences come from setters and formats, and are no loss.</param>
/// <param name="isComputed">Says whether the value that a suspect has after the read was computed from other members.</param>
internal sealed class DroppedMembers(IEnumerable<JsonPropertyInfo> suspects, Func<JsonPropertyInfo, JsonNode?, bool>? isComputed = null)
{
    private readonly ILookup<string, JsonPropertyInfo> _suspects = suspects.ToLookup(static member => member.Name, StringComparer.OrdinalIgnoreCase);

    public static byte[] ToBytes(JsonNode json, JsonSerializerOptions options)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, new() { Encoder = options.Encoder, Indented = options.WriteIndented }))
        {
            json.WriteTo(writer);
        }

        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Returns each dropped member with its stored value.</summary>
    public IEnumerable<(JsonPropertyInfo Member, JsonNode? Stored)> Find(JsonNode? stored, JsonNode? read) => (stored, read) switch
    {
        (JsonArray before, JsonArray after) => before.Zip(after).SelectMany(pair => Find(pair.First, pair.Second)),
        (JsonObject before, JsonObject after) => before.SelectMany(each => IsDropped(each.Key, each.Value, after[NameIn(after, each.Key)])
            ? [(_suspects[each.Key].First(), each.Value)]
            : Find(each.Value, after[NameIn(after, each.Key)])),
        _ => [],
    };

    /// <summary>Puts each dropped member back into the updated JSON, unless the update has given it another value than the read did.</summary>
    /// <returns>Whether that changed anything.</returns>
    public bool Restore(JsonNode? stored, JsonNode? read, JsonNode? updated) => (stored, read, updated) switch
    {
        (JsonObject before, JsonObject after, JsonObject result) =>
            before.Aggregate(false, (hasChanged, each) => RestoreMember(each.Key, each.Value, after, result) || hasChanged),
        (JsonArray before, JsonArray after, JsonArray result) => Find(before, after).Any() && RestoreElements(before, after, result),
        _ => false,
    };

    private static string NameIn(JsonObject json, string name) =>
        json.ContainsKey(name) ? name : json.FirstOrDefault(each => each.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Key ?? name;

    private bool IsDropped(string name, JsonNode? stored, JsonNode? read) =>
        _suspects.Contains(name) && !JsonNode.DeepEquals(stored, read) && !_suspects[name].All(member => isComputed?.Invoke(member, read) == true);

    private bool RestoreMember(string storedName, JsonNode? stored, JsonObject read, JsonObject updated)
    {
        var name = NameIn(read, storedName);
        if (!IsDropped(name, stored, read[name]) || !JsonNode.DeepEquals(read[name], updated[name]))
        {
            return Restore(stored, read[name], updated[name]);
        }

        updated[name] = stored?.DeepClone();
        return true;
    }

    /// <summary>Matches the unchanged elements wherever they have moved, and then the changed ones in their order.</summary>
    private bool RestoreElements(JsonArray stored, JsonArray read, JsonArray updated)
    {
        var all = stored.Zip(read).ToList();
        var unchanged = Enumerable.Range(0, all.Count).GroupBy(index => all[index].Second?.ToJsonString() ?? "")
            .ToDictionary(static group => group.Key, static group => new Queue<int>(group));
        List<(int Index, JsonNode? Updated)> matched = [];
        List<JsonNode?> changed = [];
        foreach (var element in updated)
        {
            if (unchanged.TryGetValue(element?.ToJsonString() ?? "", out var indexes) && indexes.TryDequeue(out var index))
            {
                matched.Add((index, element));
            }
            else
            {
                changed.Add(element);
            }
        }

        var rest = unchanged.Values.SelectMany(static indexes => indexes).Order().ToList();
        if (changed.Count > 0 && changed.Count != rest.Count
            && rest.SelectMany(index => Find(all[index].First, all[index].Second)).FirstOrDefault() is { Member: { } member })
        {
            throw new NotSupportedException(
                $"The update would erase {SkippedMembers.NameOf(member)}, which is stored but cannot be read. Nothing was written. "
                + "Add a public setter or [JsonIgnore].");
        }

        return matched.Concat(rest.Zip(changed))
            .Aggregate(false, (hasChanged, pair) => Restore(all[pair.Item1].First, all[pair.Item1].Second, pair.Item2) || hasChanged);
    }
}
