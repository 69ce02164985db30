using System.Data.Common;
using Npgsql;

namespace OrleansStore.Storage.Postgres;

/// <summary>
/// A connection string of Npgsql, such as <c>Host=db;Database=store_{datacenter};Username=…;Password=…</c>, in which <c>{datacenter}</c> stands for the name of
/// a datacenter.
/// </summary>
public static class PostgresConnectionText
{
    /// <summary>The placeholder for the name of the datacenter.</summary>
    public const string DatacenterPlaceholder = "{datacenter}";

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
            var builder = new NpgsqlConnectionStringBuilder(text);
            return string.IsNullOrEmpty(builder.Host)
                ? "it must specify a host: Host=…"
                : string.IsNullOrEmpty(builder.Database) ? "it must specify a database: Database=…" : null;
        }
        catch (Exception exception) when (exception is ArgumentException or FormatException or KeyNotFoundException)
        {
            // The message of Npgsql repeats the unknown keyword. In a URL, or after an unquoted semicolon, that contains the password.
            return "it must have the form Host=…;Port=…;Database=…;Username=…;Password=…, with the keywords of Npgsql. A URL is not accepted";
        }
    }

    /// <summary>Returns whether a connection string sets a keyword.</summary>
    /// <param name="text">The connection string.</param>
    /// <param name="keyword">The keyword, in lowercase and without spaces.</param>
    internal static bool Sets(string text, string keyword) => new DbConnectionStringBuilder { ConnectionString = text }.Keys.Cast<string>()
        .Any(key => key.Replace(" ", string.Empty, StringComparison.Ordinal).Equals(keyword, StringComparison.OrdinalIgnoreCase));

    /// <summary>Describes the database that a connection string refers to, without secrets.</summary>
    internal static string Describe(NpgsqlConnectionStringBuilder builder) => $"PostgreSQL database {builder.Database} at {builder.Host}:{builder.Port}";
}
