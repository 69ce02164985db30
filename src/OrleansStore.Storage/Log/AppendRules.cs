using OrleansStore.Consensus;
using OrleansStore.Diagnostics;

namespace OrleansStore.Storage.Log;

/// <summary>
/// Validates each append of one writer against its earlier appends, so that an invalid append stops only this bucket. All storage backends share these rules.
/// </summary>
internal sealed class AppendRules(BucketId bucket, ISnapshotStore snapshots, int maxBytes)
{
    // Invariant: the compaction point and the last index after the last accepted append, whether or not it is durable.
    private LogIndex _compactedTo;
    private LogIndex _last;

    /// <summary>Initializes the rules from the stored state.</summary>
    public void Start(LogState state)
    {
        _compactedTo = state.CompactedTo.Index;
        _last = state.LastIndex;
    }

    /// <summary>Validates one append. The state does not change until <see cref="Accept"/> is called.</summary>
    /// <exception cref="ArgumentException">The append is empty or too large, or it combines a bucket removal with other changes.</exception>
    /// <exception cref="InvariantViolationException">The entries leave a gap or are below the compaction point, or no durable snapshot covers a
    /// compaction.</exception>
    public CheckedAppend Check(in LogAppend append)
    {
        var size = BatchBuffer.SizeOf(append);
        if (size == 0 || size > maxBytes)
        {
            throw new ArgumentException($"The append has {size} bytes, but must have 1 to {maxBytes}.", nameof(append));
        }

        if (append.RemovesBucket && size > RecordFormat.HeaderBytes)
        {
            throw new ArgumentException("An append that removes the bucket must do nothing else.", nameof(append));
        }

        var (compactedTo, last) = Follow(append);
        return new CheckedAppend(size, compactedTo, _last, last);
    }

    /// <summary>Records that a validated append was queued.</summary>
    public void Accept(in CheckedAppend append) => (_compactedTo, _last) = (append.CompactedTo, append.Last);

    /// <summary>Computes the log range after an append, processing its parts in the order in which they take effect.</summary>
    private (LogIndex CompactedTo, LogIndex Last) Follow(in LogAppend append)
    {
        var (compactedTo, last) = append.RemovesBucket ? (LogIndex.None, LogIndex.None) : (_compactedTo, _last);
        if (append.InstalledSnapshot is { } installed)
        {
            RequireSnapshot(installed);
            Invariant.Check(
                installed.Index >= compactedTo,
                $"bucket {bucket}: a snapshot at {installed} was installed, but the log was dropped up to {compactedTo}");
            (compactedTo, last) = (installed.Index, installed.Index);
        }

        if (!append.Entries.IsEmpty)
        {
            last = CheckEntries(append.Entries.Span, compactedTo, last);
        }

        if (append.CompactedTo is { } mark)
        {
            RequireSnapshot(mark);
            Invariant.Check(mark.Index >= compactedTo && mark.Index <= last, $"bucket {bucket}: compaction to {mark} of a log in [{compactedTo}, {last}]");
            compactedTo = mark.Index;
        }

        return (compactedTo, last);
    }

    private LogIndex CheckEntries(ReadOnlySpan<Entry> entries, LogIndex compactedTo, LogIndex last)
    {
        var first = entries[0].Index;
        Invariant.Check(first > compactedTo, $"bucket {bucket}: entries from {first} on lie below the compaction point {compactedTo}");
        Invariant.Check(first <= last.Next, $"bucket {bucket}: entries from {first} on leave a gap after {last}");
        for (var i = 0; i < entries.Length; i++)
        {
            Invariant.Check(
                entries[i].Type is EntryType.Normal or EntryType.ConfigChange,
                $"bucket {bucket}: entry {entries[i].Id} has the unknown type {entries[i].Type}");
            Invariant.Check(
                i == 0 || entries[i].Index == entries[i - 1].Index.Next,
                $"bucket {bucket}: entry {entries[i].Id} is at position {i} after {first}");
        }

        return entries[^1].Index;
    }

    private void RequireSnapshot(EntryId id)
    {
        // Invariant "snapshot before truncation": the snapshot must be durable first. The store lists only durable snapshots.
        var covered = snapshots.Newest(bucket)?.Metadata.Index ?? LogIndex.None;
        Invariant.Check(id.Index <= covered, $"bucket {bucket}: the log is to be dropped up to {id}, but a snapshot covers {covered} only");
    }

    /// <summary>A validated append.</summary>
    /// <param name="SizeBytes">Its size in a batch of the file log, which is a good enough estimate for other backends.</param>
    /// <param name="CompactedTo">The compaction point after it.</param>
    /// <param name="LastBefore">The last index before it.</param>
    /// <param name="Last">The last index after it.</param>
    internal readonly record struct CheckedAppend(long SizeBytes, LogIndex CompactedTo, LogIndex LastBefore, LogIndex Last);
}
