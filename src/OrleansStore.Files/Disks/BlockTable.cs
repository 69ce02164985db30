using System.Buffers.Binary;
using Npgsql;
using NpgsqlTypes;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;
using OrleansStore.Storage.Postgres;
using static OrleansStore.Storage.Postgres.PostgresDatabase;

namespace OrleansStore.Files.Disks;

/// <summary>The statements on the tables of <c>infra/postgres/blocks.sql</c>. Each is a transaction of its own. Safe for concurrent use.</summary>
/// <remarks>They commit synchronously, like those of the log.</remarks>
internal sealed class BlockTable(PostgresPool pool)
{
    private const int KeyBytes = ContentId.Bytes + (2 * sizeof(ulong));

    // It keeps the sum in the disk's row exact, because both change in one transaction.
    private const string CountDeleted = """
        UPDATE orleansstore.block_disk SET used_bytes = used_bytes - (SELECT sum(length) FROM deleted)
        WHERE EXISTS (SELECT FROM deleted) RETURNING used_bytes
        """;

    public string Name => pool.Name;

    public async ValueTask<bool> ExistsAsync(CancellationToken cancellationToken) => await pool.RunAsync(PostgresSchema.HasBlockTablesAsync, cancellationToken);

    /// <summary>Gives the database an identity as a disk, unless it has one.</summary>
    public async ValueTask CreateAsync(StoreId store, DiskId disk, CancellationToken cancellationToken) => await QueryAsync(
        "INSERT INTO orleansstore.block_disk (store_id, disk_id) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING 1",
        [Value(store.ToString(), NpgsqlDbType.Text), Number((long)disk.Value)],
        static _ => true,
        cancellationToken);

    /// <returns>Null if the database has no identity as a disk.</returns>
    public async ValueTask<DiskRow?> ReadDiskAsync(CancellationToken cancellationToken) => (await QueryAsync(
        "SELECT store_id, disk_id, used_bytes, scrub_position FROM orleansstore.block_disk",
        [],
        static row => new DiskRow(row.GetString(0), new DiskId((ulong)row.GetInt64(1)), row.GetInt64(2), row.GetFieldValue<byte[]>(3)),
        cancellationToken)).SingleOrDefault();

    /// <summary>Inserts consecutive frames, and books the time that they cost in the schedule that all silos share.</summary>
    /// <returns>The bytes of all frames and the time until the schedule is free; null if the database is no longer this disk.</returns>
    public async ValueTask<(long UsedBytes, TimeSpan Busy)?> InsertAsync(
        DiskId disk, CopyName copy, int firstFrame, ReadOnlyMemory<Frame> frames, long bytesPerSecond)
    {
        // The upper bound keeps a server clock that was once far ahead from stopping all writes.
        const string text = """
            WITH disk AS (
                UPDATE orleansstore.block_disk
                SET used_bytes = used_bytes + $6,
                    busy_until = least(greatest(busy_until, clock_timestamp()), clock_timestamp() + interval '10 s') + make_interval(secs => $7)
                WHERE disk_id = $1
                RETURNING used_bytes, extract(epoch FROM busy_until - clock_timestamp())::float8 AS busy),
            inserted AS (
                INSERT INTO orleansstore.block_chunk (keyspace, copy, frame, data)
                SELECT $2, $3, $4 + f.number - 1, f.data FROM unnest($5) WITH ORDINALITY AS f (data, number), disk)
            SELECT used_bytes, busy FROM disk
            """;
        ReadOnlyMemory<byte>[] data = [.. frames.ToArray().Select(static frame => frame.Bytes)];
        var bytes = data.Sum(static frame => frame.Length);
        NpgsqlParameter[] parameters =
        [
            Number((long)disk.Value), Number(copy.Home.Keyspace.Value), Bytes(KeyOf(copy)), Number(firstFrame),
            Value(data, NpgsqlDbType.Array | NpgsqlDbType.Bytea), Number(bytes), Value((double)bytes / bytesPerSecond, NpgsqlDbType.Double),
        ];

        // A commit that waits for a standby would report success if it were cancelled, so the statement runs to its end or its timeout.
        var rows = await QueryAsync(text, parameters, static row => (row.GetInt64(0), TimeSpan.FromSeconds(row.GetDouble(1))), CancellationToken.None);
        return rows is [var booked] ? booked : null;
    }

    /// <summary>Passes each stored frame of a range to <paramref name="receive"/>, with its number.</summary>
    /// <returns>Whether the table has any frame of the copy, also outside the range.</returns>
    public async ValueTask<bool> ReadAsync(CopyName copy, int firstFrame, int count, Action<int, NpgsqlDataReader> receive, CancellationToken cancellationToken)
    {
        const string rows = "FROM orleansstore.block_chunk WHERE keyspace = $1 AND copy = $2 AND aside_since IS NULL";
        var found = await QueryAsync(
            $"SELECT data, frame {rows} AND frame >= $3 AND frame < $4",
            [Number(copy.Home.Keyspace.Value), Bytes(KeyOf(copy)), Number(firstFrame), Number(firstFrame + count)],
            row =>
            {
                receive(row.GetInt32(1), row);
                return true;
            },
            cancellationToken);
        return found.Count > 0 || await QueryAsync(
            $"SELECT 1 {rows} LIMIT 1", [Number(copy.Home.Keyspace.Value), Bytes(KeyOf(copy))], static _ => true, cancellationToken) is [_];
    }

    /// <summary>Copies the frame of a row of <see cref="ReadAsync"/>, and returns its length, or 0 if it is too long to be a frame.</summary>
    public static int CopyFrame(NpgsqlDataReader row, byte[] buffer) =>
        row.GetBytes(0, 0, null, 0, 0) is > 0 and <= FrameFormat.MaxBytes and var length ? (int)row.GetBytes(0, 0, buffer, 0, (int)length) : 0;

    /// <returns>The bytes of all frames afterwards; null if nothing was deleted.</returns>
    public async ValueTask<long?> DeleteAsync(IReadOnlyList<ListedCopy> copies, CancellationToken cancellationToken)
    {
        const string text = $"""
            WITH deleted AS (
                DELETE FROM orleansstore.block_chunk c USING unnest($1, $2) AS d (keyspace, copy)
                WHERE c.keyspace = d.keyspace AND c.copy = d.copy RETURNING octet_length(data) AS length)
            {CountDeleted}
            """;
        NpgsqlParameter[] parameters =
        [
            Value(copies.Select(static copy => (long)copy.Name.Home.Keyspace.Value).ToArray(), NpgsqlDbType.Array | NpgsqlDbType.Bigint),
            Value(copies.Select(static copy => KeyOf(copy.Name)).ToArray(), NpgsqlDbType.Array | NpgsqlDbType.Bytea),
        ];
        return await QueryAsync(text, parameters, static row => row.GetInt64(0), cancellationToken) is [var used] ? used : null;
    }

    public ValueTask<List<KeyspaceId>> ListKeyspacesAsync(CancellationToken cancellationToken) => QueryAsync(
        "SELECT DISTINCT keyspace FROM orleansstore.block_chunk ORDER BY 1", [], static row => new KeyspaceId((uint)row.GetInt64(0)), cancellationToken);

    public ValueTask<List<byte>> ListShardsAsync(KeyspaceId keyspace, CancellationToken cancellationToken) => QueryAsync(
        "SELECT DISTINCT get_byte(copy, 0) FROM orleansstore.block_chunk WHERE keyspace = $1 AND octet_length(copy) = $2 ORDER BY 1",
        [Number(keyspace.Value), Number(KeyBytes)],
        static row => (byte)row.GetInt32(0),
        cancellationToken);

    public ValueTask<List<ListedCopy>> ListAsync(KeyspaceId keyspace, byte shard, CancellationToken cancellationToken) => QueryAsync(
        """
        SELECT copy, max(aside_since) FROM orleansstore.block_chunk
        WHERE keyspace = $1 AND copy BETWEEN $2 AND $3 AND octet_length(copy) = $4 GROUP BY copy ORDER BY copy
        """,
        [Number(keyspace.Value), Bytes([shard]), Bytes([shard, .. Enumerable.Repeat(byte.MaxValue, KeyBytes)]), Number(KeyBytes)],
        row => new ListedCopy(NameOf(keyspace, row.GetFieldValue<byte[]>(0)), row.IsDBNull(1) ? null : new WallTime(row.GetInt64(1))),
        cancellationToken);

    /// <summary>Sums the frames of a copy whose header names no cipher. <see cref="FrameFormat"/> has the layout.</summary>
    public async ValueTask<long> MeasurePlaintextAsync(CopyName copy, CancellationToken cancellationToken) => (await QueryAsync(
        """
        SELECT coalesce(sum(octet_length(data)), 0) FROM orleansstore.block_chunk
        WHERE keyspace = $1 AND copy = $2 AND substring(data FROM 6 FOR 1) <> decode('02', 'hex')
        """,
        [Number(copy.Home.Keyspace.Value), Bytes(KeyOf(copy))],
        static row => row.GetInt64(0),
        cancellationToken))[0];

    public async ValueTask SetAsideAsync(CopyName copy, WallTime? since, CancellationToken cancellationToken) => await QueryAsync(
        "UPDATE orleansstore.block_chunk SET aside_since = $3 WHERE keyspace = $1 AND copy = $2 RETURNING 1",
        [Number(copy.Home.Keyspace.Value), Bytes(KeyOf(copy)), Value(since?.UnixMilliseconds, NpgsqlDbType.Bigint)],
        static _ => true,
        cancellationToken);

    public async ValueTask WriteScrubPositionAsync(byte[] position, CancellationToken cancellationToken) =>
        await QueryAsync("UPDATE orleansstore.block_disk SET scrub_position = $1 RETURNING 1", [Bytes(position)], static _ => true, cancellationToken);

    private static NpgsqlParameter Bytes(byte[] bytes) => Value(bytes, NpgsqlDbType.Bytea);

    private static byte[] KeyOf(CopyName copy)
    {
        var key = new byte[KeyBytes];
        copy.Home.Content.Write(key);
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(ContentId.Bytes), copy.Id.Random);
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(^sizeof(long)), copy.Id.Deadline.UnixMilliseconds);
        return key;
    }

    private static CopyName NameOf(KeyspaceId keyspace, ReadOnlySpan<byte> key) => new(
        new BlockHome(keyspace, ContentId.Read(key)),
        new CopyId(BinaryPrimitives.ReadUInt64BigEndian(key[ContentId.Bytes..]), new WallTime(BinaryPrimitives.ReadInt64BigEndian(key[^sizeof(long)..]))));

    private async ValueTask<List<T>> QueryAsync<T>(
        string text, NpgsqlParameter[] parameters, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken)
    {
        try
        {
            return await pool.QueryAsync(text, parameters, read, cancellationToken);
        }
        catch (StoreException failure) when (failure.Code is not (ErrorCode.Unavailable or ErrorCode.DiskFull))
        {
            // To the user of a disk every such error means the same: try another disk.
            throw new StoreException(ErrorCode.Unavailable, failure.Message, isTransient: true, failure);
        }
        catch (ObjectDisposedException closed)
        {
            throw new StoreException(ErrorCode.Unavailable, $"The disk in {Name} is closed.", isTransient: true, closed);
        }
    }

    /// <summary>The row that describes the disk.</summary>
    internal sealed record DiskRow(string Store, DiskId Id, long UsedBytes, byte[] ScrubPosition);
}
