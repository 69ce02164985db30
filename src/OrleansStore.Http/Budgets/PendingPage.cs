using OrleansStore.Service;

namespace OrleansStore.Http.Budgets;

/// <summary>
/// A page that is being sent. It releases each record when the next one is taken, and may be ended early. One request uses it, but other requests call
/// <see cref="TryEndEarly"/>.
/// </summary>
internal sealed class PendingPage : IDisposable
{
    private readonly AnswerBudget _budget;
    private readonly LinkedListNode<PendingPage> _place;
    private readonly Lock _lock;

    // Invariant: the records in [_taken, _end) are still to be sent. All others are null, except the one that is being sent.
    private readonly StoreRecord?[] _records;
    private int _taken;
    private int _end;

    /// <summary>Takes ownership of a page.</summary>
    /// <param name="budget">The budget in which its memory was reserved.</param>
    /// <param name="page">The page; its sender keeps no reference to it.</param>
    /// <param name="reserved">The reserved bytes. The unused part is released.</param>
    /// <param name="now">The time by the budget's clock.</param>
    public PendingPage(AnswerBudget budget, ScanReply page, long reserved, long now)
    {
        (_budget, _lock) = (budget, budget.Gate);
        _records = [.. page.Records];
        _end = _records.Length;
        Next = page.Next;
        LostBuckets = page.LostBuckets;
        Gap = page.Gap;
        Revision = page.Revision;
        Started = now;
        budget.Return(reserved - _records.Sum(SizeOf));
        _place = budget.Add(this);
    }

    /// <summary>When the page began to be sent.</summary>
    public long Started { get; }

    /// <summary>As <see cref="ScanReply.LostBuckets"/>.</summary>
    public int LostBuckets { get; }

    /// <summary>As <see cref="ScanReply.Gap"/>.</summary>
    public HistoryGap? Gap { get; }

    /// <summary>As <see cref="ScanReply.Revision"/>.</summary>
    public Revision Revision { get; }

    /// <summary>Where the next page begins; to be read once all records were taken. Null after the last page.</summary>
    public ReadOnlyMemory<byte>? Next { get; private set; }

    /// <summary>Takes the next record.</summary>
    /// <returns>Null at the end of the page.</returns>
    public StoreRecord? Take()
    {
        lock (_lock)
        {
            if (_taken > 0 && _records[_taken - 1] is { } sent)
            {
                _budget.Return(SizeOf(sent));
                _records[_taken - 1] = null;
            }

            return _taken < _end ? _records[_taken++] : null;
        }
    }

    /// <summary>
    /// Drops the records that are not being sent yet, so that the next page begins with them. At least one record is sent, so a scan always makes progress.
    /// </summary>
    /// <returns>False if there was nothing to drop.</returns>
    public bool TryEndEarly()
    {
        lock (_lock)
        {
            var end = Math.Max(_taken, 1);
            if (end >= _end)
            {
                return false;
            }

            Next = _records[end]!.Key.Bytes.ToArray();
            Drop(end);
            return true;
        }
    }

    public void Dispose()
    {
        _budget.Remove(_place);
        lock (_lock)
        {
            Drop(0);
        }
    }

    private static long SizeOf(StoreRecord? record) =>
        record is null ? 0 : record.Key.Bytes.Length + record.ContentType.Length + record.Value.Length;

    private void Drop(int from)
    {
        for (var i = from; i < _records.Length; i++)
        {
            _budget.Return(SizeOf(_records[i]));
            _records[i] = null;
        }

        _end = Math.Min(_end, from);
    }
}
