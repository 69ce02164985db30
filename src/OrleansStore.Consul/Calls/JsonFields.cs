using System.Collections.Immutable;
using System.Text.Json;

namespace OrleansStore.Consul.Calls;

/// <summary>An object of a request body, read as Consul reads it: names match in any case and with underscores, and null is the same as absent.</summary>
/// <remarks>Every method throws <see cref="ConsulException"/> if the member has another type. Unknown members are ignored.</remarks>
internal sealed class JsonFields
{
    private readonly Dictionary<string, JsonElement> _members = new(StringComparer.OrdinalIgnoreCase);

    private JsonFields(JsonElement element, string name)
    {
        if (element.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null)
        {
            return;
        }

        foreach (var member in Require(element, JsonValueKind.Object, name, "an object").EnumerateObject())
        {
            if (member.Value.ValueKind != JsonValueKind.Null)
            {
                _members[Decode(() => member.Name).Replace("_", "", StringComparison.Ordinal)] = member.Value;
            }
        }

        // Services, checks, sessions and operations can all name a tenant.
        ConsulQuery.RequireDefaultTenant(Text("Namespace"), Text("Partition"), Text("PeerName"));
    }

    /// <summary>Whether no member has a value other than Go's zero value, which typed clients send for what they leave out.</summary>
    public bool IsEmpty => _members.Values.All(IsZero);

    /// <summary>Reads a body that is an object. An empty body has no members.</summary>
    public static JsonFields Parse(byte[] body) => new(body.Length == 0 ? default : ParseElement(body), "the body");

    /// <summary>Reads a body that is an array of objects.</summary>
    public static List<JsonFields> ParseList(byte[] body) => ListOf(ParseElement(body), "the body");

    public bool Contains(string name) => _members.ContainsKey(name);

    /// <summary>Whether a member has a value other than Go's zero value.</summary>
    public bool IsSet(string name) => _members.TryGetValue(name, out var value) && !IsZero(value);

    /// <summary>Returns null also for the empty text.</summary>
    public string? Text(string name) => _members.TryGetValue(name, out var value) && TextOf(value, name) is { Length: > 0 } text ? text : null;

    public bool Flag(string name) => _members.GetValueOrDefault(name).ValueKind switch
    {
        JsonValueKind.True => true,
        JsonValueKind.False or JsonValueKind.Undefined => false,
        _ => throw Mistake(name, "true or false"),
    };

    /// <summary>Returns 0 if the member is absent.</summary>
    public ulong Number(string name, ulong max = ulong.MaxValue) => !_members.TryGetValue(name, out var value) ? 0
        : value.ValueKind == JsonValueKind.Number && value.TryGetUInt64(out var number) && number <= max ? number
        : throw Mistake(name, $"a whole number from 0 to {max}");

    /// <summary>Reads a text with a unit, or a number of nanoseconds.</summary>
    public TimeSpan? Duration(string name) => !_members.TryGetValue(name, out var value) ? null
        : value.ValueKind == JsonValueKind.Number ? TimeSpan.FromTicks((long)Number(name, long.MaxValue) / TimeSpan.NanosecondsPerTick)
        : Text(name) is not { } text ? null
        : GoDuration.Parse(text) ?? throw Mistake(name, "a duration with a unit, such as 10s");

    public byte[] Base64(string name) => !_members.TryGetValue(name, out var value) ? []
        : value.ValueKind == JsonValueKind.String && Decode(() => value.TryGetBytesFromBase64(out var bytes) ? bytes : null) is { } decoded ? decoded
        : throw Mistake(name, "a text in base64");

    public bool IsNumber(string name) => _members.TryGetValue(name, out var value) && value.ValueKind == JsonValueKind.Number;

    /// <summary>Returns an object without members if the member is absent.</summary>
    public JsonFields Object(string name) => new(_members.GetValueOrDefault(name), name);

    public List<JsonFields> Objects(string name) => _members.TryGetValue(name, out var value) ? ListOf(value, name) : [];

    public ImmutableArray<string> Texts(string name) => _members.TryGetValue(name, out var value) ? TextsOf(value, name) : [];

    /// <summary>Reads an object whose names are data, and are therefore kept as they are.</summary>
    public ImmutableSortedDictionary<string, string> TextMap(string name) => Map(name, value => TextOf(value, name));

    /// <inheritdoc cref="TextMap"/>
    public ImmutableSortedDictionary<string, ImmutableArray<string>> ListMap(string name) => Map(name, value => TextsOf(value, name));

    /// <inheritdoc cref="TextMap"/>
    public ImmutableSortedDictionary<string, JsonFields> ObjectMap(string name) => Map(name, value => new JsonFields(value, name));

    /// <summary>Refuses the request if it uses one of these members.</summary>
    public void Refuse(params ReadOnlySpan<string> names)
    {
        foreach (var name in names)
        {
            if (IsSet(name))
            {
                throw ConsulException.Unsupported($"the member {name}");
            }
        }
    }

    private ImmutableSortedDictionary<string, T> Map<T>(string name, Func<JsonElement, T> read)
    {
        var map = ImmutableSortedDictionary.CreateBuilder<string, T>(StringComparer.Ordinal);
        if (_members.TryGetValue(name, out var value))
        {
            foreach (var member in Require(value, JsonValueKind.Object, name, "an object").EnumerateObject())
            {
                map[Decode(() => member.Name)] = read(member.Value);
            }
        }

        return map.ToImmutable();
    }

    private static JsonElement ParseElement(byte[] body)
    {
        try
        {
            return JsonElement.Parse(body);
        }
        catch (JsonException mistake)
        {
            throw ConsulException.BadRequest($"Request decode failed: {mistake.Message}");
        }
    }

    private static List<JsonFields> ListOf(JsonElement value, string name) =>
        [.. Require(value, JsonValueKind.Array, name, "an array").EnumerateArray().Select(each => new JsonFields(each, $"each element of {name}"))];

    private static ImmutableArray<string> TextsOf(JsonElement value, string name) =>
        [.. Require(value, JsonValueKind.Array, name, "an array").EnumerateArray().Select(each => TextOf(each, name))];

    private static string TextOf(JsonElement value, string name) =>
        value.ValueKind == JsonValueKind.Null ? "" : Decode(Require(value, JsonValueKind.String, name, "a text").GetString)!;

    // The parser checks the encoding of a text only when it is read.
    private static T Decode<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (InvalidOperationException)
        {
            throw Mistake("every text", "valid Unicode");
        }
    }

    private static bool IsZero(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().All(static member => IsZero(member.Value)),
        JsonValueKind.Array => value.GetArrayLength() == 0,
        JsonValueKind.String => value.ValueEquals(""u8) || value.ValueEquals("0s"u8),
        JsonValueKind.Number => value.TryGetInt32(out var number) && number == 0,
        _ => value.ValueKind != JsonValueKind.True,
    };

    private static JsonElement Require(JsonElement value, JsonValueKind kind, string name, string expected) =>
        value.ValueKind == kind ? value : throw Mistake(name, expected);

    private static ConsulException Mistake(string name, string expected) => ConsulException.BadRequest($"Request decode failed: {name} must be {expected}.");
}
