using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace OrleansStore.Service.Requests.Steps;

/// <summary>Applies a JSON Merge Patch (RFC 7396). Names and values keep their exact text, and members their order.</summary>
/// <remarks>Names match exactly. If an object has a name twice, its last value counts.</remarks>
internal static class MergePatch
{
    /// <summary>Returns the result of applying an object to any value.</summary>
    public static ReadOnlyMemory<byte> Apply(JsonElement target, JsonElement patch)
    {
        var output = new ArrayBufferWriter<byte>();
        Merge(output, target, patch);
        return output.WrittenMemory;
    }

    private static void Merge(ArrayBufferWriter<byte> output, JsonElement target, JsonElement patch)
    {
        if (patch.ValueKind != JsonValueKind.Object)
        {
            output.Write(JsonMarshal.GetRawUtf8Value(patch));
            return;
        }

        var (members, changes) = (MembersOf(target), MembersOf(patch));
        output.Write("{"u8);
        var start = output.WrittenCount;
        foreach (var (name, member) in members)
        {
            if (!changes.TryGetValue(name, out var change))
            {
                WriteName(member);
                output.Write(JsonMarshal.GetRawUtf8Value(member.Value));
            }
            else if (change.Value.ValueKind != JsonValueKind.Null)
            {
                WriteName(member);
                Merge(output, member.Value, change.Value);
            }
        }

        foreach (var (_, change) in changes.Where(each => !members.ContainsKey(each.Key) && each.Value.Value.ValueKind != JsonValueKind.Null))
        {
            WriteName(change);
            Merge(output, target: default, change.Value);
        }

        output.Write("}"u8);

        void WriteName(JsonProperty member)
        {
            output.Write(output.WrittenCount == start ? "\""u8 : ",\""u8);
            output.Write(JsonMarshal.GetRawUtf8PropertyName(member));
            output.Write("\":"u8);
        }
    }

    private static OrderedDictionary<(string, bool), JsonProperty> MembersOf(JsonElement value)
    {
        OrderedDictionary<(string, bool), JsonProperty> members = [];
        if (value.ValueKind == JsonValueKind.Object)
        {
            foreach (var member in value.EnumerateObject())
            {
                members[NameOf(member)] = member;
            }
        }

        return members;
    }

    private static (string Text, bool IsRaw) NameOf(JsonProperty member)
    {
        try
        {
            return (member.Name, false);
        }
        catch (InvalidOperationException)
        {
            // A name with half of a surrogate pair cannot be decoded, so it matches only the same spelling.
            return (Encoding.UTF8.GetString(JsonMarshal.GetRawUtf8PropertyName(member)), true);
        }
    }
}
