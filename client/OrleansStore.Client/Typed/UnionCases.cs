using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>Checks that the unions within a value are read as the cases that they had. JSON does not name the case. Safe for concurrent use.</summary>
internal sealed class UnionCases
{
    private readonly AsyncLocal<List<string>?> _found = new();
    private readonly JsonTypeInfo _listing;

    /// <param name="derive">Returns the contract for writing, with one more modifier.</param>
    public UnionCases(Func<Action<JsonTypeInfo>, JsonTypeInfo> derive) => _listing = derive(ListCases);

    /// <summary>Throws if the copy that was read from the JSON of a value has other cases.</summary>
    public void Check(object? value, object? copy)
    {
        var written = CasesOf(value);
        var read = CasesOf(copy);
        if (!written.SequenceEqual(read))
        {
            var lost = written.Find(name => written.Count(name.Equals) > read.Count(name.Equals)) ?? "A union";
            throw new RefusalException($"{lost} would be read as another case. Give the union a classifier that tells its cases apart.");
        }
    }

    // The list is sorted, because a copy of a set may have another order.
    private List<string> CasesOf(object? value)
    {
        List<string> found = [];
        _found.Value = found;
        JsonSerializer.Serialize(Stream.Null, value, _listing);
        _found.Value = null;
        found.Sort(StringComparer.Ordinal);
        return found;
    }

    private void ListCases(JsonTypeInfo type)
    {
        if (type is { Kind: JsonTypeInfoKind.Union, UnionDeconstructor: { } deconstruct })
        {
            type.UnionDeconstructor = union =>
            {
                var (caseType, value) = deconstruct(union);
                if (value is not null)
                {
                    _found.Value?.Add($"The case {caseType?.Name} of {type.Type.Name}");
                }

                return (caseType, value);
            };
        }
    }
}
