using System.Text;

namespace OrleansStore;

/// <summary>The keys of one namespace in <c>[Start, End)</c>, in the order of their bytes.</summary>
public readonly struct KeyRange : IEquatable<KeyRange>
{
    /// <summary>Creates a range.</summary>
    /// <param name="namespaceId">The namespace.</param>
    /// <param name="start">
    /// The inclusive start; empty for no bound. It can be one byte longer than <see cref="StoreLimits.MaxKeyBytes"/>, to name the successor of the longest key.
    /// </param>
    /// <param name="end">The exclusive end; empty for no bound. It has the same length limit as <paramref name="start"/>.</param>
    /// <remarks>The bytes are not copied, so do not modify them afterwards.</remarks>
    public KeyRange(NamespaceId namespaceId, ReadOnlyMemory<byte> start = default, ReadOnlyMemory<byte> end = default)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(start.Length, namespaceId.MaxKeyBytes + 1, nameof(start));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(end.Length, namespaceId.MaxKeyBytes + 1, nameof(end));
        (Namespace, Start, End) = (namespaceId, start, end);
    }

    /// <summary>The namespace.</summary>
    public NamespaceId Namespace { get; }

    /// <summary>The first key of the range; empty for no bound.</summary>
    public ReadOnlyMemory<byte> Start { get; }

    /// <summary>The exclusive end of the range; empty for no bound.</summary>
    public ReadOnlyMemory<byte> End { get; }

    /// <summary>Whether no key can be in the range.</summary>
    public bool IsEmpty => !End.IsEmpty && End.Span.SequenceCompareTo(Start.Span) <= 0;

    /// <summary>Whether the range was made for one key and holds no other.</summary>
    public bool IsOneKey => !Start.IsEmpty && End.Length == Start.Length + 1 && End.Span[^1] == 0 && End.Span[..^1].SequenceEqual(Start.Span);

    /// <summary>A key that stands for the range where one is needed: its start, cut to the length of a key, or else the lowest key.</summary>
    internal StoreKey FirstKey => new(Namespace, Start.IsEmpty ? new byte[1] : Start[..Math.Min(Start.Length, Namespace.MaxKeyBytes)]);

    /// <summary>The longest prefix that all keys of the range have.</summary>
    internal ReadOnlyMemory<byte> CommonPrefix
    {
        get
        {
            var start = Start.Span;
            var end = End.Span;
            var length = start.CommonPrefixLength(end);

            // The end is exclusive, so all keys of ["a/", "a0") begin with "a/". No byte is above 0xFF, so such bytes of the start are common too.
            var endsAtSuccessor = end.Length == length + 1 && start.Length > length && end[length] == start[length] + 1;
            if (endsAtSuccessor || end.IsEmpty)
            {
                length += endsAtSuccessor ? 1 : 0;
                length = start[length..].IndexOfAnyExcept((byte)0xFF) is >= 0 and var other ? length + other : start.Length;
            }

            return Start[..Math.Min(length, Namespace.MaxKeyBytes)];
        }
    }

    /// <summary>The range that holds one key.</summary>
    /// <exception cref="ArgumentException">The key is the default value.</exception>
    public static KeyRange Of(StoreKey key)
    {
        if (key.IsDefault)
        {
            throw new ArgumentException("The key is empty. A range needs a valid key.", nameof(key));
        }

        return new KeyRange(key.Namespace, key.Bytes, SuccessorOf(key.Bytes.Span));
    }

    /// <summary>The range of all keys that begin with some bytes and lie in <c>[start, end)</c>; empty means no bound.</summary>
    public static KeyRange Of(NamespaceId namespaceId, ReadOnlyMemory<byte> prefix, ReadOnlyMemory<byte> start = default, ReadOnlyMemory<byte> end = default)
    {
        var afterPrefix = FindEnd(prefix.Span);
        var first = start.Span.SequenceCompareTo(prefix.Span) > 0 ? start : prefix;
        var last = end.IsEmpty || (afterPrefix.Length > 0 && afterPrefix.AsSpan().SequenceCompareTo(end.Span) < 0) ? afterPrefix : end;
        return new KeyRange(namespaceId, first, last);
    }

    /// <summary>The range of the keys that begin with the UTF-8 bytes of a text. An empty text gives all keys.</summary>
    /// <exception cref="ArgumentException">The text is longer than a key can be.</exception>
    public static KeyRange OfPrefix(string prefix) => Of(NamespaceId.Default, Encoding.UTF8.GetBytes(prefix));

    /// <summary>The range <c>[start, end)</c> of the UTF-8 bytes of two texts. An empty text means no bound.</summary>
    /// <exception cref="ArgumentException">A text is longer than a key can be.</exception>
    public static KeyRange Between(string start, string end) => new(NamespaceId.Default, Encoding.UTF8.GetBytes(start), Encoding.UTF8.GetBytes(end));

    /// <summary>Whether both have the same bounds.</summary>
    public static bool operator ==(KeyRange left, KeyRange right) => left.Equals(right);

    /// <summary>Whether the bounds differ.</summary>
    public static bool operator !=(KeyRange left, KeyRange right) => !left.Equals(right);

    /// <summary>Whether a key is in the range.</summary>
    public bool Contains(StoreKey key) =>
        key.Namespace == Namespace && key.Bytes.Span.SequenceCompareTo(Start.Span) >= 0 && (End.IsEmpty || key.Bytes.Span.SequenceCompareTo(End.Span) < 0);

    /// <inheritdoc/>
    public bool Equals(KeyRange other) => Namespace == other.Namespace && Start.Span.SequenceEqual(other.Start.Span) && End.Span.SequenceEqual(other.End.Span);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is KeyRange other && Equals(other);

    /// <summary>A hash that is the same in every process.</summary>
    public override int GetHashCode() => Start.IsEmpty ? unchecked((int)Namespace.Value) : HashOf(Start.Span, Namespace.Value);

    /// <summary>Returns the lowest key above a key, which is that key followed by a zero byte.</summary>
    internal static byte[] SuccessorOf(ReadOnlySpan<byte> key) => [.. key, 0];

    /// <summary>Returns the first key after all keys with a prefix; empty if there is none.</summary>
    private static byte[] FindEnd(ReadOnlySpan<byte> prefix)
    {
        var length = prefix.LastIndexOfAnyExcept((byte)0xFF) + 1;
        var end = prefix[..length].ToArray();
        if (length > 0)
        {
            end[^1]++;
        }

        return end;
    }

    private static int HashOf(ReadOnlySpan<byte> bytes, uint seed)
    {
        // FNV-1a, as in StoreKey.
        var hash = unchecked((2166136261u ^ seed) * 16777619u);
        foreach (var b in bytes)
        {
            hash = unchecked((hash ^ b) * 16777619u);
        }

        return unchecked((int)hash);
    }
}
