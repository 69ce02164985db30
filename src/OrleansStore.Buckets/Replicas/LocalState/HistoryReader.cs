using System.Collections.Immutable;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Replicas.LocalState;

/// <summary>Reads the change history of a state for watches.</summary>
internal static class HistoryReader
{
    // An answer that may end within a revision stays below this size, unless it has only one change.
    private const int MaxPieceBytes = 512 * 1024;
    private const int ChangeOverheadBytes = 32;

    /// <param name="state">The state.</param>
    /// <param name="applied">Its applied index.</param>
    /// <param name="request">The request.</param>
    public static HistoryAnswer Read(BucketState state, LogIndex applied, HistoryRequest request)
    {
        var changes = ImmutableArray.CreateBuilder<RevisionChanges>();
        var (through, oldest) = (state.Revision, (state.Evicted?.Current.Compacted ?? state.CompactedRevision).Next);
        var nextOffset = 0;
        if (request.From != Revision.None && request.From <= state.Revision)
        {
            if (request.From < oldest)
            {
                return new HistoryAnswer(HistoryAnswerStatus.Compacted, [], through, oldest, LogIndex.None) { Lineage = state.Lineage };
            }

            (through, nextOffset) = Collect(state, request, changes);
        }

        var reached = through == state.Revision && nextOffset == 0 ? applied : LogIndex.None;
        return new HistoryAnswer(HistoryAnswerStatus.Read, changes.DrainToImmutable(), through, oldest, reached)
        {
            NextOffset = nextOffset,
            Lineage = state.Lineage,
        };
    }

    /// <returns>The last revision that was examined, and the offset of its next piece if it is incomplete.</returns>
    private static (Revision, int) Collect(BucketState state, HistoryRequest request, ImmutableArray<RevisionChanges>.Builder changes)
    {
        var (count, bytes, pieceBytes) = (0, 0L, 0L);
        Predicate<ChangeEvent>? isWanted = request.Range is { } range ? change => range.Contains(change.StoreKey) : null;
        using var events = ReadFrom(state, request.From, request.Offset ?? 0, isWanted).GetEnumerator();
        for (var hasMore = events.MoveNext(); hasMore;)
        {
            var (revision, time, found) = (events.Current.Revision, events.Current.Time, ImmutableArray.CreateBuilder<RecordChange>());
            for (var offset = request.Offset ?? 0; hasMore && events.Current.Revision == revision; offset++, hasMore = events.MoveNext())
            {
                if (isWanted?.Invoke(events.Current) == false)
                {
                    continue;
                }

                var change = request is { OmitsPrevious: true, Offset: > 0 } ? events.Current with { Previous = default } : events.Current;
                pieceBytes += ChangeOverheadBytes + change.SizeBytes;
                if (request.Offset is not null && pieceBytes > MaxPieceBytes && count + found.Count > 0)
                {
                    if (count > 0)
                    {
                        return (changes[^1].Revision, 0);
                    }

                    changes.Add(new RevisionChanges(revision, time, found.DrainToImmutable()));
                    return (revision, offset);
                }

                found.Add(Describe(change));
            }

            if (found.Count > 0)
            {
                var whole = new RevisionChanges(revision, time, found.DrainToImmutable());
                changes.Add(whole);
                count += whole.Changes.Length;
                bytes += whole.CountBytes();
            }

            if (count >= HistoryRequest.MaxChanges || bytes >= HistoryRequest.MaxBytes || request.Offset > 0)
            {
                return (revision, 0);
            }
        }

        return (state.Revision, 0);
    }

    private static IEnumerable<ChangeEvent> ReadFrom(BucketState state, Revision from, int skip, Predicate<ChangeEvent>? isWanted) =>
        from <= state.CompactedRevision && state.Evicted is { } evicted
            ? evicted.Current.From(from, skip).Concat(state.CurrentHistory.From(from, needsValues: isWanted))
            : state.ListChanges(from, skip, isWanted);

    private static RecordChange Describe(in ChangeEvent change)
    {
        var record = change.Record.IsTombstone ? null : change.Record.ToListedRecord();
        var key = record?.Key ?? new StoreKey(change.Record.Namespace, change.Record.Key);
        return new RecordChange((RecordChangeKind)change.Kind, key, change.Revision, record)
        {
            Previous = change.Previous.IsValid ? change.Previous.ToListedRecord() : null,
            LacksPrevious = change.LacksPrevious,
        };
    }
}
