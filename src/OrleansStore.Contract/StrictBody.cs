using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Contract;

/// <summary>Reads the body of a request, and rejects everything that its type does not declare.</summary>
/// <remarks>
/// The serializer's own messages name .NET types, so the structure of the body is checked first. The members of a request
/// are numbers, booleans, strings, maps of strings, arrays of strings or objects, or any JSON.
/// </remarks>
internal static class StrictBody
{
    /// <summary>Reads a body. An empty body counts as an empty object.</summary>
    /// <exception cref="MalformedJsonException">The body is invalid.</exception>
    public static T Read<T>(ReadOnlySpan<byte> body) => (T)Read(body, ContractJson.TypeOf<T>(), StrictJson.DefaultDepth);

    /// <inheritdoc cref="Read{T}"/>
    public static object Read(ReadOnlySpan<byte> body, JsonTypeInfo type, int maxDepth)
    {
        body = body.IsEmpty ? "{}"u8 : body;
        var json = new StrictJson(body, maxDepth);
        CheckObject(ref json, type);
        json.End();
        try
        {
            return JsonSerializer.Deserialize(Utf8Text.WithoutMark(body), type)!;
        }
        catch (MalformedJsonException e) when (e.Path is ['$', .. var path])
        {
            // A converter or a setter refused a value. The serializer has added a path such as $.leases[2].
            throw e.At(path.Replace('.', '/').Replace('[', '/').TrimEnd(']'));
        }
    }

    /// <summary>Returns a duration of a body if it is in [<paramref name="min"/>, <paramref name="max"/>].</summary>
    /// <exception cref="MalformedJsonException">It is outside that range.</exception>
    public static TimeSpan CheckRange(TimeSpan time, TimeSpan min, TimeSpan max, string pointer) => time >= min && time <= max
        ? time
        : throw new MalformedJsonException($"The duration must be from {ValueText.Format(min)} to {ValueText.Format(max)}.", pointer);

    private static void CheckObject(ref StrictJson json, JsonTypeInfo type)
    {
        var members = type.Properties;
        string[] names = [.. members.Select(static member => member.Name)];
        var seen = json.StartObject();
        while (json.TryReadName(seen, names, out var name))
        {
            CheckType(ref json, members[Array.IndexOf(names, name)]);
        }

        if (members.FirstOrDefault(member => member.IsRequired && !seen.Contains(member.Name)) is { } missing)
        {
            throw json.Error($"The member '{missing.Name}' is missing.");
        }
    }

    private static void CheckType(ref StrictJson json, JsonPropertyInfo member)
    {
        // Null counts as omitted. Only a member with a setter can tell the two apart.
        if (json.TokenType == JsonTokenType.Null && member.IsSetNullable)
        {
            return;
        }

        var type = Nullable.GetUnderlyingType(member.PropertyType) ?? member.PropertyType;
        if (type == typeof(IReadOnlyDictionary<string, string>))
        {
            for (var seen = json.StartObject(); json.TryReadName(seen, known: default, out _);)
            {
                json.ReadText();
            }

            return;
        }

        if (type.IsGenericType)
        {
            var element = ContractJson.Options.GetTypeInfo(type.GenericTypeArguments[0]);
            for (var i = 0; json.TryReadElement(i, int.MaxValue); i++)
            {
                if (element.Kind == JsonTypeInfoKind.Object)
                {
                    CheckObject(ref json, element);
                }
                else
                {
                    json.ReadText();
                }
            }

            return;
        }

        _ = Type.GetTypeCode(type) switch
        {
            _ when type == typeof(JsonElement) => json.ReadValue(),
            TypeCode.Boolean => (object)json.ReadBoolean(),
            _ when json.TokenType == JsonTokenType.String && member.CustomConverter is not null => json.ReadText(),
            TypeCode.Int32 => json.ReadNumber(max: int.MaxValue),
            TypeCode.Int64 => json.ReadNumber(max: long.MaxValue),
            _ => type == typeof(byte[]) ? json.ReadBytes() : json.ReadText(),
        };
    }
}
