using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.Replicas;

/// <summary>The state of a bucket after one log entry, kept for a backup while the replica moves on. Both share the unchanged records.</summary>
/// <remarks>Only <see cref="IsOutdated"/> and <see cref="Discard"/> may be used outside the turns of the replica.</remarks>
/// <param name="index">The entry. The state is taken once the replica has applied it, so it contains only committed entries.</param>
internal sealed class RetainedState(LogIndex index)
{
    private volatile BucketState? _state;

    // A copy of _state in which the backup's prepared parts are committed. Votes are always read from the original.
    private volatile BucketState? _decided;
    private TablePin? _pinned;
    private volatile bool _isLost;
    private volatile bool _isOutdated;

    /// <summary>Whether the replica has not applied the entry yet.</summary>
    public bool IsPending => _state is null && !_isLost;

    /// <summary>Whether the replica has applied a later entry.</summary>
    public bool IsOutdated => _isOutdated;

    /// <summary>Whether the runner has begun to read the bucket, and has not reached its last record.</summary>
    public bool IsBeingRead { get; private set; }

    /// <summary>Takes a copy of the state if the replica has applied exactly the entry.</summary>
    public void Observe(LogIndex applied, BucketState state)
    {
        _isOutdated |= applied > index;
        if (!IsPending || applied < index)
        {
            return;
        }

        // A snapshot from the leader can skip the entry.
        if (applied > index || state.IsHollow)
        {
            _isLost = true;
        }
        else
        {
            _state = state.Fork();
            Interlocked.Exchange(ref _pinned, state.Tables.Pin());
        }

        // Another thread may have discarded the state just before it was pinned.
        if (_isLost)
        {
            Discard();
        }
    }

    /// <summary>Frees the state. Later requests get <see cref="CutStatus.Lost"/>.</summary>
    public void Discard()
    {
        (_isLost, _state, _decided) = (true, null, null);
        Interlocked.Exchange(ref _pinned, null)?.Dispose();
    }

    /// <param name="request">The request.</param>
    /// <param name="live">The present state of the replica, if it is loaded. Only <see cref="CutQuery.Changes"/> needs it.</param>
    public CutAnswer Answer(CutRequest request, BucketState? live = null)
    {
        if (_isLost || request.Index != index)
        {
            return CutAnswer.Lost;
        }

        if (_state is not { } state)
        {
            return CutAnswer.Unavailable;
        }

        // Another thread may discard the state while it is read.
        using var pin = state.Tables.Current?.TryPin();
        return pin is null && state.HasTables ? CutAnswer.Lost : Answer(request, state, live);
    }

    private CutAnswer Answer(CutRequest request, BucketState state, BucketState? live)
    {
        var answer = request.Query switch
        {
            CutQuery.Prepared => List(state, [.. state.PreparedParts.Select(static prepared => (prepared.Part.Id, prepared.Part.Others))], request.Skip),
            CutQuery.Unfinished => List(state, [.. state.ListUnfinishedParts()], request.Skip),
            CutQuery.Votes => new CutAnswer(CutStatus.Read)
            {
                Votes = [.. request.Parts.Select(id => state.FindVote(id) is { Status: VoteStatus.Yes or VoteStatus.Committed })],
            },
            CutQuery.Changes when request.Parts.IsEmpty => CutChanges.ListUpTo(request, state, live),
            CutQuery.Changes when Commit(state, request.Parts) is var decided => CutChanges.List(request, decided, decided.Revision),
            CutQuery.Lookup => CutChanges.LookUp(Commit(state, request.Parts), request.Keys),
            _ => ReadPage(Commit(state, request.Parts), request.AfterKey),
        };
        IsBeingRead = request.Query == CutQuery.Votes ? IsBeingRead : request.Query == CutQuery.Prepared || answer.HasMore;
        return answer;
    }

    private static CutAnswer List(BucketState state, List<(PartId Id, ImmutableArray<Participant> Others)> parts, int skip) => new(CutStatus.Read)
    {
        Revision = state.Revision,
        HasMore = parts.Count - skip > CutRequest.MaxPrepared,
        Prepared = [.. parts.OrderBy(static part => (part.Id.Made, part.Id.Attempt)).Skip(skip).Take(CutRequest.MaxPrepared)],
    };

    private static CutAnswer ReadPage(BucketState state, StoreKey? after)
    {
        var records = ImmutableArray.CreateBuilder<PackedRecord>();
        var (bytes, hasMore) = (0, false);
        foreach (var record in state.Records.AfterWithout(NamespaceId.Indexes, after))
        {
            hasMore = bytes >= CutRequest.PageBytes;
            if (hasMore)
            {
                break;
            }

            records.Add(record);
            bytes += record.Bytes.Length;
        }

        return new CutAnswer(CutStatus.Read) { Revision = state.Revision, HasMore = hasMore, Records = records.DrainToImmutable() };
    }

    // Every request for records names the same parts, so that any replica can continue where another one stopped.
    private BucketState Commit(BucketState state, ImmutableArray<PartId> parts)
    {
        if (parts.IsEmpty)
        {
            return state;
        }

        var decided = _decided ??= state.Fork();
        foreach (var id in parts.Where(decided.IsPrepared))
        {
            decided.Apply(CommandCodec.Encode(new ResolveCommand(decided.AppliedTime, id, PartVerdict.Commit)));
        }

        return decided;
    }
}
