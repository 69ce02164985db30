using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using OrleansStore.Cli.Keys;
using OrleansStore.Indexes;

namespace OrleansStore.Cli.Indexes;

/// <summary>Parses the members and values of a command line.</summary>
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

    /// <summary>Parses a bound, which the store would ignore if it were null.</summary>
    public static JsonElement ParseBound(string text, bool readsNumbers = false) => text == "null"
        ? throw new UsageException("A bound cannot be null. To compare with that text, put it in double quotes.")
        : ParseValue(text, readsNumbers);

    /// <summary>Splits a list at its commas, without the spaces around them. A value with a comma must be in double quotes.</summary>
    public static List<string> Split(string text) => [.. Element().Matches(text + ",").Select(static match => match.Groups[1].Value.Trim())];

    /// <summary>Parses names that are separated by dots. An escape such as %2E stands for a character that has a meaning here.</summary>
    public static ImmutableArray<string> ParsePath(string text) =>
    [
        .. text.Replace(IndexMember.Elements, $".{IndexMember.Elements}", StringComparison.Ordinal).Split('.').Select(name =>
            KeyText.Decode(name) is { Length: > 0 } bytes && Utf8.IsValid(bytes)
                ? Encoding.UTF8.GetString(bytes)
                : throw new UsageException($"'{text}' is not a path. Write it like Team, Address.City or Lines[].Product.")),
    ];

    [GeneratedRegex($@"\A{PathPattern}:(?<kind>[A-Za-z]+)(?:(?<required>:required)|=(?<default>.*))?\z", RegexOptions.Singleline)]
    private static partial Regex Member();

    [GeneratedRegex("""\G(\s*"(?:[^"\\]|\\.)*"\s*|[^,]*),""")]
    private static partial Regex Element();

    [GeneratedRegex(@"\A-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][-+]?[0-9]+)?\z")]
    private static partial Regex Number();
}
