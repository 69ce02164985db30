using System.Collections.Immutable;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Replicas.LocalState;

/// <summary>Reads the change history of a state for watches.</summary>
internal static class HistoryReader
{
    private const int PageEvents = 256;

    /// <param name="state">The state.</param>
    /// <param name="applied">Its applied index.</param>
    /// <param name="request">The request.</param>
    public static HistoryAnswer Read(BucketState state, LogIndex applied, HistoryRequest request)
    {
        var changes = ImmutableArray.CreateBuilder<RevisionChanges>();
        var (through, oldest) = (state.Revision, (state.Evicted?.Current.Compacted ?? state.CompactedRevision).Next);
        if (request.From != Revision.None && request.From <= state.Revision)
        {
            if (request.From < oldest)
            {
                return new HistoryAnswer(HistoryAnswerStatus.Compacted, [], through, oldest, LogIndex.None);
            }

            through = Collect(state, request, changes);
        }

        return new HistoryAnswer(HistoryAnswerStatus.Read, changes.DrainToImmutable(), through, oldest, through == state.Revision ? applied : LogIndex.None);
    }

    /// <returns>The last revision that was examined.</returns>
    private static Revision Collect(BucketState state, HistoryRequest request, ImmutableArray<RevisionChanges>.Builder changes)
    {
        var (next, count, bytes) = (request.From, 0, 0L);
        var page = new List<ChangeEvent>();
        while (next <= state.Revision)
        {
            page.Clear();
            var end = next <= state.CompactedRevision && state.Evicted is { } evicted
                ? evicted.Current.Read(next, PageEvents, page).Next
                : state.ReadHistory(next, PageEvents, page).Next;
            if (page.Count == 0)
            {
                // The revision has jumped, and no change followed.
                break;
            }

            for (var i = 0; i < page.Count;)
            {
                var revision = page[i].Revision;
                var found = ImmutableArray.CreateBuilder<RecordChange>();
                var time = page[i].Time;
                for (; i < page.Count && page[i].Revision == revision; i++)
                {
                    if (request.Range is not { } range || range.Contains(new StoreKey(page[i].Record.Namespace, page[i].Record.Key)))
                    {
                        found.Add(Describe(page[i]));
                    }
                }

                if (found.Count > 0)
                {
                    var whole = new RevisionChanges(revision, time, found.DrainToImmutable());
                    changes.Add(whole);
                    count += whole.Changes.Length;
                    bytes += whole.CountBytes();
                }

                if (count >= HistoryRequest.MaxChanges || bytes >= HistoryRequest.MaxBytes)
                {
                    return revision;
                }
            }

            next = end;
        }

        return state.Revision;
    }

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
