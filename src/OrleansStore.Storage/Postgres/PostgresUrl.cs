using System.Data.Common;

namespace OrleansStore.Storage.Postgres;

/// <summary>Converts a connection URL of libpq to the keywords of Npgsql.</summary>
/// <remarks><see cref="Uri"/> cannot parse it, because it may have several hosts, and the placeholder for the datacenter in a host name.</remarks>
internal static class PostgresUrl
{
    public static bool IsUrl(string text) =>
        text.StartsWith("postgresql://", StringComparison.OrdinalIgnoreCase) || text.StartsWith("postgres://", StringComparison.OrdinalIgnoreCase);

    /// <exception cref="FormatException">The URL is invalid.</exception>
    public static string ToKeywords(string url)
    {
        var (address, query) = Cut(Cut(url, "://").After, "?");
        var (authority, database) = Cut(address, "/");
        if (database.Contains('@', StringComparison.Ordinal) || query.Contains('@', StringComparison.Ordinal))
        {
            // A password with an unescaped slash or question mark would be taken for the host and the database, which messages name.
            throw new FormatException("The login of the URL is not escaped.");
        }

        var loginEnd = authority.LastIndexOf('@');
        var (user, password) = Cut(authority[..Math.Max(0, loginEnd)], ":");
        var keywords = new DbConnectionStringBuilder();
        Set(keywords, "host", authority[(loginEnd + 1)..]);
        Set(keywords, "dbname", database);
        Set(keywords, "user", user);
        Set(keywords, "password", password);
        foreach (var parameter in query.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            var (name, value) = Cut(parameter, "=");
            Set(keywords, Uri.UnescapeDataString(name), value.Length > 0 ? value : throw new FormatException("A parameter of the URL has no value."));
        }

        // As in libpq, a root certificate makes the mode "require" verify the server.
        if (keywords.TryGetValue("Root Certificate", out var root) && root is "system")
        {
            keywords.Remove("Root Certificate");
            keywords["SSL Mode"] = "VerifyFull";
        }
        else if (root is not null && keywords.TryGetValue("SSL Mode", out var mode) && mode is "require")
        {
            keywords["SSL Mode"] = "VerifyCA";
        }

        return keywords.ConnectionString;
    }

    private static void Set(DbConnectionStringBuilder keywords, string parameter, string escaped)
    {
        if (Uri.UnescapeDataString(escaped) is { Length: > 0 } value)
        {
            keywords[KeywordOf(parameter)] = parameter == "sslmode" ? value.Replace("-", string.Empty, StringComparison.Ordinal) : value;
        }
    }

    // All other parameters are keywords of Npgsql with underscores for spaces, such as channel_binding and maximum_pool_size.
    private static string KeywordOf(string parameter) => parameter switch
    {
        "dbname" => "Database",
        "user" => "Username",
        "connect_timeout" => "Timeout",
        "gssencmode" => "GSS Encryption Mode",
        "keepalives_idle" => "TCP Keepalive Time",
        "keepalives_interval" => "TCP Keepalive Interval",
        "krbsrvname" => "Kerberos Service Name",
        "sslcert" => "SSL Certificate",
        "sslkey" => "SSL Key",
        "sslmode" => "SSL Mode",
        "sslrootcert" => "Root Certificate",
        "target_session_attrs" => "Target Session Attributes",
        _ => parameter.Replace('_', ' '),
    };

    private static (string Before, string After) Cut(string text, string separator) =>
        text.Split(separator, 2) is [var before, var after] ? (before, after) : (text, string.Empty);
}
