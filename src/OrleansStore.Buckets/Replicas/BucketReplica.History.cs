using System.Collections.Immutable;
using OrleansStore.Buckets.History;

namespace OrleansStore.Buckets.Replicas;

/// <content>Serves the change history to watches.</content>
public sealed partial class BucketReplica
{
    private const int HistoryPageEvents = 256;

    /// <summary>
    /// Whether a watch is waiting for this replica's changes. If so, the leader is asked to announce each commit immediately, and the next flush applies all
    /// committed entries.
    /// </summary>
    public bool IsFollowed
    {
        get => _core.AwaitsCommits;
        set
        {
            _core.AwaitsCommits = value;
            if (value && IsCatchingUp)
            {
                EndCatchUp();
            }
        }
    }

    /// <summary>Starts or continues keeping <see cref="EvictedChanges"/>, and drops those that have expired.</summary>
    internal void KeepEvictedChanges(WallTime now) => (_state.Evicted ??= new EvictedChanges(_state.CompactedRevision)).Trim(now);

    /// <summary>Stops keeping <see cref="EvictedChanges"/>.</summary>
    internal void DiscardEvictedChanges() => _state.Evicted = null;

    /// <summary>Reads the history of what is applied here. Reading it does not keep the group awake.</summary>
    public HistoryAnswer ReadHistory(HistoryRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (IsCatchingUp)
        {
            EndCatchUp();
            Flush();
        }

        var changes = ImmutableArray.CreateBuilder<RevisionChanges>();
        var (through, oldest) = (_state.Revision, (_state.Evicted?.Current.Compacted ?? _state.CompactedRevision).Next);
        if (request.From != Revision.None && request.From <= _state.Revision)
        {
            if (request.From < oldest)
            {
                return new HistoryAnswer(HistoryAnswerStatus.Compacted, [], through, oldest, LogIndex.None);
            }

            through = Collect(request, changes);
        }

        return new HistoryAnswer(HistoryAnswerStatus.Read, changes.DrainToImmutable(), through, oldest, through == _state.Revision ? _applied : LogIndex.None);
    }

    /// <returns>The last revision that was examined.</returns>
    private Revision Collect(HistoryRequest request, ImmutableArray<RevisionChanges>.Builder changes)
    {
        var (next, count, bytes) = (request.From, 0, 0L);
        var page = new List<ChangeEvent>();
        while (next <= _state.Revision)
        {
            page.Clear();
            var end = next <= _state.CompactedRevision && _state.Evicted is { } evicted
                ? evicted.Current.Read(next, HistoryPageEvents, page).Next
                : _state.ReadHistory(next, HistoryPageEvents, page).Next;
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

        return _state.Revision;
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
