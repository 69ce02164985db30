using System.Text;
using OrleansStore.Client;
using OrleansStore.Queues.Records;

namespace OrleansStore.Queues.Workers;

/// <summary>The earliest keys below one prefix, as a watch and scans have shown them. It may be wrong, because each claim is conditional.</summary>
/// <remarks>Not safe for concurrent use.</remarks>
internal sealed class Backlog(string prefix)
{
    private const int Capacity = ScanRequest.MaxLimit;

    private readonly byte[] _prefix = Encoding.UTF8.GetBytes(prefix);
    private readonly SortedSet<Candidate> _candidates = new(Comparer<Candidate>.Create(static (left, right) => left.Key.CompareTo(right.Key)));

    // The first key that may be unknown; null if all are known.
    private StoreKey? _horizon;

    public IReadOnlyCollection<Candidate> Candidates => _candidates;

    public bool NeedsMore => _horizon is not null && _candidates.Count < Capacity / 2;

    public void Apply(StoreKey key, bool exists)
    {
        if (!key.Bytes.Span.StartsWith(_prefix) || (exists && key >= _horizon))
        {
            return;
        }

        _ = exists ? _candidates.Add(new Candidate(key, QueueKeys.TimeOf(prefix, key))) : _candidates.Remove(new Candidate(key, default));
        if (_candidates.Count > Capacity)
        {
            _horizon = _candidates.Max!.Key;
            _candidates.Remove(_candidates.Max);
        }
    }

    /// <summary>Returns the next scan. Continuing at the horizon skips the deleted keys at the head of the queue. Changes count again from now on.</summary>
    public ScanOptions StartScan(bool fromStart)
    {
        var start = fromStart ? null : _horizon;
        _horizon = null;
        return new ScanOptions { Prefix = _prefix, Start = start?.Bytes ?? default, Limit = Capacity, PageSize = Capacity, IncludeValues = false };
    }

    public void EndScan(List<StoreKey> keys)
    {
        keys.ForEach(key => Apply(key, exists: true));
        if (keys.Count == Capacity && !(_horizon < keys[^1]))
        {
            _horizon = keys[^1];
        }
    }
}

/// <summary>A key of a job, with the time at which any worker may claim it.</summary>
internal sealed class Candidate(StoreKey key, DateTimeOffset due)
{
    public StoreKey Key => key;

    public DateTimeOffset Due => due;

    /// <summary>When this worker first had a free slot and left the job to another one.</summary>
    public DateTimeOffset? PassedAt { get; set; }

    /// <summary>The same in every process: FNV-1a of the key.</summary>
    public ulong Hash => field != 0 ? field : field = HashOf(key);

    public static ulong HashOf(StoreKey key)
    {
        var hash = 0xcbf29ce484222325;
        foreach (var each in key.Bytes.Span)
        {
            hash = unchecked((hash ^ each) * 0x100000001b3);
        }

        return hash;
    }
}
