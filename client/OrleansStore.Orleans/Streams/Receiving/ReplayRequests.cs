using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans.Streams.Receiving;

/// <summary>The cursors that wait for events from the store. They take turns, and one page serves all that it covers.</summary>
internal sealed class ReplayRequests(int cacheBytes, Action<StreamId> wake)
{
    private readonly Dictionary<EventCursor, long> _turns = [];
    private long _lastTurn;

    public Signal Requested { get; } = new();

    /// <summary>The number after which the next page should begin; null if no cursor waits.</summary>
    public long? Next => _turns.Count == 0 ? null : _turns.MinBy(static turn => turn.Value).Key.After;

    public void Request(EventCursor cursor)
    {
        _turns.TryAdd(cursor, ++_lastTurn);
        Requested.Set();
    }

    public void Cancel(EventCursor cursor) => _turns.Remove(cursor);

    /// <summary>Passes a page to the cursors.</summary>
    /// <param name="after">The number after which the page begins.</param>
    /// <param name="last">The last number that the page covers.</param>
    /// <param name="page">The page.</param>
    /// <param name="cursorsBehind">The number of cursors that share the memory.</param>
    public void Serve(long after, long last, EventPage page, int cursorsBehind)
    {
        var streams = page.Events.ToLookup(static each => each.Stream);
        foreach (var cursor in _turns.Keys.Where(cursor => cursor.After >= after && cursor.After < last).ToList())
        {
            _turns.Remove(cursor);
            cursor.Fill(streams[cursor.Stream.Id], last, page.Expired, cacheBytes / (cursorsBehind + 3));
            wake(cursor.Stream.Id);
        }
    }

    /// <summary>Keeps Orleans from dropping the waiting cursors as inactive during an outage of the store.</summary>
    public void WakeAll()
    {
        foreach (var cursor in _turns.Keys)
        {
            wake(cursor.Stream.Id);
        }
    }
}
