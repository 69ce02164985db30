using System.Buffers.Binary;
using OrleansStore.Consensus;
using OrleansStore.Diagnostics;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Storage.Log;

/// <summary>Encrypts the batches of the log, and tracks which keys each segment file contains.</summary>
/// <remarks>
/// Appends leave space around the data of their entries, and the group-commit loop encrypts a whole batch in place just before it writes it. Entries that are
/// copied forward take the same path, so cleaning a segment moves its live entries to the current key. Only the loop encrypts; the rest is safe for concurrent
/// use.
/// </remarks>
internal sealed class LogEncryption(Keyring keyring) : IDisposable
{
    private readonly EnvelopeWriter _writer = new();

    // Guards the fields below.
    private readonly Lock _gate = new();

    // The bytes of entries, live or dead, in each segment file that has not been deleted.
    private readonly Dictionary<(ulong Segment, uint KeyId), long> _bytes = [];
    private (ulong Segment, TaskCompletionSource Deleted)? _retiring;
    private StoreException? _end;

    public Decryptor CreateDecryptor() => new(keyring);

    /// <summary>Encrypts the entries of a batch that is about to be written to a segment.</summary>
    public void Encrypt(BatchBuffer batch, ulong segment)
    {
        if (batch.EntryCount == 0)
        {
            return;
        }

        Invariant.Check(batch.PayloadBytes <= BatchHeader.MaxPayloadBytes, $"an encrypted batch has {batch.PayloadBytes} bytes");
        DataKey key;

        // The key is chosen under the lock. A count that starts after a rotation therefore includes every batch with an older key.
        lock (_gate)
        {
            key = keyring.State.Current;
            Add(segment, key.Id, batch.EntryRecordBytes);
        }

        _writer.Begin(key, batch.EntryCount);
        for (var rest = batch.Payload.Span; !rest.IsEmpty;)
        {
            var isRecord = RecordView.TryRead(rest, verify: false, out var record);
            Invariant.Check(isRecord, $"no record {rest.Length} bytes before the end of a new batch");
            if (record.Kind is RecordKind.Entries or RecordKind.EntriesCopied)
            {
                EncryptEntries(record.Bucket, rest[RecordFormat.HeaderBytes..record.TotalBytes]);
            }

            rest = rest[record.TotalBytes..];
        }
    }

    /// <summary>Counts a record that recovery found. All entries of a record have the same key.</summary>
    public void OnReplayed(ulong segment, in RecordView record)
    {
        if (record.Kind is RecordKind.Entries or RecordKind.EntriesCopied)
        {
            var first = record.Payload[RecordFormat.EntriesHeadBytes..];
            var isEncrypted = first.Length >= RecordFormat.EntryHeadBytes + Envelope.KeyIdBytes && EncryptedEntry.IsEncrypted((EntryType)first[8]);
            lock (_gate)
            {
                Add(segment, isEncrypted ? Envelope.KeyIdOf(first[RecordFormat.EntryHeadBytes..]) : DataKey.PlaintextId, record.TotalBytes);
            }
        }
    }

    public void OnDeleted(ulong segment)
    {
        lock (_gate)
        {
            foreach (var key in _bytes.Keys.Where(key => key.Segment == segment).ToArray())
            {
                _bytes.Remove(key);
            }

            if (_retiring is { } retiring && retiring.Segment == segment)
            {
                _retiring = null;
                retiring.Deleted.TrySetResult();
            }
        }
    }

    /// <summary>Fails the current and all later retirements, because the loop has ended.</summary>
    public void OnEnded(StoreException reason)
    {
        lock (_gate)
        {
            _end = reason;
            _retiring?.Deleted.TrySetException(reason);
        }
    }

    /// <summary>Adds the entries in all segment files to the counts of their keys.</summary>
    public void CountBytes(Dictionary<uint, long> bytes)
    {
        lock (_gate)
        {
            foreach (var ((_, keyId), count) in _bytes)
            {
                bytes[keyId] = bytes.GetValueOrDefault(keyId) + count;
            }
        }
    }

    /// <summary>Whether the loop must empty and delete this segment, regardless of the cleaning policy.</summary>
    public bool MustRetire(ulong segment)
    {
        lock (_gate)
        {
            return segment <= _retiring?.Segment;
        }
    }

    /// <summary>Has the loop empty and delete the oldest segment that contains plaintext or an older key. One caller at a time.</summary>
    /// <param name="start">Checks that there is space for the copies, or throws. Called only if there is such a segment.</param>
    /// <param name="wakeLoop">Wakes the loop.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the cleaning.</param>
    /// <returns>The bytes of the entries in that segment, or 0 if there is no such segment.</returns>
    /// <exception cref="StoreException">The log failed or was closed.</exception>
    public async ValueTask<long> RetireOldestAsync(Action start, Action wakeLoop, CancellationToken cancellationToken)
    {
        var deleted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        long bytes;
        lock (_gate)
        {
            var current = keyring.State.Current.Id;
            if (_bytes.Keys.Where(key => key.KeyId != current).Min(key => (ulong?)key.Segment) is not { } segment)
            {
                return 0;
            }

            start();
            bytes = _bytes.Where(pair => pair.Key.Segment == segment).Sum(pair => pair.Value);
            _retiring = _end is null ? (segment, deleted) : throw _end;
        }

        wakeLoop();

        // Task.WaitAsync would continue on the thread pool, outside the order that a simulation must keep.
        await using var registration = cancellationToken.Register(() => deleted.TrySetCanceled(cancellationToken));
        await deleted.Task;
        return bytes;
    }

    public void Dispose() => _writer.Dispose();

    private void Add(ulong segment, uint keyId, long bytes) => _bytes[(segment, keyId)] = _bytes.GetValueOrDefault((segment, keyId)) + bytes;

    private void EncryptEntries(BucketId bucket, Span<byte> payload)
    {
        Span<byte> place = stackalloc byte[EncryptedEntry.PlaceBytes];
        var (index, _) = RecordFormat.ReadEntriesHead(payload);
        for (var rest = payload[RecordFormat.EntriesHeadBytes..]; !rest.IsEmpty; index = index.Next)
        {
            var id = new EntryId(new Term(BinaryPrimitives.ReadUInt64LittleEndian(rest)), index);
            var length = BinaryPrimitives.ReadInt32LittleEndian(rest[12..]);
            EncryptedEntry.WritePlace(place, bucket, id, EncryptedEntry.Unmark((EntryType)rest[8]));
            _writer.Encrypt(rest.Slice(RecordFormat.EntryHeadBytes, length), place);
            rest = rest[(RecordFormat.EntryHeadBytes + length)..];
        }
    }
}
