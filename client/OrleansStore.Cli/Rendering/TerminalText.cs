using System.Text;

namespace OrleansStore.Cli.Rendering;

/// <summary>
/// Makes text safe for a terminal. Text from files and servers may contain control sequences that move the cursor, change colours, or do harm.
/// </summary>
internal static class TerminalText
{
    private const int MaxPreviewBytes = 100;

    /// <summary>Replaces control characters with dots, but keeps line breaks.</summary>
    public static string PlainLines(string text) => string.Join('\n', text.Split('\n').Select(Plain));

    /// <summary>The text with every control character replaced by a dot.</summary>
    public static string Plain(string text) => text.Any(char.IsControl) ? string.Concat(text.Select(static c => char.IsControl(c) ? '.' : c)) : text;

    /// <summary>Returns the start of a value as one line of printable text.</summary>
    public static string Preview(ReadOnlySpan<byte> value) =>
        Plain(Encoding.UTF8.GetString(value[..Math.Min(value.Length, MaxPreviewBytes)]).Replace('\uFFFD', '.')) + (value.Length > MaxPreviewBytes ? "..." : "");
}
