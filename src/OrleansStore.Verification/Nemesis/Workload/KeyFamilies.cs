using System.Globalization;
using System.Text;

namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>
/// The keys of a run, in small families that each share a bucket. A family is replaced by a new one after a fixed number of operations. Thread-safe.
/// </summary>
/// <remarks>This keeps contention high in a run of any length, while each family's history stays small enough to check quickly.</remarks>
internal sealed class KeyFamilies
{
    /// <summary>The number of keys in a family.</summary>
    public const int Size = 4;

    /// <summary>After how many operations a family retires.</summary>
    public const int MaxOperations = 1500;

    private readonly string _prefix;
    private readonly int[] _current;
    private readonly int[] _used;
    private int _count;

    /// <param name="prefix">The prefix of every key. It must not contain braces.</param>
    /// <param name="keys">How many keys are in use at a time, rounded up to whole families; above 0.</param>
    public KeyFamilies(string prefix, int keys)
    {
        _prefix = prefix;
        _count = (keys + Size - 1) / Size;
        _current = [.. Enumerable.Range(0, _count)];
        _used = new int[_count];
    }

    /// <summary>The prefix of the keys of all families. No other key of the run has it.</summary>
    public string Prefix => $"{_prefix}{{";

    /// <summary>How many families there have been.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>The families that are in use.</summary>
    public IReadOnlyList<int> InUse => [.. Enumerable.Range(0, _current.Length).Select(place => Volatile.Read(ref _current[place]))];

    /// <summary>Draws a family that is in use, and counts one operation on it.</summary>
    public int Draw(IRandomSource random)
    {
        var place = random.Next(_current.Length);
        var family = Volatile.Read(ref _current[place]);
        if (Interlocked.Increment(ref _used[place]) == MaxOperations)
        {
            // Exactly one caller gets here for each family. Callers that have already read the old number use that family a little longer.
            Volatile.Write(ref _current[place], Interlocked.Increment(ref _count) - 1);
            Volatile.Write(ref _used[place], 0);
        }

        return family;
    }

    /// <summary>The number of a key that <see cref="KeyOf"/> has made.</summary>
    public int NumberOf(StoreKey key)
    {
        var text = Encoding.UTF8.GetString(key.Bytes.Span[_prefix.Length..]);
        var end = text.IndexOf('}', StringComparison.Ordinal);
        return (int.Parse(text.AsSpan(1, end - 1), CultureInfo.InvariantCulture) * Size) + int.Parse(text.AsSpan(end + 2), CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the key for a number, which is the family times <see cref="Size"/> plus the index within the family.</summary>
    public StoreKey KeyOf(int key) => StoreKey.FromText(string.Create(CultureInfo.InvariantCulture, $"{_prefix}{{{key / Size}}}/{key % Size}"));
}
