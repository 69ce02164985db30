using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using OrleansStore.Cli.Keys;
using OrleansStore.Contract.Collections;
using OrleansStore.Indexes;

namespace OrleansStore.Cli.Indexes;

/// <summary>Parses the members, values and filters of a command line.</summary>
/// <remarks>Invalid text throws a <see cref="UsageException"/> or a <see cref="StoreException"/>.</remarks>
internal static partial class IndexSyntax
{
    public const string Values = "A value is text, unless it is null, true, false or a JSON string in double quotes.";

    private const string PathPattern = @"(?<path>[^:=<>^ ]+)";

    /// <summary>Parses <c>PATH:KIND</c>, which <c>:required</c> or <c>=DEFAULT</c> may follow.</summary>
    public static IndexMember ParseMember(string text)
    {
        var parts = Member().Match(text) is { Success: true } match
            ? match.Groups
            : throw new UsageException($"'{text}' is not a member. Write it like Team:text, Address.City:text:required or Tags[]:text, or Age:number=0.");
        var kind = IndexJson.ParseKind(parts["kind"].Value);
        return new IndexMember(ParsePath(parts["path"].Value), kind)
        {
            IsRequired = parts["required"].Success,
            Default = parts["default"].Success && ParseValue(parts["default"].Value, readsNumbers: kind == ValueKind.Number) is var value
                && value.ValueKind != JsonValueKind.Null ? value : null,
        };
    }

    /// <summary>Parses a value. The store also accepts a number as text, so <paramref name="readsNumbers"/> matters only if the kind is not known.</summary>
    public static JsonElement ParseValue(string text, bool readsNumbers = false)
    {
        try
        {
            return text is "null" or "true" or "false" or ['"', ..] || (readsNumbers && Number().IsMatch(text))
                ? JsonElement.Parse(text)
                : JsonElement.Parse(IndexJson.Encode(writer => writer.WriteStringValue(text)));
        }
        catch (JsonException)
        {
            throw new UsageException($"The value {text} begins with a double quote, but is not a JSON string.");
        }
    }

    /// <summary>Parses values that are separated by commas. A value with a comma must be in double quotes.</summary>
    public static ImmutableArray<JsonElement> ParseValues(string text, bool readsNumbers = false) =>
        [.. Element().Matches(text + ",").Select(match => ParseValue(match.Groups[1].Value, readsNumbers))];

    /// <summary>Parses <c>PATH[:KIND] OPERATOR VALUE</c>.</summary>
    public static DocumentFilter ParseFilter(string text)
    {
        var parts = Filter().Match(text) is { Success: true } match
            ? match.Groups
            : throw new UsageException($"'{text}' is not a filter. Write it like Team=blue, 'Age>=18', 'Joined:time<2026-01-01', Name^=A or 'Team in a,b'.");
        var (op, value, kind) = (parts["op"].Value.Trim(), parts["value"].Value, parts["kind"].Success ? parts["kind"].Value : null);
        var readsNumbers = kind is null && op != "^=";
        var name = op switch
        {
            "=" => "equal",
            "<" => "lessThan",
            "<=" => "atMost",
            ">" => "greaterThan",
            ">=" => "atLeast",
            "in" => "anyOf",
            _ => "startsWith",
        };
        var values = op == "in" ? $"[{string.Join(',', ParseValues(value, readsNumbers).Select(static each => each.GetRawText()))}]"
            : ParseValue(value, readsNumbers).GetRawText();
        return QueryJson.ReadFilter(JsonElement.Parse(IndexJson.Encode(writer =>
        {
            writer.WriteStartObject();
            writer.WriteStartArray("path");
            ParsePath(parts["path"].Value).ToList().ForEach(writer.WriteStringValue);
            writer.WriteEndArray();
            writer.WriteString("kind", kind);
            writer.WritePropertyName(name);
            writer.WriteRawValue(values);
            writer.WriteEndObject();
        })));
    }

    // Names are separated by dots. An escape such as %2E stands for a character that has a meaning here.
    private static ImmutableArray<string> ParsePath(string text) =>
    [
        .. text.Replace(IndexMember.Elements, $".{IndexMember.Elements}", StringComparison.Ordinal).Split('.').Select(name =>
            KeyText.Decode(name) is { Length: > 0 } bytes && Utf8.IsValid(bytes)
                ? Encoding.UTF8.GetString(bytes)
                : throw new UsageException($"'{text}' is not a path. Write it like Team, Address.City or Lines[].Product.")),
    ];

    [GeneratedRegex($@"\A{PathPattern}:(?<kind>[A-Za-z]+)(?:(?<required>:required)|=(?<default>.*))?\z", RegexOptions.Singleline)]
    private static partial Regex Member();

    [GeneratedRegex($@"\A{PathPattern}(?::(?<kind>[A-Za-z]+))?(?<op> +in | *(?:<=|>=|\^=|[=<>])) *(?<value>.*)\z", RegexOptions.Singleline)]
    private static partial Regex Filter();

    [GeneratedRegex("""\G("(?:[^"\\]|\\.)*"|[^,]*),""")]
    private static partial Regex Element();

    [GeneratedRegex(@"\A-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][-+]?[0-9]+)?\z")]
    private static partial Regex Number();
}
