namespace OrleansStore.Cli.Documents;

/// <summary>Removes the white space between the tokens of valid JSON, and keeps the text of each token.</summary>
internal static class JsonSpacing
{
    public static byte[] Remove(ReadOnlySpan<byte> json)
    {
        var kept = new byte[json.Length];
        var (length, isInString, isEscaped) = (0, false, false);
        foreach (var next in json)
        {
            if (isInString || next > ' ')
            {
                kept[length++] = next;
            }

            isInString ^= next == '"' && !isEscaped;
            isEscaped = next == '\\' && !isEscaped;
        }

        return length == kept.Length ? kept : kept[..length];
    }
}
