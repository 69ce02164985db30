using System.Runtime.InteropServices;
using System.Text.Json;

namespace OrleansStore.Indexes;

/// <summary>Remembers what was computed from the large elements of one document, which the rows of an array beside them would read again and again.</summary>
/// <typeparam name="TKey">Tells apart the computations on one element.</typeparam>
/// <typeparam name="TResult">The result of a computation.</typeparam>
internal sealed class ElementCache<TKey, TResult>(JsonElement document, Func<TKey, JsonElement, TResult> compute)
{
    private const int MinBytes = 256;

    private Dictionary<(TKey Key, int Offset), TResult>? _results;

    public TResult Get(TKey key, JsonElement element)
    {
        // The default of a member is no part of the document.
        var json = element.ValueKind == JsonValueKind.Undefined ? [] : JsonMarshal.GetRawUtf8Value(element);
        if (json.Length < MinBytes || !JsonMarshal.GetRawUtf8Value(document).Overlaps(json, out var offset))
        {
            return compute(key, element);
        }

        if (!(_results ??= []).TryGetValue((key, offset), out var result))
        {
            _results[(key, offset)] = result = compute(key, element);
        }

        return result;
    }
}
