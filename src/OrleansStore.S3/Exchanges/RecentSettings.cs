using System.Collections.Concurrent;

namespace OrleansStore.S3.Exchanges;

/// <summary>The settings of buckets as a front has recently seen them. They serve only headers that inform. Safe for concurrent use.</summary>
internal sealed class RecentSettings(TimeProvider time)
{
    private const int MaxCharacters = 4 << 20;
    private const int CharactersPerBucket = 256;

    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<(string Keyspace, string Bucket), (IReadOnlyDictionary<string, string> Settings, long SeenAt)> _buckets = [];
    private long _addedCharacters;

    public IReadOnlyDictionary<string, string>? Find(S3Exchange exchange) =>
        _buckets.TryGetValue((exchange.Keyspace, exchange.Name.Bucket), out var seen) && time.GetElapsedTime(seen.SeenAt) < MaxAge ? seen.Settings : null;

    public void Remember(S3Exchange exchange, IReadOnlyDictionary<string, string> settings)
    {
        var size = CharactersPerBucket + exchange.Name.Bucket.Length + settings.Sum(static each => each.Value.Length);
        if (Interlocked.Add(ref _addedCharacters, size) > MaxCharacters)
        {
            Volatile.Write(ref _addedCharacters, 0);
            _buckets.Clear();
        }

        _buckets[(exchange.Keyspace, exchange.Name.Bucket)] = (settings, time.GetTimestamp());
    }
}
