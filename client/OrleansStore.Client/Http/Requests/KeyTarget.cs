using System.Buffers.Text;
using System.Globalization;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Builds the request targets for keys.</summary>
internal static class KeyTarget
{
    private const string Path = "/v1/kv/";
    private const string Base64Path = "/v1/kv?key64=";

    /// <summary>Returns the target of a key, followed by a query.</summary>
    /// <param name="key">The key.</param>
    /// <param name="parameter">One parameter, as <c>name=value</c>; empty for none.</param>
    public static string Of(ReadOnlyMemory<byte> key, string parameter = "")
    {
        if (!FitsPath(key.Span))
        {
            var base64 = Base64Url.EncodeToString(key.Span);
            return parameter.Length == 0 ? Base64Path + base64 : $"{Base64Path}{base64}&{parameter}";
        }

        var length = Path.Length + PercentEncoding.EncodedLength(key.Span) + (parameter.Length == 0 ? 0 : parameter.Length + 1);
        return string.Create(length, (key, parameter), static (text, state) =>
        {
            Path.CopyTo(text);
            var at = Path.Length + PercentEncoding.Escape(state.key.Span, text[Path.Length..]);
            if (state.parameter.Length > 0)
            {
                text[at] = '?';
                state.parameter.CopyTo(text[(at + 1)..]);
            }
        });
    }

    /// <summary>Returns the query parameters for a consistency level; empty for a linearizable read.</summary>
    /// <param name="consistency">The level.</param>
    /// <param name="seen">The caller's position; null if it tracks none.</param>
    /// <param name="maxStaleness">How old a bounded read may be; null for the default.</param>
    public static string QueryOf(ReadConsistency consistency, StorePosition? seen, TimeSpan? maxStaleness) => consistency switch
    {
        ReadConsistency.Eventual when seen?.ToString() is { Length: > 0 } token => $"consistency=eventual&after={token}",
        ReadConsistency.Bounded when seen?.ToString() is { Length: > 0 } token => $"{QueryOf(consistency, seen: null, maxStaleness)}&after={token}",
        ReadConsistency.Bounded =>
            string.Create(
                CultureInfo.InvariantCulture, $"consistency=bounded&max-stale={(long)(maxStaleness ?? ReadOptions.DefaultStaleness).TotalMilliseconds}ms"),
        ReadConsistency.Eventual => "consistency=eventual",
        ReadConsistency.Uncommitted => "consistency=uncommitted",
        _ => "",
    };

    /// <summary>Returns the query parameters for a read of the past, each preceded by an ampersand; empty for the present.</summary>
    public static string QueryOf(ReadMoment moment) =>
        moment.IsNow ? ""
        : moment.Time is { } time ? $"&at={time}{(moment.AllowsGaps ? "&deleted=known" : moment.ShowsDeleted ? "&deleted=true" : "")}"
        : $"&revision={moment.Revision}";

    // Servers reject a zero byte in a path, and intermediaries collapse dot segments.
    private static bool FitsPath(ReadOnlySpan<byte> key)
    {
        if (key.Contains((byte)0))
        {
            return false;
        }

        if (!key.Contains((byte)'.'))
        {
            return true;
        }

        foreach (var range in key.Split((byte)'/'))
        {
            if (key[range].SequenceEqual("."u8) || key[range].SequenceEqual(".."u8))
            {
                return false;
            }
        }

        return true;
    }
}
