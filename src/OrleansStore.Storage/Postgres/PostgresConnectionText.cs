using System.Data.Common;
using Npgsql;

namespace OrleansStore.Storage.Postgres;

/// <summary>
/// A connection string of Npgsql, such as <c>Host=db;Database=store_{datacenter};Username=…;Password=…</c>, or a <c>postgresql://</c> URL. In both,
/// <c>{datacenter}</c> stands for the name of a datacenter.
/// </summary>
/// <remarks>The settings of every connection that the server or the CLI opens are built here.</remarks>
public static class PostgresConnectionText
{
    /// <summary>The placeholder for the name of the datacenter.</summary>
    public const string DatacenterPlaceholder = "{datacenter}";

    // Npgsql sends a cancel request after every timeout, so a silent server costs a call this time too.
    private const int ConnectSeconds = 3;
    private const int MaxConnectSeconds = 6;

    // Orleans' pool does not notice that its server has become a standby, so it must not keep a connection for long.
    private const int OrleansLifetimeSeconds = 5;
    private const int OrleansStatementSeconds = 10;

    /// <summary>Returns the connection string for one datacenter.</summary>
    public static string For(string text, string datacenter)
    {
        ArgumentNullException.ThrowIfNull(text);
        return text.Replace(DatacenterPlaceholder, datacenter, StringComparison.Ordinal);
    }

    /// <summary>Validates a connection string without connecting. Returns a message that contains no secrets, or null if the string is valid.</summary>
    public static string? FindMistake(string text)
    {
        try
        {
            var settings = Parse(text);
            return string.IsNullOrEmpty(settings.Host) ? "it must specify a host: Host=…"
                : string.IsNullOrEmpty(settings.Database) ? "it must specify a database: Database=…"
                : MayHoldPassword(settings) ? ExpectedForm(text)
                : null;
        }
        catch (NotSupportedException refusal)
        {
            return $"{refusal.Message} in a postgresql:// URL";
        }
        catch (Exception exception) when (exception is ArgumentException or FormatException or OverflowException or KeyNotFoundException)
        {
            // The message of Npgsql repeats the unknown keyword. After an unquoted semicolon, that is a part of the password.
            return ExpectedForm(text);
        }
    }

    /// <summary>Replaces in a message every command-line argument that may be a misplaced connection string with a password.</summary>
    internal static string HideSecrets(string message, IEnumerable<string> arguments) => arguments
        .Where(static text => text.Contains("password=", StringComparison.OrdinalIgnoreCase) || text.Contains("pwd=", StringComparison.OrdinalIgnoreCase)
            || (text.Contains("://", StringComparison.Ordinal) && text.Contains('@', StringComparison.Ordinal)))
        .Aggregate(message, static (hidden, text) => hidden.Replace(text, "<an argument with a password>", StringComparison.Ordinal));

    /// <summary>Describes the database that a connection string refers to, without secrets.</summary>
    internal static string Describe(NpgsqlConnectionStringBuilder settings) =>
        $"PostgreSQL database {settings.Database} at {string.Join(',', HostsOf(settings))}";

    /// <summary>Returns the servers of a connection string, in its order.</summary>
    /// <exception cref="FormatException">A port is not a number.</exception>
    internal static PostgresHost[] HostsOf(NpgsqlConnectionStringBuilder settings) =>
        [.. settings.Host!.Split(',', StringSplitOptions.TrimEntries).Select(host => PostgresHost.Parse(host, settings.Port))];

    /// <summary>Returns the settings with the defaults that all connections share.</summary>
    internal static NpgsqlConnectionStringBuilder Parse(string text)
    {
        var settings = new NpgsqlConnectionStringBuilder(KeywordsOf(text));
        if (!Sets(text, "GSS Encryption Mode"))
        {
            // GSS encryption is negotiated on an extra connection before every connection, including the one for the cancel request that the driver always
            // sends. Each of these would take a full timeout if the server is unreachable.
            settings.GssEncryptionMode = GssEncryptionMode.Disable;
        }

        if (settings.Host is not null && !HostsOf(settings).All(static host => host.IsLocal) && !Sets(text, "SSL Mode")
            && settings.GssEncryptionMode != GssEncryptionMode.Require)
        {
            // By default, Npgsql sends the login and the data to any server that answers, even in plaintext.
            settings.SslMode = SslMode.VerifyFull;
        }
        else if (settings is { SslMode: SslMode.Require, RootCertificate.Length: > 0 })
        {
            // Unlike libpq, Npgsql would ignore the authority.
            settings.SslMode = SslMode.VerifyCA;
        }

        if (settings.Host?.Contains(',', StringComparison.Ordinal) != true)
        {
            // Npgsql refuses this keyword for a single host, unlike libpq.
            settings.TargetSessionAttributes = null;
        }

        return settings;
    }

    /// <summary>Returns the settings for one of the store's own connections to one server.</summary>
    /// <param name="text">The connection string.</param>
    /// <param name="target">The server.</param>
    /// <param name="statementTimeout">The time limit of a statement.</param>
    /// <param name="poolSize">The size of the pool, or 0 for a dedicated connection.</param>
    internal static string ForStore(string text, PostgresTarget target, TimeSpan statementTimeout, int poolSize)
    {
        var settings = Parse(text);
        (settings.Host, settings.Port, settings.TargetSessionAttributes) = (target.Address?.ToString() ?? target.Host.Name, target.Host.Port, null);
        (settings.ApplicationName, settings.NoResetOnClose) = ("OrleansStore", true);
        (settings.Pooling, settings.MinPoolSize, settings.MaxPoolSize) = (poolSize > 0, 0, Math.Max(1, poolSize));
        settings.CommandTimeout = Math.Max(1, (int)statementTimeout.TotalSeconds);

        // On a timeout, close the connection and look up the outcome afterwards. Waiting for a cancellation is unsafe: if a commit is waiting for a standby,
        // the server reports it as successful when it is canceled.
        settings.CancellationTimeout = -1;
        settings.Timeout = Sets(text, "Timeout") ? Math.Max(settings.Timeout, ConnectSeconds) : ConnectSeconds;

        // A dedicated connection must fail only during a call, where the caller can handle it.
        settings.KeepAlive = poolSize > 0 ? settings.KeepAlive : 0;
        return settings.ConnectionString;
    }

    /// <summary>Returns the connection string for Orleans' membership table and grain storage, which share one pool.</summary>
    internal static string ForOrleans(string text)
    {
        var settings = ForPrimary(text);
        (settings.MinPoolSize, settings.MaxPoolSize) = (0, BudgetOf(text).Orleans);
        settings.ApplicationName ??= "OrleansStore (Orleans)";
        settings.ConnectionLifetime = OrleansLifetimeSeconds;
        settings.CommandTimeout = Sets(text, "Command Timeout") ? settings.CommandTimeout : OrleansStatementSeconds;
        return settings.ConnectionString;
    }

    /// <summary>Returns the connection string for reading or changing the schema.</summary>
    internal static string ForSchema(string text)
    {
        var settings = ForPrimary(text);
        settings.Pooling = false;
        return settings.ConnectionString;
    }

    /// <summary>Returns the connection string for reading a whole table of an application, which has no time limit unless the user sets one.</summary>
    internal static string ForImport(string text)
    {
        var settings = Parse(text);
        (settings.Pooling, settings.CommandTimeout) = (false, Sets(text, "Command Timeout") ? settings.CommandTimeout : 0);
        return settings.ConnectionString;
    }

    internal static ConnectionBudget BudgetOf(string text) => ConnectionBudget.Divide(Parse(text).MaxPoolSize);

    private static NpgsqlConnectionStringBuilder ForPrimary(string text)
    {
        var settings = Parse(text);
        if (HostsOf(settings).Length > 1)
        {
            // Npgsql tries the hosts in order, and waits the whole timeout for each one that is silent. Its "primary" also matches a read-only server.
            (settings.TargetSessionAttributes, settings.Timeout) = ("read-write", Sets(text, "Timeout") ? settings.Timeout : MaxConnectSeconds);
        }

        return settings;
    }

    private static string KeywordsOf(string text) =>
        PostgresUrl.IsUrl(text.Trim()) ? PostgresUrl.ToKeywords(text.Trim(), Environment.GetEnvironmentVariable) : text;

    // Npgsql writes the canonical name of each keyword that was set, whichever synonym the text has.
    private static bool Sets(string text, string keyword) =>
        new DbConnectionStringBuilder { ConnectionString = new NpgsqlConnectionStringBuilder(KeywordsOf(text)).ConnectionString }.ContainsKey(keyword);

    // Messages name these three. With a wrong separator, or a URL as the host, they would include the password.
    private static bool MayHoldPassword(NpgsqlConnectionStringBuilder settings) =>
        HostsOf(settings).Any(static host => host.Name.Length == 0 || (!host.IsSocket && host.Name.AsSpan().ContainsAny("@/= ")))
        || $"{settings.Host} {settings.Database} {settings.Username}".Contains("password=", StringComparison.OrdinalIgnoreCase);

    private static string ExpectedForm(string text) => text.Contains("://", StringComparison.Ordinal)
        ? "a URL must have the form postgresql://USER:PASSWORD@HOST:PORT/DATABASE?sslmode=verify-full, with known parameters and with special characters "
            + "percent-encoded, such as %40 for @ and %2F for /"
        : "it must have the form Host=…;Port=…;Database=…;Username=…;Password=…, with the keywords of Npgsql, or be a postgresql:// URL";
}
