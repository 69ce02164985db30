using System.Text.RegularExpressions;
using OrleansStore.Consul.Calls;

namespace OrleansStore.Consul.Filters;

/// <summary>Splits a filter into words, quoted texts and symbols.</summary>
internal sealed partial class FilterScanner(string text)
{
    private Match _token = Token().Match(text);

    public bool IsAtEnd => !_token.Success;

    public static ConsulException Invalid(string reason) => ConsulException.BadRequest($"Invalid filter: {reason}.");

    public ConsulException Expected(string what) =>
        Invalid(IsAtEnd ? $"expected {what} at its end" : $"expected {what} at position {_token.Index + 1}, but found {_token.Value}");

    /// <summary>Skips a keyword or symbol if it comes next.</summary>
    public bool TryRead(string token)
    {
        var isNext = _token.ValueSpan.SequenceEqual(token);
        _token = isNext ? _token.NextMatch() : _token;
        return isNext;
    }

    public void Read(string token)
    {
        if (!TryRead(token))
        {
            throw Expected($"'{token}'");
        }
    }

    public string ReadWord() => _token.Groups["word"].Success ? Advance() : throw Expected("a selector or a value");

    /// <summary>Reads a text in double quotes, which has escapes, or in backquotes, which has none. Returns null if something else comes next.</summary>
    public string? TryReadQuoted() => _token.ValueSpan switch
    {
        ['`', .., '`'] => Advance()[1..^1],
        ['"', .., '"'] => Regex.Unescape(Advance()[1..^1]),
        ['"' or '`'] => throw Invalid($"the text at position {_token.Index + 1} has no closing quote, or an unknown escape. Backquotes need no escapes"),
        _ => null,
    };

    // The escapes are those of Go that Regex.Unescape reads in the same way.
    [GeneratedRegex("""(?<word>[A-Za-z0-9_/-]+)|"(?:[^"\\]|\\[abfnrtv"\\]|\\x[0-7][0-9A-Fa-f]|\\u[0-9A-Fa-f]{4})*"|`[^`]*`|[=!]=|\S""")]
    private static partial Regex Token();

    private string Advance()
    {
        var value = _token.Value;
        _token = _token.NextMatch();
        return value;
    }
}
