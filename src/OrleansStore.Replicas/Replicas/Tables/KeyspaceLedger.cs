namespace OrleansStore.Service.Replicas.Tables;

/// <summary>Counts one kind of memory that never moves to tables, for each keyspace of a silo. Safe for concurrent use.</summary>
internal sealed class KeyspaceLedger
{
    private readonly Lock _gate = new();
    private readonly Dictionary<KeyspaceId, long> _bytes = [];

    public long BytesOf(KeyspaceId keyspace)
    {
        lock (_gate)
        {
            return _bytes.GetValueOrDefault(keyspace);
        }
    }

    /// <summary>Replaces the amount that one bucket has published.</summary>
    public void Update(KeyspaceId keyspace, ref long published, long bytes)
    {
        if (bytes == published)
        {
            return;
        }

        lock (_gate)
        {
            if ((_bytes[keyspace] = _bytes.GetValueOrDefault(keyspace) + bytes - published) == 0)
            {
                _bytes.Remove(keyspace);
            }

            published = bytes;
        }
    }
}
