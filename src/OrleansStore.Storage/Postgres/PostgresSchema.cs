using System.Globalization;
using Npgsql;

namespace OrleansStore.Storage.Postgres;

/// <summary>Manages the schema versions. The scripts in <c>infra/postgres</c> are embedded in this assembly, so the tool and the files cannot differ.</summary>
public static class PostgresSchema
{
    /// <summary>The version that this release reads and writes.</summary>
    public const int Version = 2;

    private const string RolesScript = "roles.sql";
    private const string KeyringScript = "keyring.sql";
    private const string BlocksScript = "blocks.sql";
    private const string TablesScript = "tables.sql";

    /// <summary>Returns the schema version of a database, or 0 if it has no schema.</summary>
    /// <param name="connectionString">The connection string of the database.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException">The database cannot be reached or rejects the query.</exception>
    public static async Task<int> ReadVersionAsync(string connectionString, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(connectionString);
        return await RunAsync(connectionString, connection => ReadVersionAsync(connection, cancellationToken), cancellationToken);
    }

    /// <summary>
    /// Upgrades a database to <see cref="Version"/>. It creates the runtime role if the role is missing and the login may create it, then runs every script
    /// that has not been applied yet. It also adds the tables for the keyring, the blocks of files and sorted tables, which have no version.
    /// </summary>
    /// <param name="connectionString">
    /// A connection string whose login may create a schema in the database. That login becomes the schema's owner and should not be used to run stores.
    /// </param>
    /// <param name="cancellationToken">Cancels the call. Each script is applied atomically.</param>
    /// <returns>The versions that this call applied. Empty if the schema was up to date.</returns>
    /// <exception cref="StoreException">The database cannot be reached, refuses a statement, or has a newer schema than this release knows.</exception>
    public static async Task<IReadOnlyList<int>> ApplyAsync(string connectionString, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(connectionString);
        return await RunAsync(connectionString, connection => ApplyAsync(connection, cancellationToken), cancellationToken);
    }

    internal static async Task<int> ReadVersionAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        if (await ScalarAsync(connection, "SELECT to_regclass('orleansstore.schema_version') IS NOT NULL", cancellationToken) is not true)
        {
            return 0;
        }

        return await ScalarAsync(connection, "SELECT coalesce(max(version), 0) FROM orleansstore.schema_version", cancellationToken) is int version
            ? version : 0;
    }

    private static async Task<IReadOnlyList<int>> ApplyAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var present = await ReadVersionAsync(connection, cancellationToken);
        if (present > Version)
        {
            throw new StoreException(
                ErrorCode.UnsupportedFormat, $"The schema has version {present}, but this release supports versions up to {Version}. Use a later release.");
        }

        List<int> applied = [];
        for (var version = present + 1; version <= Version; version++)
        {
            if (version == 1
                && await ScalarAsync(connection, "SELECT rolcreaterole OR rolsuper FROM pg_roles WHERE rolname = current_user", cancellationToken) is true)
            {
                await ExecuteAsync(connection, ReadScript(RolesScript), cancellationToken);
            }

            await ExecuteAsync(connection, ReadScript(NameOf(version)), cancellationToken);
            applied.Add(version);
        }

        if (!await HasKeyringTableAsync(connection, cancellationToken))
        {
            await ExecuteAsync(connection, ReadScript(KeyringScript), cancellationToken);
        }

        if (!await HasBlockTablesAsync(connection, cancellationToken))
        {
            await ExecuteAsync(connection, ReadScript(BlocksScript), cancellationToken);
        }

        if (!await HasSortedTablesAsync(connection, cancellationToken))
        {
            await ExecuteAsync(connection, ReadScript(TablesScript), cancellationToken);
        }

        return applied;
    }

    /// <summary>Returns whether a database can hold more records than fit into memory.</summary>
    internal static Task<bool> HasSortedTablesAsync(string connectionString, CancellationToken cancellationToken) =>
        RunAsync(connectionString, connection => HasSortedTablesAsync(connection, cancellationToken), cancellationToken);

    internal static async Task<bool> HasSortedTablesAsync(NpgsqlConnection connection, CancellationToken cancellationToken) =>
        await ScalarAsync(connection, "SELECT to_regclass('orleansstore.sorted_table_chunk') IS NOT NULL", cancellationToken) is true;

    /// <summary>Returns whether a database has the tables that make it a disk for the blocks of files.</summary>
    internal static Task<bool> HasBlockTablesAsync(string connectionString, CancellationToken cancellationToken) =>
        RunAsync(connectionString, connection => HasBlockTablesAsync(connection, cancellationToken), cancellationToken);

    internal static async Task<bool> HasBlockTablesAsync(NpgsqlConnection connection, CancellationToken cancellationToken) => await ScalarAsync(
        connection,
        "SELECT to_regclass('orleansstore.block_disk') IS NOT NULL AND to_regclass('orleansstore.block_chunk') IS NOT NULL",
        cancellationToken) is true;

    internal static async Task<bool> HasKeyringTableAsync(NpgsqlConnection connection, CancellationToken cancellationToken) =>
        await ScalarAsync(connection, "SELECT to_regclass('orleansstore.keyring') IS NOT NULL", cancellationToken) is true;

    /// <summary>The text of a script.</summary>
    /// <param name="name">Its file name, such as <c>0001-initial.sql</c>.</param>
    internal static string ReadScript(string name)
    {
        using var stream = typeof(PostgresSchema).Assembly.GetManifestResourceStream(name)
            ?? throw new InvalidOperationException($"The script {name} is not part of this assembly.");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }

    private static string NameOf(int version)
    {
        var prefix = version.ToString("0000-", CultureInfo.InvariantCulture);
        return typeof(PostgresSchema).Assembly.GetManifestResourceNames().Single(name => name.StartsWith(prefix, StringComparison.Ordinal));
    }

    internal static async Task<object?> ScalarAsync(NpgsqlConnection connection, string text, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(text, connection);
        return await command.ExecuteScalarAsync(cancellationToken);
    }

    internal static async Task ExecuteAsync(NpgsqlConnection connection, string text, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(text, connection);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    internal static async Task<T> RunAsync<T>(string connectionString, Func<NpgsqlConnection, Task<T>> call, CancellationToken cancellationToken)
    {
        try
        {
            await using var connection = new NpgsqlConnection(PostgresConnectionText.ForSchema(connectionString));
            await connection.OpenAsync(cancellationToken);
            return await call(connection);
        }
        catch (Exception exception) when (PostgresErrors.IsKnown(exception))
        {
            throw PostgresErrors.Translate(exception, PostgresConnectionText.Describe(PostgresConnectionText.Parse(connectionString)));
        }
    }
}
