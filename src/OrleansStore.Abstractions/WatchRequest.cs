using System.Runtime.CompilerServices;
using System.Text;

namespace OrleansStore;

/// <summary>What a watch follows. Immutable.</summary>
public sealed record WatchRequest
{
    private WatchRequest(KeyRange range, ReadOnlyMemory<byte> prefix) => (Range, Prefix) = (range, prefix);

    /// <summary>The keys that are watched.</summary>
    public KeyRange Range { get; }

    /// <summary>What all of them begin with; may be empty.</summary>
    public ReadOnlyMemory<byte> Prefix { get; }

    /// <summary>The token after which to go on; null for from now on.</summary>
    public string? From { get; init; }

    /// <summary>Whether the records that are there are told first. Not looked at where <see cref="From"/> is given.</summary>
    public bool Initial { get; init; }

    /// <summary>Whether values are told.</summary>
    public bool IncludeValues { get; init; } = true;

    /// <summary>Whether each change comes with the record before it. The records that are there first (<see cref="Initial"/>) have none.</summary>
    public bool IncludePrevious { get; init; }

    /// <summary>Whether a client reports that no datacenter has served the watch for the length of its timeout.</summary>
    /// <remarks>
    /// The report is one <see cref="WatchEventKind.Unavailable"/> event. The client keeps trying and misses nothing. The next event shows that the watch
    /// has resumed; it is <see cref="WatchEventKind.Progress"/> unless the initial records start again.
    /// </remarks>
    public bool ReportOutages { get; init; }

    /// <summary>Watches one key.</summary>
    /// <exception cref="ArgumentException">The key is the default value, which is none.</exception>
    public static WatchRequest ForKey(StoreKey key) => new(KeyRange.Of(key), key.Bytes);

    /// <inheritdoc cref="ForKey(StoreKey)"/>
    [OverloadResolutionPriority(-1)]
    public static WatchRequest ForKey(string key) => ForKey(StoreKey.FromText(key));

    /// <summary>Watches the keys that begin with the UTF-8 bytes of a text. An empty text watches all keys.</summary>
    /// <exception cref="ArgumentException">The prefix is longer than a key can be.</exception>
    public static WatchRequest ForPrefix(string prefix) => ForRange(NamespaceId.Default, Encoding.UTF8.GetBytes(prefix));

    /// <summary>Watches the keys that begin with some bytes and lie in <c>[start, end)</c>; empty means no bound.</summary>
    /// <exception cref="ArgumentException">Bytes are longer than those of a key can be.</exception>
    public static WatchRequest ForRange(
        NamespaceId namespaceId, ReadOnlyMemory<byte> prefix = default, ReadOnlyMemory<byte> start = default, ReadOnlyMemory<byte> end = default) =>
        new(KeyRange.Of(namespaceId, prefix, start, end), prefix);
}
