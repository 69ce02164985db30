namespace OrleansStore.Http;

/// <summary>Reads the header <c>Prefer</c>. Unknown preferences are ignored, as RFC 7240 requires.</summary>
internal static class Preferences
{
    public const string HeaderName = "Prefer";

    /// <summary>Whether the first preference with a name has a value.</summary>
    public static bool Prefers(this Exchange exchange, string name, string value)
    {
        foreach (var line in exchange.Headers[HeaderName])
        {
            foreach (var range in line.AsSpan().Split(','))
            {
                var preference = line.AsSpan()[range];
                preference = preference.IndexOf(';') is >= 0 and var parameters ? preference[..parameters] : preference;
                if (preference.IndexOf('=') is >= 0 and var at && preference[..at].Trim().Equals(name, StringComparison.OrdinalIgnoreCase))
                {
                    return preference[(at + 1)..].Trim().Trim('"').SequenceEqual(value);
                }
            }
        }

        return false;
    }

    /// <summary>Marks a transaction whose caller has declined the revision.</summary>
    public static Transaction WithPreferences(this Transaction transaction, Exchange exchange) =>
        exchange.Prefers("return", "minimal") ? transaction.WithoutRevision() : transaction;
}
