using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansStore.Contract.Collections;
using OrleansStore.Indexes;

namespace OrleansStore.Cli.Indexes;

/// <summary>Parses a filter of <c>--where</c>. It refuses a text that could mean something else, because a misread filter silently finds nothing.</summary>
internal static partial class FilterSyntax
{
    public const string Operators = "=, !=, <, <=, >, >=, ^= (starts with), ' in ' or ' not in '";

    /// <summary>Parses <c>PATH[:KIND] OPERATOR VALUE</c>.</summary>
    /// <exception cref="UsageException">The text is not a filter.</exception>
    /// <exception cref="StoreException">Its path or kind is invalid.</exception>
    public static DocumentFilter Parse(string text)
    {
        var parts = Filter().Match(text.Trim()) is { Success: true } match
            ? match.Groups
            : throw new UsageException($"'{text}' is not a filter. Write it like Team=blue, 'Age>=18', 'Joined:time<2026-01-01', Name^=A or 'Team in a,b'.");
        var path = parts["path"].Value;
        if (path[^1] is '!' or '~' or '*' or '$' or '|' or '?')
        {
            throw new UsageException(
                $"'{text}' has an unknown operator. Use {Operators}. If the name ends with {path[^1]}, write that as %{(int)path[^1]:X2}.");
        }

        var kind = parts["kind"].Success ? parts["kind"].Value : null;
        var condition = parts["in"].Success ? (parts["not"].Success ? "noneOf" : "anyOf") : ConditionOf(parts["op"].Value);
        var values = parts["in"].Success ? IndexSyntax.Split(parts["value"].Value) : [parts["value"].Value];
        values.ForEach(value => RefuseDoubtful(text, value, isList: parts["in"].Success));
        return QueryJson.ReadFilter(JsonElement.Parse(IndexJson.Encode(writer =>
        {
            writer.WriteStartObject();
            writer.WriteStartArray("path");
            IndexSyntax.ParsePath(path).ToList().ForEach(writer.WriteStringValue);
            writer.WriteEndArray();
            writer.WriteString("kind", kind);
            WriteCondition(writer, condition, values, hasKind: kind is not null);
            writer.WriteEndObject();
        })));
    }

    private static string ConditionOf(string op) => op switch
    {
        "=" or "==" => "anyOf",
        "!=" or "<>" => "noneOf",
        "<" => "lessThan",
        "<=" => "atMost",
        ">" => "greaterThan",
        ">=" => "atLeast",
        _ => "startsWith",
    };

    private static void RefuseDoubtful(string filter, string value, bool isList)
    {
        var mistake = value switch
        {
            ['"', ..] => null,
            ['=' or '<' or '>' or '~', ..] => $"has an unknown operator. Use {Operators}.",
            ['\'', ..] => "has a value in single quotes. Leave them out.",
            ['(' or '[', ..] when isList => "has a list in brackets. Leave them out.",
            _ => Conjunction().IsMatch(value) ? "seems to have several conditions. Give each its own --where. All of them must hold." : null,
        };
        if (mistake is not null)
        {
            throw new UsageException($"'{filter}' {mistake} To compare with such a text, put it in double quotes.");
        }
    }

    private static void WriteCondition(Utf8JsonWriter writer, string condition, List<string> values, bool hasKind)
    {
        writer.WritePropertyName(condition);
        if (condition is not ("anyOf" or "noneOf"))
        {
            var value = condition == "startsWith" ? IndexSyntax.ParseValue(values[0]) : IndexSyntax.ParseBound(values[0], readsNumbers: !hasKind);
            writer.WriteRawValue(value.GetRawText());
            return;
        }

        // Without a kind, digits may stand for a number or for a text. Each matches only values of its own type, so "1.10" is not "1.1".
        var meanings = values.SelectMany(value => new[] { IndexSyntax.ParseValue(value, readsNumbers: !hasKind), IndexSyntax.ParseValue(value) });
        writer.WriteStartArray();
        meanings.Select(static meaning => meaning.GetRawText()).Distinct().ToList().ForEach(json => writer.WriteRawValue(json));
        writer.WriteEndArray();
    }

    [GeneratedRegex(
        @"\A(?<path>[^:=<>^\s]+?)(?::(?<kind>[A-Za-z]+))?(?:\s+(?<not>not\s+)?(?<in>in)\s|\s*(?<op>==|!=|<>|<=|>=|\^=|[=<>]))\s*(?<value>.*)\z",
        RegexOptions.Singleline | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Filter();

    [GeneratedRegex(@"(?:\s(?:and|or)\s|&&|\|\||,)\s*[^\s=<>^]+(?:\s*[!^]?[=<>]|\s+(?:not\s+)?in\s)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Conjunction();
}
