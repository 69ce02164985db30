using OrleansStore.Consensus;
using OrleansStore.Diagnostics;

namespace OrleansStore.Storage.Log;

/// <summary>
/// The log's index for one bucket: its metadata and the locations of its entries. The same code updates the index during writes and during replay.
/// </summary>
/// <remarks>Guarded by the lock of the <see cref="SegmentIndex"/>.</remarks>
internal sealed class BucketLog(BucketId bucket)
{
    // Invariant: each of these fields counts as one live record in the segment that it refers to. A field is null if its value is the default.
    private SegmentFile? _hardStateSegment;
    private SegmentFile? _compactedSegment;
    private SegmentFile? _dueSegment;

    public BucketId Bucket => bucket;

    public HardState HardState { get; private set; }

    public EntryId CompactedTo { get; private set; }

    public DueTime DueTime { get; private set; }

    public RunList Runs { get; } = new();

    /// <summary>The last entry that the <see cref="RunMerger"/> has passed. Only the loop uses it.</summary>
    public LogIndex MergedTo { get; set; }

    /// <summary>The position of the first run after <see cref="MergedTo"/>.</summary>
    public int FirstUnmerged => Runs.FirstEndingAtOrAfter(MergedTo.Next);

    public LogIndex LastIndex => Runs.Count > 0 ? Runs[Runs.Count - 1].Last : CompactedTo.Index;

    public bool IsEmpty => _hardStateSegment is null && _compactedSegment is null && _dueSegment is null && Runs.Count == 0;

    public BucketSummary Summary => new(bucket, HardState, CompactedTo, LastIndex, DueTime);

    /// <summary>Applies one record.</summary>
    /// <param name="record">The record.</param>
    /// <param name="segment">The segment that holds the record.</param>
    /// <param name="offset">The offset of the record in the segment.</param>
    /// <param name="isReplay">Whether the log is being replayed. Earlier records may then be missing, so gaps are checked after the replay instead.</param>
    public void Apply(in RecordView record, SegmentFile segment, long offset, bool isReplay)
    {
        switch (record.Kind)
        {
            case RecordKind.HardState:
                HardState = RecordFormat.ReadHardState(record.Payload);
                Move(ref _hardStateSegment, HardState == HardState.Empty ? null : segment);
                break;
            case RecordKind.Entries:
            case RecordKind.EntriesCopied:
                ApplyEntries(record, segment, offset, isReplay);
                break;
            case RecordKind.Compacted:
                CompactedTo = RecordFormat.ReadEntryId(record.Payload);
                Runs.CompactTo(CompactedTo.Index);
                Move(ref _compactedSegment, segment);
                break;
            case RecordKind.SnapshotInstalled:
                CompactedTo = RecordFormat.ReadEntryId(record.Payload);
                Runs.Clear();
                Move(ref _compactedSegment, segment);
                break;
            case RecordKind.BucketRemoved:
                Forget();
                break;
            case RecordKind.DueTime:
                DueTime = RecordFormat.ReadDueTime(record.Payload);
                Move(ref _dueSegment, DueTime == DueTime.None ? null : segment);
                break;
            default:
                Invariant.Fail($"A record of kind {record.Kind} passed the checks.");
                break;
        }
    }

    /// <summary>Whether a segment holds any live record of this bucket.</summary>
    public bool Needs(SegmentFile segment)
    {
        if (_hardStateSegment == segment || _compactedSegment == segment || _dueSegment == segment)
        {
            return true;
        }

        for (var i = 0; i < Runs.Count; i++)
        {
            if (Runs[i].Segment == segment)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Copies the live metadata records out of a segment. An installed snapshot is copied as a compaction point, which describes the same remaining log.
    /// </summary>
    public void CopySmallState(SegmentFile segment, BatchBuffer target)
    {
        if (_hardStateSegment == segment)
        {
            target.AddHardState(bucket, HardState);
        }

        if (_compactedSegment == segment)
        {
            target.AddEntryId(RecordKind.Compacted, bucket, CompactedTo);
        }

        if (_dueSegment == segment)
        {
            target.AddDueTime(bucket, DueTime);
        }
    }

    /// <summary>Returns the first missing index after the compaction point, or 0 if the log has no gap.</summary>
    public LogIndex FirstGap()
    {
        var expected = CompactedTo.Index.Next;
        for (var i = 0; i < Runs.Count; i++)
        {
            if (Runs[i].First != expected)
            {
                return expected;
            }

            expected = Runs[i].Last.Next;
        }

        return LogIndex.None;
    }

    private static void Move(ref SegmentFile? place, SegmentFile? segment)
    {
        // One size is accurate enough for all three kinds of record, because the sum only decides when copying forward is worthwhile.
        const int RecordBytes = RecordFormat.HeaderBytes + RecordFormat.HardStateBytes;
        segment?.AddLive(RecordBytes);
        place?.RemoveLive(RecordBytes);
        place = segment;
    }

    private void ApplyEntries(in RecordView record, SegmentFile segment, long offset, bool isReplay)
    {
        var (first, count) = RecordFormat.ReadEntriesHead(record.Payload);
        var run = new Run(first, first + (ulong)(count - 1), segment, offset, record.TotalBytes);
        if (run.Last <= CompactedTo.Index)
        {
            Invariant.Check(isReplay, $"bucket {bucket}: entries up to {run.Last} lie below the compaction point {CompactedTo}");
            return;
        }

        if (record.Kind == RecordKind.EntriesCopied)
        {
            Runs.Replace(run);
        }
        else
        {
            Invariant.Check(isReplay || first <= LastIndex.Next, $"bucket {bucket}: entries from {first} on leave a gap after {LastIndex}");
            Runs.Overwrite(run);
        }

        Runs.CompactTo(CompactedTo.Index);
    }

    private void Forget()
    {
        HardState = HardState.Empty;
        CompactedTo = default;
        DueTime = DueTime.None;
        Runs.Clear();
        Move(ref _hardStateSegment, null);
        Move(ref _compactedSegment, null);
        Move(ref _dueSegment, null);
    }
}
