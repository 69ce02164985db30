using System.Collections.Immutable;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Replicas;

/// <summary>Answers the queries with which a backup finds and reads the changes since the previous one.</summary>
internal static class CutChanges
{
    // These bound the time of a turn, in which the history may have to be read from tables.
    private const int MaxChanges = 2048;
    private const int MaxHistoryBytes = 2 * CutRequest.PageBytes;

    /// <summary>Lists changes up to a retained state from the replica's own history. A retained history would grow without limit.</summary>
    /// <param name="request">The request.</param>
    /// <param name="retained">The state at the cut.</param>
    /// <param name="live">The present state of the replica; null if it is not loaded.</param>
    public static CutAnswer ListUpTo(CutRequest request, BucketState retained, BucketState? live) =>
        live is { IsHollow: true } ? CutAnswer.Lost
        : live is null || live.Revision < retained.Revision ? CutAnswer.Unavailable
        : live.Range.Splits != retained.Range.Splits ? CutAnswer.Compacted
        : List(request, live, retained.Revision);

    /// <summary>Lists a page of the changes of a state, up to a revision.</summary>
    public static CutAnswer List(CutRequest request, BucketState state, Revision last)
    {
        if (request.From <= last && request.From <= state.CompactedRevision)
        {
            return CutAnswer.Compacted;
        }

        var changes = ImmutableArray.CreateBuilder<ChangedKey>();
        var (bytes, hasMore) = (0L, false);
        foreach (var change in state.ListChanges(request.From, request.Skip, HistoryView.NoValues).TakeWhile(change => change.Revision <= last))
        {
            hasMore = changes.Count == MaxChanges || bytes >= MaxHistoryBytes;
            if (hasMore)
            {
                break;
            }

            if (change.LacksPrevious)
            {
                return CutAnswer.Compacted;
            }

            var previous = !change.Previous.IsValid ? PreviousKind.Missing : change.Previous.Owner is null ? PreviousKind.Unowned : PreviousKind.Owned;
            changes.Add(new ChangedKey(new StoreKey(change.Record.Namespace, change.Record.Key.ToArray()), change.Revision, previous));
            bytes += change.SizeBytes;
        }

        return new CutAnswer(CutStatus.Read) { Revision = last, HasMore = hasMore, Changes = changes.DrainToImmutable() };
    }

    /// <summary>Reads the first of some keys, as many as fit into a page.</summary>
    public static CutAnswer LookUp(BucketState state, ImmutableArray<StoreKey> keys)
    {
        var records = ImmutableArray.CreateBuilder<PackedRecord>();
        for (var bytes = 0; records.Count < keys.Length && bytes < CutRequest.PageBytes; bytes += records[^1].Bytes.Length)
        {
            var key = keys[records.Count];
            records.Add(state.Records.TryGet(key, out var record) ? record : TombstoneOf(key, state.Revision.Next));
        }

        return new CutAnswer(CutStatus.Read) { Revision = state.Revision, HasMore = records.Count < keys.Length, Records = records.DrainToImmutable() };
    }

    private static PackedRecord TombstoneOf(StoreKey key, Revision revision)
    {
        Span<byte> mapKey = stackalloc byte[PackedRecord.NamespaceBytes + key.Bytes.Length];
        PackedRecord.WriteMapKey(mapKey, key.Namespace, key.Bytes.Span);
        return PackedRecord.PackTombstone(mapKey, revision);
    }
}
