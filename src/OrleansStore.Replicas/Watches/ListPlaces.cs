namespace OrleansStore.Service.Watches;

/// <summary>Limits the initial lists of watches that read full pages, and shares these places between them. Safe for concurrent use.</summary>
/// <param name="maxPlaces">Returns the number of places. A keyspace that holds none gets one beyond that, because stalled readers never return theirs.</param>
internal sealed class ListPlaces(Func<long> maxPlaces)
{
    /// <summary>How long a list keeps its place while others wait.</summary>
    public static readonly TimeSpan Turn = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly Dictionary<KeyspaceId, int> _byKeyspace = [];
    private int _taken;
    private MonotonicTime? _refusedAt;

    public bool TryTake(KeyspaceId keyspace, MonotonicTime now)
    {
        var limit = maxPlaces();
        lock (_gate)
        {
            var held = _byKeyspace.GetValueOrDefault(keyspace);
            if (_taken >= limit && held > 0)
            {
                _refusedAt = now;
                return false;
            }

            (_byKeyspace[keyspace], _taken) = (held + 1, _taken + 1);
            return true;
        }
    }

    /// <summary>Whether a list has had its turn, and another one was refused recently.</summary>
    public bool MustReturn(MonotonicTime takenAt, MonotonicTime now)
    {
        lock (_gate)
        {
            return now - takenAt >= Turn && _refusedAt is { } refused && now - refused < Turn;
        }
    }

    public void Return(KeyspaceId keyspace)
    {
        lock (_gate)
        {
            _taken--;
            if (--_byKeyspace[keyspace] == 0)
            {
                _byKeyspace.Remove(keyspace);
            }
        }
    }
}
