using System.Data;
using System.Runtime.CompilerServices;
using Npgsql;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Cli.GrainState;

/// <summary>Reads the table <c>OrleansStorage</c> from one snapshot of the database. Cleared states have no payload, and are left out.</summary>
internal sealed class AdoNetTable(string connectionString) : IAsyncDisposable
{
    private const string Identity = "graintypestring, grainidn0, grainidn1, grainidextensionstring";

    private readonly NpgsqlConnection _connection = new(PostgresConnectionText.ForImport(connectionString));

    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        await _connection.OpenAsync(cancellationToken);
        await _connection.BeginTransactionAsync(IsolationLevel.RepeatableRead, cancellationToken);
    }

    /// <summary>Returns the number of states of each service.</summary>
    public ValueTask<List<(string Service, long States)>> CountAsync(CancellationToken cancellationToken) => QueryAsync(
        "SELECT serviceid, count(*) FROM orleansstorage WHERE payloadbinary IS NOT NULL GROUP BY 1 ORDER BY 1",
        service: null,
        static row => (row.GetString(0), row.GetInt64(1)),
        cancellationToken).ToListAsync(cancellationToken);

    /// <summary>Describes a state that has several rows, or returns null. The table has no unique index that would prevent them.</summary>
    public ValueTask<string?> FindDuplicateAsync(string service, CancellationToken cancellationToken) => QueryAsync(
        $"SELECT format('%L', ROW({Identity})) FROM orleansstorage WHERE serviceid = $1 GROUP BY {Identity} HAVING count(*) > 1 LIMIT 1",
        service,
        static string? (row) => $"({Identity}) = {row.GetString(0)}",
        cancellationToken).FirstOrDefaultAsync(cancellationToken);

    public IAsyncEnumerable<AdoNetRow> ReadAsync(string service, CancellationToken cancellationToken) => QueryAsync(
        $"SELECT {Identity}, payloadbinary FROM orleansstorage WHERE serviceid = $1 AND payloadbinary IS NOT NULL",
        service,
        static row => new AdoNetRow(row.GetString(0), row.GetInt64(1), row.GetInt64(2), row.IsDBNull(3) ? null : row.GetString(3), (byte[])row[4]),
        cancellationToken);

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    private async IAsyncEnumerable<T> QueryAsync<T>(
        string query, string? service, Func<NpgsqlDataReader, T> read, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(query, _connection);
        if (service is not null)
        {
            command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = service });
        }

        await using var rows = await command.ExecuteReaderAsync(cancellationToken);
        while (await rows.ReadAsync(cancellationToken))
        {
            yield return read(rows);
        }
    }
}
