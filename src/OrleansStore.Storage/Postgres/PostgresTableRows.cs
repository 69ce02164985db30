using Npgsql;
using NpgsqlTypes;
using OrleansStore.Storage.Databases;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Tables.Format;
using static OrleansStore.Storage.Postgres.PostgresDatabase;

namespace OrleansStore.Storage.Postgres;

/// <summary>The statements on the tables of <c>infra/postgres/tables.sql</c>.</summary>
/// <remarks>
/// A lock on a bucket's row delays the log flush of the whole silo. So only the two short statements that complete or retire a table take it, and chunks are
/// written before the one and deleted after the other.
/// </remarks>
internal sealed class PostgresTableRows(PostgresDatabase database, Keyring? keyring) : ITableRows
{
    // The first parameters of a change are the bucket, the table's number and the writer epoch.
    private const string IsTable = "bucket = $1 AND number = $2";
    private const string OwnReplica = "SELECT FROM orleansstore.replica WHERE bucket = $1 AND writer_epoch = $3";

    // Returns the frames [$3, $4) of a table.
    private static readonly string ReadFrames = $"""
        SELECT chunk, first_frame, key_id, substring(data from first_frame * frame_bytes + 1 for (end_frame - first_frame) * frame_bytes)
        FROM orleansstore.sorted_table_chunk, LATERAL (
            SELECT greatest($3 - chunk * {TableChunk.Frames}, 0)::integer AS first_frame,
                least($4 - chunk * {TableChunk.Frames}, {TableChunk.Frames})::integer AS end_frame,
                CASE WHEN key_id = 0 THEN {TableChunk.FrameBytes} ELSE {TableChunk.EncryptedFrameBytes} END AS frame_bytes) part
        WHERE {IsTable} AND chunk BETWEEN $3 / {TableChunk.Frames} AND ($4 - 1) / {TableChunk.Frames} ORDER BY chunk
        """;

    public ValueTask<List<(TableName Name, bool IsComplete)>> ListAsync(BucketId bucket, CancellationToken cancellationToken) => database.QueryAsync(
        "SELECT from_mark, to_mark, number, size_bytes IS NOT NULL FROM orleansstore.sorted_table WHERE bucket = $1 AND from_mark < to_mark",
        [Number(bucket.Packed)],
        row => (new TableName(bucket, Unsigned(row, 0), Unsigned(row, 1), Unsigned(row, 2)), row.GetBoolean(3)),
        cancellationToken);

    public ValueTask<List<TableName>> ListWholeAsync(CancellationToken cancellationToken) => database.QueryAsync(
        """
        SELECT t.bucket, from_mark, to_mark, t.number FROM orleansstore.sorted_table t
        JOIN orleansstore.sorted_table_chunk c ON c.bucket = t.bucket AND c.number = t.number AND c.chunk = ((t.size_bytes - 1) / $1)::integer
        WHERE from_mark < to_mark
        """,
        [Number((long)ITableRows.ChunkBytes)],
        static row => new TableName(BucketAt(row, 0), Unsigned(row, 1), Unsigned(row, 2), Unsigned(row, 3)),
        cancellationToken);

    public ValueTask<bool> CreateAsync(ReplicaWriter writer, TableName name)
    {
        const string create = $"""
            WITH own AS ({OwnReplica}),
            created AS (INSERT INTO orleansstore.sorted_table (bucket, number, from_mark, to_mark) SELECT $1, $2, $4, $5 FROM own ON CONFLICT DO NOTHING)
            SELECT 1 FROM own
            """;
        return ChangeAsync(create, writer, name, Number(name.From), Number(name.To));
    }

    public async ValueTask<bool> WriteAsync(ReplicaWriter writer, TableName name, int firstChunk, IReadOnlyList<ReadOnlyMemory<byte>> chunks)
    {
        var key = keyring?.State.Current;
        var write = $"""
            WITH own AS (
                SELECT FROM orleansstore.sorted_table
                WHERE {IsTable} AND EXISTS ({OwnReplica}) AND {(key is null ? "$7 = 0" : PostgresEncryption.IsCurrentKey(7))} FOR KEY SHARE),
            written AS (
                INSERT INTO orleansstore.sorted_table_chunk (bucket, number, chunk, key_id, data)
                SELECT $1, $2, $4 + n - 1, $5, data FROM own, unnest($6) WITH ORDINALITY AS chunks (data, n) ON CONFLICT DO NOTHING)
            SELECT 1 FROM own
            """;
        var stored = key is null ? chunks : chunks.Select(ReadOnlyMemory<byte> (chunk, i) => ChunkOf(name, firstChunk + i).Encrypt(key, chunk.Span));
        var data = Value(stored.ToArray(), NpgsqlDbType.Array | NpgsqlDbType.Bytea);
        if (await ChangeAsync(write, writer, name, Number(firstChunk), Number(key?.Id ?? DataKey.PlaintextId), data, Number(key?.Secret.Fingerprint ?? 0)))
        {
            return true;
        }

        // Another silo may have rotated the key.
        return key is not null
            && (await keyring!.ReloadAsync(CancellationToken.None)).Current.Id != key.Id
            && await WriteAsync(writer, name, firstChunk, chunks);
    }

    public ValueTask<bool> CommitAsync(ReplicaWriter writer, TableName name, long sizeBytes) => ChangeAsync(
        $"WITH held AS ({OwnReplica} FOR SHARE) UPDATE orleansstore.sorted_table SET size_bytes = $4 FROM held WHERE {IsTable} RETURNING 1",
        writer, name, Number(sizeBytes));

    public async ValueTask<bool> DeleteAsync(ReplicaWriter writer, TableName name)
    {
        const string retire = $"""
            WITH held AS ({OwnReplica} FOR SHARE),
            retired AS (UPDATE orleansstore.sorted_table SET size_bytes = NULL FROM held WHERE {IsTable} AND size_bytes IS NOT NULL)
            SELECT 1 FROM held
            """;
        const string delete = $"DELETE FROM orleansstore.sorted_table WHERE {IsTable} AND size_bytes IS NULL";
        var isOwn = await ChangeAsync(retire, writer, name);
        await database.Pool.ScanAsync(delete, KeyOf(name), static _ => true, CancellationToken.None);
        return isOwn;
    }

    public long GetLength(TableName name) => database.Connections.Reads
        .Query($"SELECT coalesce(max(size_bytes), 0) FROM orleansstore.sorted_table WHERE {IsTable}", KeyOf(name), static row => row.GetInt64(0))[0];

    public int Read(TableName name, long offset, Span<byte> buffer)
    {
        var allowsPlaintext = keyring?.State.AllowsPlaintext ?? true;
        var rows = database.Connections.Reads.Query(
            ReadFrames,
            [.. KeyOf(name), Number(offset / TableChunk.FrameBytes), Number(((offset + buffer.Length - 1) / TableChunk.FrameBytes) + 1)],
            row => (ChunkOf(name, row.GetInt32(0)), row.GetInt32(1), (uint)row.GetInt64(2), row.GetFieldValue<byte[]>(3)));
        var read = 0;
        foreach (var (chunk, frame, keyId, stored) in rows)
        {
            var key = keyId == DataKey.PlaintextId ? null : keyring?.Find(keyId, ReadKeyring);
            var content = chunk.Decrypt(stored, frame, keyId, key, allowsPlaintext);
            var start = offset + read - chunk.OffsetOf(frame);
            if (start < 0 || start > content.Length)
            {
                break;
            }

            var count = Math.Min(content.Length - (int)start, buffer.Length - read);
            content.Slice((int)start, count).CopyTo(buffer[read..]);
            read += count;
        }

        return read;
    }

    public bool IsNewest(ReplicaWriter writer) => database.Connections.Reads.Query(
        "SELECT 1 FROM orleansstore.replica WHERE bucket = $1 AND writer_epoch = $2",
        [Number(writer.Bucket.Packed), Number(writer.Epoch.Value)],
        static _ => true) is [_];

    private static NpgsqlParameter[] KeyOf(TableName name) => [Number(name.Bucket.Packed), Number(name.Number)];

    private static TableChunk ChunkOf(TableName name, int chunk) => new((long)name.Bucket.Packed, (long)name.Number, chunk);

    private byte[]? ReadKeyring() =>
        database.Connections.Reads.Query("SELECT data FROM orleansstore.keyring", [], static row => row.GetFieldValue<byte[]>(0)).FirstOrDefault();

    private async ValueTask<bool> ChangeAsync(string text, ReplicaWriter writer, TableName name, params NpgsqlParameter[] values) =>
        await database.QueryAsync(text, [.. KeyOf(name), Number(writer.Epoch.Value), .. values], static _ => true, CancellationToken.None) is [_];
}
