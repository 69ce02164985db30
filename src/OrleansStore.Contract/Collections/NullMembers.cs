using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Indexes;

namespace OrleansStore.Contract.Collections;

/// <summary>Removes the members of a request that are null, because they count as omitted.</summary>
/// <remarks>The readers of index definitions also read stored schemas in replicas, so they cannot begin to accept null themselves.</remarks>
internal static class NullMembers
{
    private static readonly string[] Conditions = ["anyOf", "noneOf", "greaterThan", "atLeast", "lessThan", "atMost", "startsWith"];

    /// <summary>Returns a body without the declared members that are null. Values of any JSON, such as documents, stay as they are.</summary>
    public static JsonElement Remove(JsonElement body, JsonTypeInfo type)
    {
        if (JsonMarshal.GetRawUtf8Value(body).IndexOf("null"u8) < 0)
        {
            return body;
        }

        var buffer = new ArrayBufferWriter<byte>();
        Copy(body, type, buffer);
        return JsonElement.Parse(buffer.WrittenSpan);
    }

    // The text is copied as it is, because a writer would throw on half a character before a reader can name the member.
    private static void Copy(JsonElement value, JsonTypeInfo? type, ArrayBufferWriter<byte> buffer)
    {
        if (value.ValueKind == JsonValueKind.Object && type?.Kind == JsonTypeInfoKind.Object)
        {
            CopyObject(value, type, buffer);
        }
        else if (value.ValueKind == JsonValueKind.Array && type?.Kind == JsonTypeInfoKind.Enumerable)
        {
            buffer.Write("["u8);
            foreach (var (index, element) in value.EnumerateArray().Index())
            {
                buffer.Write(index == 0 ? [] : ","u8);
                Copy(element, type.Options.GetTypeInfo(type.ElementType!), buffer);
            }

            buffer.Write("]"u8);
        }
        else
        {
            buffer.Write(JsonMarshal.GetRawUtf8Value(value));
        }
    }

    private static void CopyObject(JsonElement value, JsonTypeInfo type, ArrayBufferWriter<byte> buffer)
    {
        var condition = type.Type == typeof(FilterBody) ? NullConditionOf(value) : null;
        var members = value.EnumerateObject()
            .Select(member => (Json: member, Declared: type.Properties.FirstOrDefault(each => each.Name == DocumentJson.TryGetName(member))))
            .Where(member => member.Json.Value.ValueKind != JsonValueKind.Null || member.Declared is null || member.Declared.Name == condition);
        buffer.Write("{"u8);
        foreach (var (index, (json, declared)) in members.Index())
        {
            buffer.Write(index == 0 ? "\""u8 : ",\""u8);
            buffer.Write(JsonMarshal.GetRawUtf8PropertyName(json));
            buffer.Write("\":"u8);
            Copy(json.Value, declared is null ? null : type.Options.GetTypeInfo(declared.PropertyType), buffer);
        }

        buffer.Write("}"u8);
    }

    /// <summary>Returns <c>equal</c> or <c>notEqual</c> if a comparison with null is the only condition that a filter can mean.</summary>
    private static string? NullConditionOf(JsonElement filter)
    {
        var conditions = filter.EnumerateObject()
            .Select(static member => (Name: DocumentJson.TryGetName(member), IsNull: member.Value.ValueKind == JsonValueKind.Null))
            .Where(static member => member.Name is "equal" or "notEqual" || (!member.IsNull && Conditions.Contains(member.Name)));
        return conditions.ToList() is [{ IsNull: true } only] ? only.Name : null;
    }
}
