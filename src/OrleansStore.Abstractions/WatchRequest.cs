using System.Runtime.CompilerServices;
using System.Text;

namespace OrleansStore;

/// <summary>Specifies the keys and options of a watch. Immutable.</summary>
public sealed record WatchRequest
{
    private WatchRequest(KeyRange range, ReadOnlyMemory<byte> prefix) => (Range, Prefix) = (range, prefix);

    /// <summary>The keys that are watched.</summary>
    public KeyRange Range { get; }

    /// <summary>The common prefix of the keys; may be empty.</summary>
    public ReadOnlyMemory<byte> Prefix { get; }

    /// <summary>The token to resume after; null to start from now.</summary>
    public string? From { get; init; }

    /// <summary>The first revision to deliver, which may be in the future; <see cref="Revision.None"/> to start from now.</summary>
    /// <remarks>
    /// A revision belongs to one bucket, so the keys must share a partition key, or the keyspace must have one bucket. It cannot be
    /// combined with <see cref="Initial"/>, and is ignored if <see cref="From"/> is set. If the history no longer has the revision, the watch ends with
    /// <see cref="WatchEventKind.Compacted"/> before any change.
    /// </remarks>
    public Revision FromRevision { get; init; }

    /// <summary>Whether the existing records are delivered first. It is ignored if <see cref="From"/> is set.</summary>
    public bool Initial { get; init; }

    /// <summary>Whether events include values.</summary>
    public bool IncludeValues { get; init; } = true;

    /// <summary>Whether each change includes the previous record. Initial records (<see cref="Initial"/>) have none.</summary>
    public bool IncludePrevious { get; init; }

    /// <summary>Whether a client reports that no datacenter has served the watch for the length of its timeout.</summary>
    /// <remarks>
    /// The report is one <see cref="WatchEventKind.Unavailable"/> event. The client keeps trying and misses nothing. The next event shows that the watch
    /// has resumed; it is <see cref="WatchEventKind.Progress"/> unless the initial records start again.
    /// </remarks>
    public bool ReportOutages { get; init; }

    /// <summary>Controls the progress events of a watch of one bucket. Without <see cref="FromRevision"/>, it starts after the leader's revision.</summary>
    internal WatchProgress? Progress { get; init; }

    /// <summary>Whether the keys are spread by their hashes, so that the watch needs both halves of each split even if it begins in one bucket.</summary>
    internal bool FollowsAllBuckets { get; init; }

    /// <summary>Watches one key.</summary>
    /// <exception cref="ArgumentException">The key is the default value.</exception>
    public static WatchRequest ForKey(StoreKey key) => new(KeyRange.Of(key), key.Bytes);

    /// <inheritdoc cref="ForKey(StoreKey)"/>
    [OverloadResolutionPriority(-1)]
    public static WatchRequest ForKey(string key) => ForKey(StoreKey.FromText(key));

    /// <summary>Watches the keys that begin with the UTF-8 bytes of a text. An empty text watches all keys.</summary>
    /// <exception cref="ArgumentException">The prefix is longer than a key can be.</exception>
    public static WatchRequest ForPrefix(string prefix) => ForRange(NamespaceId.Default, Encoding.UTF8.GetBytes(prefix));

    /// <summary>Watches the keys that begin with some bytes and lie in <c>[start, end)</c>; empty means no bound.</summary>
    /// <exception cref="ArgumentException">A bound is longer than a key can be.</exception>
    public static WatchRequest ForRange(
        NamespaceId namespaceId, ReadOnlyMemory<byte> prefix = default, ReadOnlyMemory<byte> start = default, ReadOnlyMemory<byte> end = default) =>
        new(KeyRange.Of(namespaceId, prefix, start, end), prefix);
}
