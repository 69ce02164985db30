using System.Collections;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using OrleansStore.Http.Replies;

namespace OrleansStore.Etcd.Gateway;

/// <summary>Reads and writes messages in the JSON dialect of etcd's gateway, for the field types that the protocol uses.</summary>
/// <remarks>The JSON parser of Google.Protobuf reads numbers as doubles, which would change the ids of leases that clients send without quotes.</remarks>
internal static class MessageJson
{
    /// <summary>Sets the fields of a message. Unknown members and nulls are ignored, and a name may also be in camel case.</summary>
    /// <exception cref="JsonException">A value does not fit its field.</exception>
    public static void Read(JsonElement json, IMessage message)
    {
        if (json.ValueKind != JsonValueKind.Object)
        {
            throw new JsonException($"A {message.Descriptor.Name} must be an object.");
        }

        foreach (var member in json.EnumerateObject())
        {
            var field = message.Descriptor.Fields.InDeclarationOrder().FirstOrDefault(each => member.NameEquals(each.Name) || member.NameEquals(each.JsonName));
            if (field is null || member.Value.ValueKind == JsonValueKind.Null)
            {
                continue;
            }

            if (!field.IsRepeated)
            {
                field.Accessor.SetValue(message, ReadValue(member.Value, field));
                continue;
            }

            var list = (IList)field.Accessor.GetValue(message);
            foreach (var item in member.Value.ValueKind == JsonValueKind.Array ? member.Value.EnumerateArray() : throw Mismatch(field, "an array"))
            {
                list.Add(ReadValue(item, field));
            }
        }
    }

    /// <summary>Writes a message. Fields with the default value are left out, and 64-bit numbers are strings.</summary>
    public static void Write(Utf8JsonWriter writer, IMessage message)
    {
        writer.WriteStartObject();
        foreach (var (field, value) in FieldsOf(message))
        {
            writer.WritePropertyName(field.Name);
            if (value is not IList items)
            {
                WriteValue(writer, value, field);
                continue;
            }

            writer.WriteStartArray();
            foreach (var item in items)
            {
                WriteValue(writer, item, field);
            }

            writer.WriteEndArray();
        }

        writer.WriteEndObject();
    }

    /// <summary>Writes the same text as <see cref="Write"/>, and sends it piece by piece.</summary>
    public static async ValueTask WriteAsync(JsonStream stream, IMessage message)
    {
        var writer = stream.Writer;
        writer.WriteStartObject();
        foreach (var (field, value) in FieldsOf(message))
        {
            if (value is ByteString bytes)
            {
                await stream.WriteBase64Async(field.Name, bytes.Memory);
            }
            else if (value is IList items)
            {
                writer.WriteStartArray(field.Name);
                foreach (var item in items)
                {
                    await WriteValueAsync(stream, item, field);
                    await (stream.IsFull ? stream.FlushAsync() : default);
                }

                writer.WriteEndArray();
            }
            else
            {
                writer.WritePropertyName(field.Name);
                await WriteValueAsync(stream, value, field);
            }
        }

        writer.WriteEndObject();
    }

    /// <summary>Returns the fields that are encoded, with their values.</summary>
    public static IEnumerable<(FieldDescriptor Field, object Value)> FieldsOf(IMessage message)
    {
        foreach (var field in message.Descriptor.Fields.InFieldNumberOrder())
        {
            var value = field.Accessor.GetValue(message);
            if (field.HasPresence ? field.Accessor.HasValue(message) : !IsDefault(value))
            {
                yield return (field, value);
            }
        }
    }

    private static ValueTask WriteValueAsync(JsonStream stream, object value, FieldDescriptor field)
    {
        if (value is IMessage inner)
        {
            return WriteAsync(stream, inner);
        }

        WriteValue(stream.Writer, value, field);
        return default;
    }

    private static object ReadValue(JsonElement json, FieldDescriptor field)
    {
        var isText = json.ValueKind == JsonValueKind.String;
        switch (field.FieldType)
        {
            case FieldType.Message:
                var inner = field.MessageType.Parser.ParseFrom(ByteString.Empty);
                Read(json, inner);
                return inner;
            case FieldType.Bytes:
                return isText && json.TryGetBytesFromBase64(out var bytes) ? UnsafeByteOperations.UnsafeWrap(bytes) : throw Mismatch(field, "a base64 string");
            case FieldType.String:
                return isText ? TextOf(json) : throw Mismatch(field, "a string");
            case FieldType.Bool:
                return json.ValueKind is JsonValueKind.True or JsonValueKind.False ? json.GetBoolean() : throw Mismatch(field, "true or false");
            case FieldType.Enum:
                var text = TextOf(json);
                return (field.EnumType.FindValueByName(text) ?? (TryParse(text, out int number) ? field.EnumType.FindValueByNumber(number) : null)) is { } known
                    ? Enum.ToObject(field.EnumType.ClrType, known.Number)
                    : throw Mismatch(field, $"one of {string.Join(", ", field.EnumType.Values.Select(static each => each.Name))}");
            case FieldType.UInt32:
                return TryParse(TextOf(json), out uint small) ? small : throw Mismatch(field, "an unsigned 32-bit integer");
            case FieldType.UInt64:
                return TryParse(TextOf(json), out ulong natural) ? natural : throw Mismatch(field, "an unsigned 64-bit integer");
            default:
                return TryParse(TextOf(json), out long integer) ? integer : throw Mismatch(field, "a 64-bit integer");
        }
    }

    private static void WriteValue(Utf8JsonWriter writer, object value, FieldDescriptor field)
    {
        switch (value)
        {
            case IMessage inner:
                Write(writer, inner);
                break;
            case ByteString bytes:
                writer.WriteBase64StringValue(bytes.Span);
                break;
            case bool flag:
                writer.WriteBooleanValue(flag);
                break;
            case uint number:
                writer.WriteNumberValue(number);
                break;
            case Enum:
                writer.WriteStringValue(field.EnumType.FindValueByNumber((int)value).Name);
                break;
            default:
                writer.WriteStringValue(Convert.ToString(value, CultureInfo.InvariantCulture));
                break;
        }
    }

    private static string TextOf(JsonElement json) => json.ValueKind == JsonValueKind.String ? json.GetString()! : json.GetRawText();

    private static bool TryParse<T>(string text, out T number)
        where T : struct, IBinaryInteger<T> => T.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number);

    private static bool IsDefault(object value) =>
        value is 0L or 0U or 0UL or false or "" or ByteString { IsEmpty: true } or IList { Count: 0 } || (value is Enum && (int)value == 0);

    private static JsonException Mismatch(FieldDescriptor field, string expected) => new($"The member {field.Name} must be {expected}.");
}
