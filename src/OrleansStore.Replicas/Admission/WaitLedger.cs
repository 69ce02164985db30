namespace OrleansStore.Service.Admission;

/// <summary>Admits the watches of a silo, and the requests that wait for locks. Both hold memory and often a connection. Safe for concurrent use.</summary>
/// <remarks>A keyspace may take the whole limit, and an eighth more for its lock waiters. The silo has a quarter more, which is left for the others.</remarks>
/// <param name="readLimit">Returns the limit.</param>
internal sealed class WaitLedger(Func<int> readLimit)
{
    // A watch has a cursor in each of its buckets.
    private const int BucketsPerUnit = 128;

    private readonly Lock _gate = new();
    private readonly Dictionary<KeyspaceId, (int Units, int Watches)> _held = [];
    private int _units;

    public int Watches { get; private set; }

    public int WatchesOf(KeyspaceId keyspace)
    {
        lock (_gate)
        {
            return _held.GetValueOrDefault(keyspace).Watches;
        }
    }

    /// <exception cref="StoreException">The keyspace or the silo is at its limit.</exception>
    public Entry AdmitWatch(KeyspaceId keyspace, int buckets) => Admit(keyspace, 1 + (buckets / BucketsPerUnit), watches: 1);

    /// <exception cref="StoreException">The keyspace or the silo is at its limit.</exception>
    public Entry AdmitWaiter(KeyspaceId keyspace) => Admit(keyspace, units: 1, watches: 0);

    private Entry Admit(KeyspaceId keyspace, int units, int watches)
    {
        long limit = readLimit();
        lock (_gate)
        {
            var isKeyspaceFull = _held.GetValueOrDefault(keyspace).Units >= limit + (watches == 0 ? limit / 8 : 0);
            if (isKeyspaceFull || _units >= limit + (limit / 4))
            {
                throw new StoreException(
                    ErrorCode.Throttled,
                    $"{(isKeyspaceFull ? "The keyspace has" : "The keyspaces have")} reached this silo's limit of {limit} watches and waiting lock requests. "
                        + "Close some, or use another silo.",
                    isTransient: true);
            }

            Add(keyspace, units, watches);
            return new Entry(this, keyspace, units, watches);
        }
    }

    private void Add(KeyspaceId keyspace, int units, int watches)
    {
        lock (_gate)
        {
            var held = _held.GetValueOrDefault(keyspace);
            (_held[keyspace], _units, Watches) = ((held.Units + units, held.Watches + watches), _units + units, Watches + watches);
            if (held.Units + units == 0)
            {
                _held.Remove(keyspace);
            }
        }
    }

    /// <summary>Counts until it is disposed of, which must happen once.</summary>
    public readonly struct Entry(WaitLedger ledger, KeyspaceId keyspace, int units, int watches) : IDisposable
    {
        public void Dispose() => ledger.Add(keyspace, -units, -watches);
    }
}
