using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Watches;

/// <summary>Joins the revisions that travel in pieces, and lets the watches of a range share one copy of each large revision.</summary>
/// <remarks>The feeds do not cache large revisions. Each watch reads them itself, and then waits with them for its client. Safe for concurrent use.</remarks>
/// <param name="buckets">Reads further pieces.</param>
/// <param name="maxBytes">Returns the most memory for one revision. All others that are being joined get a quarter of it together.</param>
internal sealed class LargeRevisions(IWatchedBuckets buckets, Func<long> maxBytes)
{
    private const int LeastSharedBytes = 16 * 1024;
    private const int MaxShared = 4096;

    private static readonly TimeSpan PieceTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<Selection, Task<HistoryAnswer>> _joining = [];
    private readonly Dictionary<Selection, WeakReference<RevisionChanges>> _shared = [];

    // The memory of each running join, oldest first.
    private readonly LinkedList<long> _joinedBytes = [];

    /// <summary>Completes the first answer to a request.</summary>
    public async ValueTask<HistoryAnswer> CompleteAsync(BucketId bucket, HistoryRequest request, HistoryAnswer answer, CancellationToken cancellationToken)
    {
        var selection = new Selection(bucket, request.Range, answer.Through, request.OmitsPrevious);
        if (answer.NextOffset > 0)
        {
            answer = await JoinOnceAsync(selection, answer).WaitAsync(cancellationToken);
        }

        return request.Range is null ? answer : Share(selection, answer);
    }

    private async Task<HistoryAnswer> JoinOnceAsync(Selection selection, HistoryAnswer first)
    {
        Task<HistoryAnswer> joining;
        lock (_lock)
        {
            joining = _joining[selection] = _joining.GetValueOrDefault(selection) ?? JoinAsync(selection, first);
        }

        try
        {
            return await joining;
        }
        finally
        {
            lock (_lock)
            {
                _joining.Remove(selection);
            }
        }
    }

    private async Task<HistoryAnswer> JoinAsync(Selection selection, HistoryAnswer first)
    {
        var bytes = new LinkedListNode<long>(0);
        lock (_lock)
        {
            _joinedBytes.AddLast(bytes);
        }

        try
        {
            return await ReadPiecesAsync(selection, first, bytes);
        }
        finally
        {
            lock (_lock)
            {
                _joinedBytes.Remove(bytes);
            }
        }
    }

    /// <summary>Counts a piece, and returns the answer with which its join must end, if any. The oldest join never yields to the others.</summary>
    private HistoryAnswer? Count(HistoryAnswer piece, LinkedListNode<long> bytes)
    {
        var revision = piece.Changes[0];
        var (added, limit) = (WatchMemory.SizeOf(revision), maxBytes());
        lock (_lock)
        {
            return (bytes.Value += added) > limit
                ? piece with { Status = HistoryAnswerStatus.Compacted, Changes = [], Oldest = revision.Revision.Next, NextOffset = 0, IsTooLarge = true }
                : bytes.Previous is not null && _joinedBytes.Skip(1).Sum() > limit / 4 ? HistoryAnswer.Unavailable : null;
        }
    }

    // All replicas have the events of a revision in the same order, so the pieces may come from different ones. Only a split changes the offsets.
    private async Task<HistoryAnswer> ReadPiecesAsync(Selection selection, HistoryAnswer piece, LinkedListNode<long> bytes)
    {
        var (changes, splits) = (piece.Changes[0].Changes.ToBuilder(), piece.Lineage.Count);
        while (piece.NextOffset > 0)
        {
            if (Count(piece, bytes) is { } refusal)
            {
                return refusal;
            }

            var request = new HistoryRequest(selection.Range, selection.Revision, Waits: false, buckets.Now + PieceTimeout)
            {
                Offset = piece.NextOffset,
                OmitsPrevious = selection.OmitsPrevious,
            };
            piece = await buckets.ReadAsync(selection.Bucket, request, CancellationToken.None);
            if (piece.Changes is not [var next] || next.Revision != selection.Revision || piece.Lineage.Count != splits)
            {
                return piece.Status == HistoryAnswerStatus.Compacted ? piece : HistoryAnswer.Unavailable;
            }

            changes.AddRange(next.Changes);
        }

        return piece with { Changes = [piece.Changes[0] with { Changes = changes.DrainToImmutable() }] };
    }

    private HistoryAnswer Share(Selection selection, HistoryAnswer answer) => answer with
    {
        Changes = [.. answer.Changes.Select(each => each.CountBytes() < LeastSharedBytes ? each : Share(selection with { Revision = each.Revision }, each))],
    };

    private RevisionChanges Share(Selection selection, RevisionChanges read)
    {
        lock (_lock)
        {
            if (_shared.TryGetValue(selection, out var reference) && reference.TryGetTarget(out var known))
            {
                return known;
            }

            if (_shared.Count == MaxShared)
            {
                _shared.Clear();
            }

            _shared[selection] = new(read);
            return read;
        }
    }

    private readonly record struct Selection(BucketId Bucket, KeyRange? Range, Revision Revision, bool OmitsPrevious);
}
