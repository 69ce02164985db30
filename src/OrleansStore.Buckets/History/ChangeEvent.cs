using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Tables;
using OrleansStore.Diagnostics;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.History;

/// <summary>One change of one key.</summary>
/// <param name="Kind">The kind of change.</param>
/// <param name="Record">The record after the change, or a tombstone if it was removed.</param>
/// <param name="Time">The applied time of the change.</param>
public readonly record struct ChangeEvent(ChangeKind Kind, PackedRecord Record, WallTime Time)
{
    /// <summary>The bytes that an event counts against the history limit in addition to its records.</summary>
    public const int OverheadBytes = 13;

    /// <summary>
    /// The record before the change. Not valid if there was none, or if the change was applied below feature level 2. The bytes are shared, not copied.
    /// </summary>
    /// <remarks>An event that has not been flushed may have only the head of a stored record. Readers of the history get the whole one.</remarks>
    public PackedRecord Previous { get; init; }

    /// <summary>Whether the change took no revision and is not in the history. See <see cref="SilentRecords"/>.</summary>
    internal bool IsSilent { get; init; }

    /// <summary>The events that this one stands for; null if it is an ordinary one. Cursors return those events instead.</summary>
    internal ChangeRun? Run { get; init; }

    /// <summary>The number of events that this one stands for.</summary>
    internal int Count => Run?.Count ?? 1;

    /// <summary>Whether there was a record before and <see cref="Previous"/> does not have it.</summary>
    internal bool LacksPrevious => !Previous.IsValid && (Kind != ChangeKind.Put || Record.Version > 1);

    /// <summary>The key.</summary>
    internal StoreKey StoreKey => new(Record.Namespace, Record.Key);

    /// <summary>The revision of the change; all changes of one command share it.</summary>
    public Revision Revision => Record.ModifyRevision;

    /// <summary>The bytes this event counts for against <see cref="StateMachine.BucketLimits.MaxHistoryBytes"/>.</summary>
    public long SizeBytes => Run?.Bytes ?? (OverheadBytes + RecordHead.LengthOf(Record) + RecordHead.LengthOf(Previous));

    /// <summary>Returns the event with its whole previous record. The tables are those of its state, which has not flushed it yet.</summary>
    internal ChangeEvent Complete(ITableSet? tables)
    {
        if (!RecordHead.IsHead(Previous))
        {
            return this;
        }

        var whole = StoredItems<ByKey>.Read(tables!, ByKey.Of(Previous.Item));
        Invariant.Check(whole is not null && RecordHead.Of(whole) == Previous, "the tables keep a replaced record until its event is flushed");
        return this with { Previous = new PackedRecord(whole) };
    }

    /// <summary>Returns a slot that completes this event from the given tables, for a history whose own tables lack the previous record.</summary>
    internal ChangeEvent ReferTo(ITableSet tables)
    {
        var change = this;
        return this with { Previous = default, Run = new ChangeRun(tables, _ => [change.Complete(tables)]) { Count = 1, Bytes = SizeBytes } };
    }

    /// <summary>Returns an event that stands for a run. Its key is a placeholder in the default namespace.</summary>
    internal static ChangeEvent Of(ChangeRun run, Revision revision, WallTime time)
    {
        Span<byte> mapKey = stackalloc byte[PackedRecord.NamespaceBytes + 1];
        PackedRecord.WriteMapKey(mapKey, NamespaceId.Default, [0]);
        return new ChangeEvent(ChangeKind.Delete, PackedRecord.PackTombstone(mapKey, revision), time) { Run = run };
    }
}
