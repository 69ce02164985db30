using Npgsql;

namespace OrleansStore.Storage.Postgres;

/// <summary>Converts a connection URL of libpq to the keywords of Npgsql. As in libpq, parameters override the address, and that the environment.</summary>
/// <remarks><see cref="Uri"/> cannot parse it, because it may have several hosts, and the placeholder for the datacenter in a host name.</remarks>
internal static class PostgresUrl
{
    // Npgsql reads the variables for the login, the certificates of the client and the options itself.
    private static readonly (string Variable, string Parameter)[] Defaults =
    [
        ("PGHOST", "host"), ("PGPORT", "port"), ("PGDATABASE", "dbname"), ("PGCONNECT_TIMEOUT", "connect_timeout"), ("PGHOSTADDR", "hostaddr"),
        ("PGSERVICE", "service"), ("PGGSSENCMODE", "gssencmode"), ("PGREQUIREPEER", "requirepeer"),
    ];

    // libpq uses no TLS on a Unix socket.
    private static readonly (string Variable, string Parameter)[] TlsDefaults =
    [
        ("PGSSLMODE", "sslmode"), ("PGCHANNELBINDING", "channel_binding"), ("PGSSLCRL", "sslcrl"), ("PGSSLCRLDIR", "sslcrldir"),
        ("PGSSLMINPROTOCOLVERSION", "ssl_min_protocol_version"),
    ];

    public static bool IsUrl(string text) =>
        text.StartsWith("postgresql://", StringComparison.OrdinalIgnoreCase) || text.StartsWith("postgres://", StringComparison.OrdinalIgnoreCase);

    /// <param name="url">The URL.</param>
    /// <param name="variable">Reads an environment variable.</param>
    /// <exception cref="NotSupportedException">A parameter cannot be used. The message names it, and has no secrets.</exception>
    /// <exception cref="FormatException">The URL is invalid.</exception>
    public static string ToKeywords(string url, Func<string, string?> variable)
    {
        var parameters = Split(url);
        AddDefaults(parameters, Defaults, variable);
        var hosts = parameters.GetValueOrDefault("host").Value?.Split(',') ?? [];
        if (!hosts.All(Path.IsPathRooted))
        {
            AddDefaults(parameters, TlsDefaults, variable);
            ApplyAuthority(parameters, variable);
        }

        PairPorts(parameters, hosts);
        var keywords = new NpgsqlConnectionStringBuilder();
        foreach (var (name, (value, source)) in parameters)
        {
            try
            {
                keywords[KeywordOf(name)] = name == "sslmode" ? value.Replace("-", string.Empty, StringComparison.Ordinal) : value;
            }
            catch (Exception error) when (source is not null && error is ArgumentException or FormatException or OverflowException)
            {
                throw Refusal(source, keywords.ContainsKey(KeywordOf(name)) ? "has an invalid value" : "is not supported");
            }
        }

        return keywords.ConnectionString;
    }

    /// <summary>Returns the value of each parameter, and how a message may call it. That is null if its name could be a part of a password.</summary>
    private static Dictionary<string, (string Value, string? Source)> Split(string url)
    {
        // As in libpq, the login ends before the first slash, so a password may contain a question mark.
        var rest = Cut(url, "://").After;
        var loginEnd = Cut(rest, "/").Before.LastIndexOf('@');
        var login = rest[..Math.Max(0, loginEnd)];
        var (address, query) = Cut(rest[(loginEnd + 1)..], "?");
        var (authority, database) = Cut(address, "/");
        if (database.Contains('@', StringComparison.Ordinal) || (login.Count('@') > 0 && login.Count('?') > 0))
        {
            // A password with an unescaped slash would be taken for the host and the database, which messages name.
            throw new FormatException("The login of the URL is not escaped.");
        }

        var servers = authority.Split(',').Select(SplitServer).ToList();
        Dictionary<string, (string Value, string? Source)> parameters = [];
        Set("host", string.Join(',', servers.Select(static each => each.Host)), source: null);
        Set("port", string.Join(',', servers.Select(static each => each.Port)), source: null);
        Set("dbname", database, source: null);
        Set("user", Cut(login, ":").Before, source: null);
        Set("password", Cut(login, ":").After, source: null);
        var mayBeSecret = loginEnd < 0 && authority.Contains(':', StringComparison.Ordinal) && query.Contains('@', StringComparison.Ordinal);
        foreach (var (escaped, value) in query.Split('&', StringSplitOptions.RemoveEmptyEntries).Select(static each => Cut(each, "=")))
        {
            var name = Uri.UnescapeDataString(escaped);
            var source = mayBeSecret && !IsOfLibpq(name) ? null : $"the parameter {name}";
            if (value.Length == 0)
            {
                throw Refusal(source, "has no value");
            }

            var (parameter, meant) = (name, value) is ("ssl", "true") ? ("sslmode", "require") : (name, value);
            Set(parameter, meant, source);
            mayBeSecret |= name.EndsWith("password", StringComparison.OrdinalIgnoreCase);
        }

        return parameters;

        void Set(string name, string escaped, string? source)
        {
            if (escaped.Length > 0)
            {
                parameters[name] = (Uri.UnescapeDataString(escaped), source);
            }
        }
    }

    private static (string Host, string Port) SplitServer(string server) =>
        server.LastIndexOf(':') is var colon && colon > server.LastIndexOf(']') && (server.StartsWith('[') || server.Count(':') == 1)
            ? (server[..colon], server[(colon + 1)..])
            : (server, string.Empty);

    private static void AddDefaults(
        Dictionary<string, (string Value, string? Source)> parameters, (string Variable, string Parameter)[] defaults, Func<string, string?> variable)
    {
        foreach (var (name, parameter) in defaults.Where(each => !parameters.Keys.Any(given => AreSynonyms(given, each.Parameter))))
        {
            if (variable(name) is { Length: > 0 } value)
            {
                parameters[parameter] = (value, $"the environment variable {name}");
            }
        }
    }

    /// <summary>As in libpq, a root certificate from any source makes the mode <c>require</c> verify the server.</summary>
    private static void ApplyAuthority(Dictionary<string, (string Value, string? Source)> parameters, Func<string, string?> variable)
    {
        if (variable("PGREQUIRESSL") == "1" && !parameters.Keys.Any(static given => AreSynonyms(given, "sslmode")))
        {
            parameters["sslmode"] = ("require", null);
        }

        var folder = OperatingSystem.IsWindows()
            ? Path.Join(variable("APPDATA"), "postgresql")
            : Path.Join(variable("HOME") ?? Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".postgresql");
        var inherited = variable("PGSSLROOTCERT") is { Length: > 0 } named ? named : Path.Join(folder, "root.crt");
        var root = parameters.GetValueOrDefault("sslrootcert").Value ?? parameters.GetValueOrDefault("root_certificate").Value
            ?? (inherited == "system" || File.Exists(inherited) ? inherited : null);
        var mode = parameters.GetValueOrDefault("sslmode").Value;
        if (root == "system" || (root is null && mode == "verify-ca"))
        {
            // Anyone can get a certificate from the authorities of the system, so only its name proves something.
            parameters.Remove("sslrootcert");
            parameters["sslmode"] = ("verify-full", null);
        }
        else if (root is not null && mode is "require" or "verify-ca" or "verify-full")
        {
            parameters["sslrootcert"] = (root, null);
            parameters["sslmode"] = (mode == "require" ? "verify-ca" : mode, null);
            if (File.Exists(Path.Join(folder, "root.crl")))
            {
                throw Refusal($"the revocation list {Path.Join(folder, "root.crl")}", "is not supported");
            }
        }
    }

    /// <summary>Npgsql takes a port behind each host, but only one for all Unix sockets.</summary>
    private static void PairPorts(Dictionary<string, (string Value, string? Source)> parameters, string[] hosts)
    {
        if (hosts.Length == 0 || !parameters.Remove("port", out var given))
        {
            return;
        }

        var ports = given.Value.Split(',') is var list && list.Length == 1 ? [.. hosts.Select(_ => given.Value)] : list;
        var ofSockets = hosts.Zip(ports).Where(static each => Path.IsPathRooted(each.First)).Select(static each => each.Second).Distinct().ToList();
        if (ports.Length != hosts.Length || ofSockets.Count > 1 || !ports.All(static port => port.Length == 0 || ushort.TryParse(port, out _)))
        {
            throw Refusal(given.Source, "must have one number, or one for each host and the same for all sockets");
        }

        if (ofSockets is [{ Length: > 0 } ofSocket])
        {
            parameters["port"] = (ofSocket, given.Source);
            ports = [.. ports.Select(static port => port.Length > 0 ? port : $"{NpgsqlConnection.DefaultPort}")];
        }

        parameters["host"] = (string.Join(',', hosts.Zip(ports, static (host, port) => host.Count(':') switch
        {
            _ when port.Length == 0 || Path.IsPathRooted(host) || host.Contains("]:", StringComparison.Ordinal) => host,
            1 => host,
            > 1 when !host.StartsWith('[') => $"[{host}]:{port}",
            _ => $"{host}:{port}",
        })), null);
    }

    private static Exception Refusal(string? source, string reason) =>
        source is null ? new FormatException("The URL is invalid.") : new NotSupportedException($"{source} {reason}");

    private static bool IsOfLibpq(string name) => name.StartsWith("ssl", StringComparison.Ordinal) || name.StartsWith("keepalives", StringComparison.Ordinal)
        || name is "tcp_user_timeout" || Defaults.Any(each => each.Parameter == name);

    private static bool AreSynonyms(string left, string right) => KeywordOf(left).Equals(KeywordOf(right), StringComparison.OrdinalIgnoreCase);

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
