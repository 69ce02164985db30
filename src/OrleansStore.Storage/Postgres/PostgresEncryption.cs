using System.Buffers.Binary;
using NpgsqlTypes;
using OrleansStore.Consensus;
using OrleansStore.Storage.Databases;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Folders;
using static OrleansStore.Storage.Postgres.PostgresDatabase;

namespace OrleansStore.Storage.Postgres;

/// <summary>Encrypts and decrypts the rows of log entries and snapshot chunks.</summary>
/// <remarks>
/// <para>Every statement that writes an envelope requires its key to be the current one, and locks the keyring's row until it commits. Once a rotation has
/// committed, no silo can therefore write with an older key, however long it was paused. A silo whose write is refused reloads the keyring.</para>
/// <para>An encrypted chunk is one <see cref="Envelope"/>. Its associated data is the byte 'C', the snapshot's id (8 bytes) and the chunk's number (4 bytes),
/// little-endian.</para>
/// </remarks>
internal sealed class PostgresEncryption(PostgresDatabase database, Keyring keyring) : IDisposable
{
    public const string EntryTable = "table orleansstore.log_entry";

    /// <summary>
    /// Whether chunk c of snapshot s is encrypted. Its length decides, because a stored value could imitate any marker. A snapshot that is being taken has no
    /// size yet, but none remains from before the keyring.
    /// </summary>
    public const string IsChunkEncrypted = "(s.state = 1 OR octet_length(c.data) <> least(65536, s.size_bytes - c.number * 65536::bigint))";

    // Used by flushes only, which have one caller at a time.
    private readonly EnvelopeWriter _flushWriter = new();

    public Keyring Keyring => keyring;

    /// <summary>The condition that a parameter holds the fingerprint of the current key.</summary>
    public static string IsCurrentKey(int parameter) => $"EXISTS (SELECT FROM orleansstore.keyring WHERE current_key = ${parameter} FOR SHARE)";

    public static byte[] EncryptChunk(DataKey key, long snapshot, int number, ReadOnlySpan<byte> data)
    {
        using var writer = new EnvelopeWriter();
        writer.Begin(key, messages: 1);
        return writer.EncryptCopy(data, PlaceOf(snapshot, number));
    }

    public static async ValueTask<ReadOnlyMemory<byte>> DecryptChunkAsync(Decryptor decryptor, long snapshot, int number, byte[] stored, bool isEncrypted)
    {
        var (source, offset) = ($"snapshot {snapshot} in table orleansstore.snapshot_chunk", (long)number * SnapshotRows.ChunkBytes);
        if (isEncrypted)
        {
            return await decryptor.DecryptAsync(stored, PlaceOf(snapshot, number), source, offset);
        }

        return decryptor.AllowsPlaintext ? stored : throw Decryptor.UnexpectedPlaintext(source, offset);
    }

    /// <summary>Decrypts entries that were just read, in place.</summary>
    public static async ValueTask<IReadOnlyList<Entry>> DecryptEntriesAsync(Decryptor decryptor, BucketId bucket, IReadOnlyList<Entry> stored)
    {
        var source = $"bucket {bucket} in {EntryTable}";
        var entries = new Entry[stored.Count];
        for (var i = 0; i < entries.Length; i++)
        {
            entries[i] = await decryptor.DecryptAsync(bucket, stored[i], source, (long)stored[i].Index.Value);
        }

        return entries;
    }

    /// <summary>Gives the stored identity the encrypted format, which older releases refuse.</summary>
    public async ValueTask<bool> MarkIdentityAsync(CancellationToken cancellationToken)
    {
        // The condition keeps a history that another silo writes at the same time.
        const string mark = "UPDATE orleansstore.home SET identity = $2 WHERE identity = $1 RETURNING 1";
        while ((await database.ReadIdentityRowAsync(cancellationToken)).Identity is { } identity && !StoreFile.IsEncrypted(identity))
        {
            await database.QueryAsync(
                mark, [Value(identity, NpgsqlDbType.Bytea), Value(StoreFile.ToEncrypted(identity), NpgsqlDbType.Bytea)], static row => row.GetInt32(0),
                cancellationToken);
        }

        return true;
    }

    /// <summary>Starts a flush, whose entries are then encrypted with the returned writer.</summary>
    public EnvelopeWriter BeginFlush(DataKey key, int entries)
    {
        _flushWriter.Begin(key, entries);
        return _flushWriter;
    }

    /// <summary>See <see cref="IReplicaDatabase.WriteChunkAsync"/>.</summary>
    public async ValueTask<bool> WriteChunkAsync(long snapshot, int number, ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
    {
        for (var key = keyring.State.Current; ;)
        {
            if (await database.StoreChunkAsync(snapshot, number, EncryptChunk(key, snapshot, number, data.Span), key, cancellationToken))
            {
                return true;
            }

            var refused = key;
            key = (await keyring.ReloadAsync(cancellationToken)).Current;
            if (key.Secret.Fingerprint == refused.Secret.Fingerprint)
            {
                return false;
            }
        }
    }

    /// <summary>See <see cref="IReplicaDatabase.ReadChunkAsync"/>.</summary>
    public async ValueTask<byte[]?> ReadChunkAsync(long snapshot, int number, CancellationToken cancellationToken)
    {
        const string read = $"""
            SELECT c.data, {IsChunkEncrypted} FROM orleansstore.snapshot_chunk c JOIN orleansstore.snapshot s USING (snapshot_id)
            WHERE snapshot_id = $1 AND c.number = $2
            """;
        using var decryptor = new Decryptor(keyring);
        var rows = await database.QueryAsync(
            read, [Number(snapshot), Value(number, NpgsqlDbType.Integer)], static row => (row.GetFieldValue<byte[]>(0), row.GetBoolean(1)), cancellationToken);
        return rows is [var (stored, isEncrypted)] ? (await DecryptChunkAsync(decryptor, snapshot, number, stored, isEncrypted)).ToArray() : null;
    }

    public void Dispose() => _flushWriter.Dispose();

    private static byte[] PlaceOf(long snapshot, int number)
    {
        var place = new byte[1 + sizeof(long) + sizeof(int)];
        place[0] = (byte)'C';
        BinaryPrimitives.WriteInt64LittleEndian(place.AsSpan(1), snapshot);
        BinaryPrimitives.WriteInt32LittleEndian(place.AsSpan(9), number);
        return place;
    }
}
