using Npgsql;
using NpgsqlTypes;
using OrleansStore.Storage.Databases;

namespace OrleansStore.Storage.Postgres;

/// <content>Identifies the database and wipes its data.</content>
internal sealed partial class PostgresDatabase
{
    // The timeout is long because even a large store is deleted in a single transaction.
    private const int WipeSeconds = 3600;

    public async ValueTask<DatabaseOrigin?> ReadOriginAsync(CancellationToken cancellationToken) =>
        await Pool.RunAsync((connection, token) => PostgresOriginReader.ReadAsync(connection, Name, token), cancellationToken);

    public async ValueTask<FlushTrace?> FindFlushAsync(BucketId bucket, bool isForClaim, CancellationToken cancellationToken)
    {
        const string find = "SELECT bucket, writer_epoch, last_flush FROM orleansstore.replica WHERE bucket = $1";
        List<NpgsqlParameter> parameters = [Number(bucket.Packed)];
        var found = isForClaim
            ? await ClaimAsync(find, parameters, TraceAt, cancellationToken)
            : await QueryAsync(find, parameters, TraceAt, cancellationToken);
        return found.Count > 0 ? found[0] : null;
    }

    public ValueTask<WipeOutcome> WipeAsync(ClaimId claim, byte[]? record, CancellationToken cancellationToken) => Pool.RunLongAsync(
        async (connection, cancellationToken) =>
        {
            // Epochs must increase even in a wipe. Otherwise a silo that was paused throughout could mistake a new writer's epoch for its own.
            const string fence = """
                UPDATE orleansstore.replica SET writer_epoch = writer_epoch + 1, last_flush = 0, term = 0, vote = 0, commit_index = 0,
                    compacted_term = 0, compacted_index = 0, last_index = 0, due_ticks = 0
                """;
            const string wipe = """
                DELETE FROM orleansstore.log_entry;
                DELETE FROM orleansstore.snapshot;
                DELETE FROM orleansstore.home
                """;
            await QueryAsync(connection, DeleteExpired, [Uuid(claim)], static reader => reader.GetInt32(0), cancellationToken);
            await using var transaction = await connection.BeginTransactionAsync(cancellationToken);

            // This lock still allows the claim to be renewed, but not to be deleted as expired.
            const string hold = "SELECT 1 FROM orleansstore.claim WHERE claim_id = $1 FOR KEY SHARE";
            if ((await QueryAsync(connection, hold, [Uuid(claim)], static reader => reader.GetInt32(0), cancellationToken)).Count == 0)
            {
                return WipeOutcome.ClaimLost;
            }

            // The order matters. A silo that opens a bucket after this waits for the transaction to end, and the next query finds any silo that opened one
            // earlier.
            await ExecuteAsync(fence);
            if ((await QueryAsync(
                connection, "SELECT 1 FROM orleansstore.holder LIMIT 1", [], static reader => reader.GetInt32(0), cancellationToken)).Count > 0)
            {
                return WipeOutcome.InUse;
            }

            await ExecuteAsync(wipe);
            if (await PostgresSchema.HasSortedTablesAsync(connection, cancellationToken))
            {
                await ExecuteAsync("DELETE FROM orleansstore.sorted_table");
            }

            if (record is not null)
            {
                const string write = "INSERT INTO orleansstore.home (record) VALUES ($1) RETURNING 1";
                await QueryAsync(connection, write, [Value(record, NpgsqlDbType.Bytea)], static reader => reader.GetInt32(0), cancellationToken);
            }

            await transaction.CommitAsync(cancellationToken);
            return WipeOutcome.Wiped;

            async Task ExecuteAsync(string text)
            {
                await using var command = new NpgsqlCommand(text, connection) { CommandTimeout = WipeSeconds };
                await command.ExecuteNonQueryAsync(cancellationToken);
            }
        },
        cancellationToken);

    private static FlushTrace TraceAt(NpgsqlDataReader row) => new(WriterAt(row), row.GetInt64(2));
}
