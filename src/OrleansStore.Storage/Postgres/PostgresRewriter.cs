using System.Buffers.Binary;
using Npgsql;
using NpgsqlTypes;
using OrleansStore.Consensus;
using OrleansStore.Storage.Encryption;
using static OrleansStore.Storage.Postgres.PostgresDatabase;

namespace OrleansStore.Storage.Postgres;

/// <summary>Counts rows by key, and moves them to the current key in place.</summary>
/// <remarks>
/// A row is replaced only if it still has the bytes that were read. Its plaintext stays the same, so the update needs no writer epoch, and any silo can rewrite
/// any bucket. Locked rows are skipped, so a rewrite never deadlocks with a flush.
/// </remarks>
internal sealed class PostgresRewriter(PostgresDatabase database, Keyring keyring) : IEncryptedData
{
    private const int MaxEntriesPerStep = 1024;
    private const int MaxChunksPerStep = 16;
    private const int MaxBytesPerStep = 1 << 20;

    // The stored key id of a row; empty for plaintext.
    private const string EntryKey = "CASE WHEN type >= 128 THEN substring(data for 4) ELSE ''::bytea END";
    private const string ChunkKey = $"CASE WHEN {PostgresEncryption.IsChunkEncrypted} THEN substring(c.data for 4) ELSE ''::bytea END";
    private const string Chunks = "orleansstore.snapshot_chunk c JOIN orleansstore.snapshot s USING (snapshot_id)";

    private static readonly (long Owner, long Number) Start = (long.MinValue, -1);

    // The primary keys of the last rows that this pass has visited. The entries have none once the pass has reached the chunks.
    private (long Owner, long Number)? _lastEntry = Start;
    private (long Owner, long Number) _lastChunk = Start;
    private TableChunk? _lastTableChunk;

    public async ValueTask<IReadOnlyDictionary<uint, long>> CountBytesAsync(CancellationToken cancellationToken)
    {
        const string count = $"""
            SELECT id, sum(bytes)::bigint FROM (
                SELECT {EntryKey} AS id, octet_length(data) AS bytes FROM orleansstore.log_entry
                UNION ALL SELECT {ChunkKey}, octet_length(c.data) FROM {Chunks}) stored
            GROUP BY id
            """;
        Dictionary<uint, long> bytes = [];
        foreach (var (id, sum) in await database.Pool.ScanAsync(count, [], static row => (row.GetFieldValue<byte[]>(0), row.GetInt64(1)), cancellationToken))
        {
            var keyId = id.Length == Envelope.KeyIdBytes ? Envelope.KeyIdOf(id) : DataKey.PlaintextId;
            bytes[keyId] = bytes.GetValueOrDefault(keyId) + sum;
        }

        // The schema may have gained the sorted tables since this silo started.
        const string countTables = "SELECT key_id, sum(octet_length(data))::bigint FROM orleansstore.sorted_table_chunk GROUP BY key_id";
        if (await database.HasSortedTablesAsync(cancellationToken))
        {
            foreach (var (keyId, sum) in await database.Pool.ScanAsync(
                countTables, [], static row => ((uint)row.GetInt64(0), row.GetInt64(1)), cancellationToken))
            {
                bytes[keyId] = bytes.GetValueOrDefault(keyId) + sum;
            }
        }

        return bytes;
    }

    public async ValueTask<long> RewriteAsync(CancellationToken cancellationToken)
    {
        var key = keyring.State.Current;
        if (_lastEntry is { } last && await RewriteEntriesAsync(key, last, cancellationToken) is > 0 and var entryBytes)
        {
            return entryBytes;
        }

        if (_lastTableChunk is null && await RewriteChunksAsync(key, cancellationToken) is > 0 and var chunkBytes)
        {
            return chunkBytes;
        }

        if (await database.HasSortedTablesAsync(cancellationToken) && await RewriteTableChunksAsync(key, cancellationToken) is > 0 and var tableBytes)
        {
            return tableBytes;
        }

        // The next pass visits the rows that were locked, and those of a key that was replaced during this pass.
        (_lastEntry, _lastChunk, _lastTableChunk) = (Start, Start, null);
        return 0;
    }

    // Every statement is durable when it completes.
    public ValueTask SyncRemovalsAsync() => ValueTask.CompletedTask;

    private static NpgsqlParameter[] After((long Owner, long Number) last, DataKey key)
    {
        var id = new byte[Envelope.KeyIdBytes];
        BinaryPrimitives.WriteUInt32LittleEndian(id, key.Id);
        return [Number(last.Owner), Number(last.Number), Value(id, NpgsqlDbType.Bytea)];
    }

    private static NpgsqlParameter Column<T>(IEnumerable<T> values, NpgsqlDbType type) => Value(values.ToArray(), NpgsqlDbType.Array | type);

    private async ValueTask<long> RewriteEntriesAsync(DataKey key, (long, long) last, CancellationToken cancellationToken)
    {
        var read = $"""
            SELECT index, term, type, checksum, data, bucket FROM (
                SELECT *, sum(octet_length(data)) OVER (ORDER BY bucket, index) - octet_length(data) AS earlier_bytes FROM (
                    SELECT * FROM orleansstore.log_entry WHERE (bucket, index) > ($1, $2) AND {EntryKey} <> $3
                    ORDER BY bucket, index LIMIT {MaxEntriesPerStep}) outdated) counted
            WHERE earlier_bytes < {MaxBytesPerStep} ORDER BY bucket, index
            """;
        var replace = $"""
            WITH unchanged AS (
                SELECT n.* FROM unnest($1, $2, $3, $4, $5, $6, $7) AS n (bucket, index, old_checksum, old_data, type, checksum, data)
                JOIN orleansstore.log_entry l USING (bucket, index)
                WHERE l.checksum = n.old_checksum AND l.data = n.old_data AND {PostgresEncryption.IsCurrentKey(8)} FOR NO KEY UPDATE OF l SKIP LOCKED)
            UPDATE orleansstore.log_entry l SET type = u.type, checksum = u.checksum, data = u.data
            FROM unchanged u WHERE l.bucket = u.bucket AND l.index = u.index RETURNING 1
            """;
        using var decryptor = new Decryptor(keyring);
        var rows = await database.Pool.ScanAsync(
            read, After(last, key), static row => (Bucket: BucketAt(row, 5), Entry: ReadEntry(BucketAt(row, 5), row)), cancellationToken);
        if (rows.Count == 0)
        {
            _lastEntry = null;
            return 0;
        }

        // Advance first, so that a damaged row does not keep the later ones from being rewritten.
        _lastEntry = ((long)rows[^1].Bucket.Packed, (long)rows[^1].Entry.Index.Value);
        using var writer = new EnvelopeWriter();
        writer.Begin(key, rows.Count);
        List<(BucketId Bucket, Entry Old, Entry New)> changes = [];
        foreach (var (bucket, stored) in rows)
        {
            var plain = await PostgresEncryption.DecryptEntriesAsync(decryptor, bucket, [stored with { Data = stored.Data.ToArray() }]);
            changes.Add((bucket, stored, EncryptedEntry.Encrypt(writer, bucket, plain[0])));
        }

        NpgsqlParameter[] parameters =
        [
            Column(changes.Select(change => (long)change.Bucket.Packed), NpgsqlDbType.Bigint),
            Column(changes.Select(change => (long)change.Old.Index.Value), NpgsqlDbType.Bigint),
            Column(changes.Select(change => EntryChecksum.Compute(change.Bucket, change.Old)), NpgsqlDbType.Integer),
            Column(changes.Select(change => change.Old.Data), NpgsqlDbType.Bytea),
            Column(changes.Select(change => (short)change.New.Type), NpgsqlDbType.Smallint),
            Column(changes.Select(change => EntryChecksum.Compute(change.Bucket, change.New)), NpgsqlDbType.Integer),
            Column(changes.Select(change => change.New.Data), NpgsqlDbType.Bytea),
            Number(key.Secret.Fingerprint),
        ];
        await database.QueryAsync(replace, parameters, static row => row.GetInt32(0), cancellationToken);
        return changes.Sum(change => (long)change.New.Data.Length);
    }

    private async ValueTask<long> RewriteChunksAsync(DataKey key, CancellationToken cancellationToken)
    {
        var read = $"""
            SELECT snapshot_id, c.number, c.data, {PostgresEncryption.IsChunkEncrypted} FROM {Chunks}
            WHERE (c.snapshot_id, c.number) > ($1, $2) AND {ChunkKey} <> $3 ORDER BY c.snapshot_id, c.number LIMIT {MaxChunksPerStep}
            """;
        var replace = $"""
            WITH unchanged AS (
                SELECT snapshot_id, number FROM orleansstore.snapshot_chunk
                WHERE snapshot_id = $1 AND number = $2 AND data = $3 AND {PostgresEncryption.IsCurrentKey(5)} FOR NO KEY UPDATE SKIP LOCKED)
            UPDATE orleansstore.snapshot_chunk c SET data = $4 FROM unchanged u WHERE c.snapshot_id = u.snapshot_id AND c.number = u.number RETURNING 1
            """;
        using var decryptor = new Decryptor(keyring);
        var rows = await database.Pool.ScanAsync(
            read, After(_lastChunk, key), static row => (row.GetInt64(0), row.GetInt32(1), row.GetFieldValue<byte[]>(2), row.GetBoolean(3)), cancellationToken);
        var bytes = 0L;
        foreach (var (snapshot, number, stored, isEncrypted) in rows)
        {
            _lastChunk = (snapshot, number);
            var plain = await PostgresEncryption.DecryptChunkAsync(decryptor, snapshot, number, [.. stored], isEncrypted);
            var envelope = PostgresEncryption.EncryptChunk(key, snapshot, number, plain.Span);
            NpgsqlParameter[] parameters =
                [Number(snapshot), Number(number), Value(stored, NpgsqlDbType.Bytea), Value(envelope, NpgsqlDbType.Bytea), Number(key.Secret.Fingerprint)];
            await database.QueryAsync(replace, parameters, static row => row.GetInt32(0), cancellationToken);
            bytes += envelope.Length;
        }

        return bytes;
    }

    private async ValueTask<long> RewriteTableChunksAsync(DataKey key, CancellationToken cancellationToken)
    {
        var read = $"""
            SELECT bucket, number, chunk, key_id, data FROM orleansstore.sorted_table_chunk
            WHERE (bucket, number, chunk) > ($1, $2, $3) AND key_id <> $4 ORDER BY bucket, number, chunk LIMIT {MaxChunksPerStep}
            """;

        // A table's number is never used again, so the plaintext of a row cannot have changed.
        var replace = $"""
            WITH free AS (
                SELECT FROM orleansstore.sorted_table_chunk
                WHERE (bucket, number, chunk) = ($1, $2, $3) AND {PostgresEncryption.IsCurrentKey(6)} FOR NO KEY UPDATE SKIP LOCKED)
            UPDATE orleansstore.sorted_table_chunk SET key_id = $4, data = $5 FROM free WHERE (bucket, number, chunk) = ($1, $2, $3)
            """;
        var allowsPlaintext = keyring.State.AllowsPlaintext;
        var rows = await database.Pool.ScanAsync(
            read,
            At(_lastTableChunk ?? new TableChunk(long.MinValue, 0, 0)),
            static row => (new TableChunk(row.GetInt64(0), row.GetInt64(1), row.GetInt32(2)), (uint)row.GetInt64(3), Data: row.GetFieldValue<byte[]>(4)),
            cancellationToken);
        foreach (var (chunk, keyId, stored) in rows)
        {
            _lastTableChunk = chunk;
            var oldKey = keyId == DataKey.PlaintextId ? null : await keyring.FindAsync(keyId);
            var data = Value(chunk.Encrypt(key, chunk.Decrypt(stored, frame: 0, keyId, oldKey, allowsPlaintext)), NpgsqlDbType.Bytea);
            await database.QueryAsync(replace, [.. At(chunk), data, Number(key.Secret.Fingerprint)], static _ => true, cancellationToken);
        }

        return rows.Sum(static row => (long)row.Data.Length);

        NpgsqlParameter[] At(TableChunk chunk) => [Number(chunk.Bucket), Number(chunk.Number), Number(chunk.Chunk), Number(key.Id)];
    }
}
