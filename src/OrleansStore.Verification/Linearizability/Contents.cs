using System.Text;

namespace OrleansStore.Verification.Linearizability;

/// <summary>
/// Numbers record contents from 2, so that contents with the same value and content type get the same number. 0 means no record, and 1 means any unobserved
/// content.
/// </summary>
internal sealed class Contents
{
    /// <summary>Represents every content that no operation observes: the record exists, but its value matches no other value.</summary>
    public const int Unobserved = 1;

    private const int NoValue = -1;

    private readonly Dictionary<string, int> _values = new(StringComparer.Ordinal);
    private readonly Dictionary<(int Value, string ContentType), int> _contents = [];
    private readonly List<int> _valueOf = [0, NoValue];

    /// <summary>The number of a value, whatever its content type.</summary>
    public int NumberOfValue(ReadOnlyMemory<byte> value)
    {
        // A string with one character per byte gives a key with value equality for the cost of one copy.
        var text = Encoding.Latin1.GetString(value.Span);
        if (!_values.TryGetValue(text, out var number))
        {
            _values.Add(text, number = _values.Count + 1);
        }

        return number;
    }

    /// <summary>The number of a value with its content type.</summary>
    public int NumberOf(ReadOnlyMemory<byte> value, string contentType)
    {
        var key = (NumberOfValue(value), contentType);
        if (!_contents.TryGetValue(key, out var number))
        {
            _contents.Add(key, number = _valueOf.Count);
            _valueOf.Add(key.Item1);
        }

        return number;
    }

    /// <summary>The number of the value of a content; 0 for no record.</summary>
    public int ValueOf(int content) => _valueOf[content];
}
