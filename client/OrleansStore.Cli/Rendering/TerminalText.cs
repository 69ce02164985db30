using System.Text;

namespace OrleansStore.Cli.Rendering;

/// <summary>
/// Makes text safe for a terminal. Text from files and servers may contain control sequences that move the cursor, change colours, or do harm.
/// </summary>
internal static class TerminalText
{
    /// <summary>Replaces control characters with dots, but keeps line breaks.</summary>
    public static string PlainLines(string text) => string.Join('\n', text.Split('\n').Select(Plain));

    /// <summary>The text with every control character replaced by a dot.</summary>
    public static string Plain(string text)
    {
        if (!text.Any(char.IsControl))
        {
            return text;
        }

        var plain = new StringBuilder(text);
        for (var i = 0; i < plain.Length; i++)
        {
            plain[i] = char.IsControl(plain[i]) ? '.' : plain[i];
        }

        return plain.ToString();
    }
}
