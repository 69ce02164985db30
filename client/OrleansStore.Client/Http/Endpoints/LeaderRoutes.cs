using System.Collections.Concurrent;
using System.Globalization;
using System.Numerics;

namespace OrleansStore.Client.Http.Endpoints;

/// <summary>Finds the endpoint that leads the bucket of a key, so that a request needs no hop between silos. Safe for concurrent use.</summary>
/// <remarks>A response names the leader only if it is another silo. A wrong entry therefore costs one hop, and that response corrects it.</remarks>
internal sealed class LeaderRoutes(EndpointDistances distances)
{
    /// <summary>The forwarded requests after which the endpoints are measured. A program that makes only a few is not worth the probes.</summary>
    public const int HintsBeforeUse = 16;

    private const int MaxBuckets = 1 << 16;

    // For each keyspace, the silo that leads each bucket; 0 if it is unknown. A lost update costs a hop.
    private readonly ConcurrentDictionary<string, ushort[]> _leaders = new(StringComparer.Ordinal);
    private long _hints;

    public EndpointDistances Distances => distances;

    /// <summary>The number of responses that named another leader.</summary>
    public long Hints => Volatile.Read(ref _hints);

    /// <summary>Returns the leader's endpoint if it is known, healthy, and not farther than the preferred one. Returns null to use the preferred one.</summary>
    public Endpoint? Find(EndpointList list, Endpoint preferred, string? keyspace, StoreKey key, TimeSpan now)
    {
        if (list.All.Length == 1 || Hints < HintsBeforeUse || !_leaders.TryGetValue(keyspace ?? "", out var leaders))
        {
            return null;
        }

        var leader = leaders[KeyPlacement.BucketOf(key.Bytes.Span, leaders.Length)];
        return distances.FindNear(list, preferred, leader, now);
    }

    /// <summary>Records the leader header of a response. An invalid one is ignored, because it is only a hint.</summary>
    public void Learn(string? keyspace, string header)
    {
        if (header.Split(' ') is not [var leaderText, var bucketText, var countText]
            || !ushort.TryParse(leaderText, NumberStyles.None, CultureInfo.InvariantCulture, out var leader)
            || !uint.TryParse(bucketText, NumberStyles.None, CultureInfo.InvariantCulture, out var bucket)
            || !uint.TryParse(countText, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            || count > MaxBuckets || !BitOperations.IsPow2(count) || bucket >= count)
        {
            return;
        }

        // A keyspace may have been created again with another number of buckets.
        if (!_leaders.TryGetValue(keyspace ?? "", out var leaders) || leaders.Length != count)
        {
            _leaders[keyspace ?? ""] = leaders = new ushort[count];
        }

        leaders[bucket] = leader;
        Interlocked.Increment(ref _hints);
    }
}
