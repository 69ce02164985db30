using System.Buffers;
using System.Runtime.InteropServices;
using OrleansStore.Consensus;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Storage.Log;

/// <summary>
/// Collects the encoded records of one batch. The buffer is reused for the life of the log, so appends do not allocate once it has grown. The array of a large
/// batch is reused only until the garbage collector frees it.
/// </summary>
/// <remarks>
/// Not safe for concurrent use. Callers fill the buffer under the lock of the <see cref="AppendQueue"/>, and the loop owns it while it is written.
/// </remarks>
/// <param name="isEncrypted">Whether entries get the space for an envelope. <see cref="LogEncryption"/> must then encrypt the batch.</param>
internal sealed class BatchBuffer(bool isEncrypted)
{
    private const int InitialBytes = 64 << 10;

    // The largest array kept between batches. Without this limit, the three buffers of a log could retain tens of megabytes after a few large batches.
    private const int MaxKeptBytes = 1 << 20;

    private readonly List<QueuedCompletion> _completions = [];

    // The shared pool would keep large arrays of each size for minutes. They can take an eighth of a small heap, and no share of the memory counts them.
    private readonly WeakReference<byte[]?> _large = new(null);
    private byte[] _bytes = ArrayPool<byte>.Shared.Rent(InitialBytes);
    private int _length = BatchHeader.SizeBytes;

    /// <summary>Bytes of the records.</summary>
    public int PayloadBytes => _length - BatchHeader.SizeBytes;

    public int RecordCount { get; private set; }

    public int EntryCount { get; private set; }

    /// <summary>Bytes of the records that hold entries.</summary>
    public int EntryRecordBytes { get; private set; }

    /// <summary>The time at which the first append was queued, as a timestamp of the log's clock.</summary>
    public long FirstQueuedAt { get; set; }

    /// <summary>The disk space that its appends were admitted with.</summary>
    public long AdmittedBytes { get; set; }

    /// <summary>Whether the buffer holds no records and no completions.</summary>
    public bool IsEmpty => RecordCount == 0 && _completions.Count == 0;

    public ReadOnlySpan<QueuedCompletion> Completions => CollectionsMarshal.AsSpan(_completions);

    public Memory<byte> Payload => _bytes.AsMemory(BatchHeader.SizeBytes, PayloadBytes);

    /// <summary>The bytes that an append takes in a batch without encryption, so that all datacenters accept the same appends.</summary>
    public static long SizeOf(in LogAppend append)
    {
        var size = 0L;
        size += append.RemovesBucket ? RecordFormat.HeaderBytes : 0;
        size += append.HardState is null ? 0 : RecordFormat.HeaderBytes + RecordFormat.HardStateBytes;
        size += append.InstalledSnapshot is null ? 0 : RecordFormat.HeaderBytes + RecordFormat.EntryIdBytes;
        size += append.CompactedTo is null ? 0 : RecordFormat.HeaderBytes + RecordFormat.EntryIdBytes;
        size += append.DueTime is null ? 0 : RecordFormat.HeaderBytes + RecordFormat.DueTimeBytes;
        for (var rest = append.Entries.Span; !rest.IsEmpty;)
        {
            rest = rest[RecordFormat.Fit(rest, out var payloadBytes)..];
            size += RecordFormat.HeaderBytes + payloadBytes;
        }

        return size;
    }

    public void Clear()
    {
        _length = BatchHeader.SizeBytes;
        (RecordCount, EntryCount, EntryRecordBytes, AdmittedBytes) = (0, 0, 0, 0);
        _completions.Clear();
        if (_bytes.Length > MaxKeptBytes)
        {
            _large.SetTarget(_bytes);
            _bytes = ArrayPool<byte>.Shared.Rent(InitialBytes);
        }
    }

    public void AddCompletion(in QueuedCompletion completion) => _completions.Add(completion);

    public void Add(BucketId bucket, in LogAppend append)
    {
        if (append.RemovesBucket)
        {
            AddBucketRemoved(bucket);
        }

        if (append.HardState is { } hardState)
        {
            AddHardState(bucket, hardState);
        }

        if (append.InstalledSnapshot is { } installed)
        {
            AddEntryId(RecordKind.SnapshotInstalled, bucket, installed);
        }

        for (var rest = append.Entries.Span; !rest.IsEmpty;)
        {
            var count = RecordFormat.Fit(rest, out _);
            AddEntries(RecordKind.Entries, bucket, rest[..count]);
            rest = rest[count..];
        }

        if (append.CompactedTo is { } compacted)
        {
            AddEntryId(RecordKind.Compacted, bucket, compacted);
        }

        if (append.DueTime is { } dueTime)
        {
            AddDueTime(bucket, dueTime);
        }
    }

    public void AddHardState(BucketId bucket, in HardState state)
    {
        var record = Reserve(RecordFormat.HardStateBytes);
        RecordFormat.WriteHardState(record[RecordFormat.HeaderBytes..], state);
        RecordFormat.WriteHeader(record, RecordKind.HardState, bucket);
    }

    public void AddEntryId(RecordKind kind, BucketId bucket, EntryId id)
    {
        var record = Reserve(RecordFormat.EntryIdBytes);
        RecordFormat.WriteEntryId(record[RecordFormat.HeaderBytes..], id);
        RecordFormat.WriteHeader(record, kind, bucket);
    }

    public void AddDueTime(BucketId bucket, DueTime time)
    {
        var record = Reserve(RecordFormat.DueTimeBytes);
        RecordFormat.WriteDueTime(record[RecordFormat.HeaderBytes..], time);
        RecordFormat.WriteHeader(record, RecordKind.DueTime, bucket);
    }

    public void AddEntries(RecordKind kind, BucketId bucket, ReadOnlySpan<Entry> entries)
    {
        var payloadBytes = RecordFormat.EntriesHeadBytes + (isEncrypted ? entries.Length * Envelope.OverheadBytes : 0);
        foreach (ref readonly var entry in entries)
        {
            payloadBytes += RecordFormat.EntryHeadBytes + entry.Data.Length;
        }

        var record = Reserve(payloadBytes);
        RecordFormat.WriteEntries(record[RecordFormat.HeaderBytes..], entries, isEncrypted);
        RecordFormat.WriteHeader(record, kind, bucket);
        EntryCount += entries.Length;
        EntryRecordBytes += record.Length;
    }

    /// <summary>Computes the checksums of the records, and adds the header and the trailer of the batch.</summary>
    /// <returns>The whole batch; valid until the buffer is cleared.</returns>
    public ReadOnlyMemory<byte> Seal(SegmentHeader segment, ulong sequence, long position, ulong firstSegment, BatchKind kind)
    {
        RecordFormat.WriteChecksums(Payload.Span);
        EnsureCapacity(BatchHeader.TrailerBytes);
        BatchHeader.Trailer.CopyTo(_bytes.AsSpan(_length));
        var body = _bytes.AsSpan(BatchHeader.SizeBytes, PayloadBytes + BatchHeader.TrailerBytes);
        var header = new BatchHeader(
            segment.Number, sequence, position, position, firstSegment, PayloadBytes, RecordCount, BatchHeader.PayloadChecksumOf(body), kind);
        header.Write(_bytes, segment.Checksum);
        return _bytes.AsMemory(0, checked((int)header.TotalBytes));
    }

    private void AddBucketRemoved(BucketId bucket) => RecordFormat.WriteHeader(Reserve(0), RecordKind.BucketRemoved, bucket);

    private Span<byte> Reserve(int payloadBytes)
    {
        var size = RecordFormat.HeaderBytes + payloadBytes;
        EnsureCapacity(size);
        var record = _bytes.AsSpan(_length, size);
        _length += size;
        RecordCount++;
        return record;
    }

    private void EnsureCapacity(int size)
    {
        if (_bytes.Length - _length >= size)
        {
            return;
        }

        var wanted = Math.Max(_bytes.Length * 2, _length + size);
        var larger = wanted <= MaxKeptBytes ? ArrayPool<byte>.Shared.Rent(wanted)
            : _large.TryGetTarget(out var large) && large.Length >= wanted ? large
            : GC.AllocateUninitializedArray<byte>(wanted);
        _bytes.AsSpan(0, _length).CopyTo(larger);
        if (_bytes.Length <= MaxKeptBytes)
        {
            ArrayPool<byte>.Shared.Return(_bytes);
        }

        _bytes = larger;
    }
}
