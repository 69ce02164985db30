using System.Collections.Immutable;
using System.Text.Json;
using OrleansStore.Cli.Inputs;
using OrleansStore.Indexes;

namespace OrleansStore.Cli.Documents;

/// <summary>A document of a file, which is either ready to be stored or refused.</summary>
/// <param name="Line">The line in which it begins.</param>
/// <param name="Id">Its id; null if it has none.</param>
/// <param name="Json">Its JSON without white space.</param>
/// <param name="Refusal">Why it is not stored; null if nothing speaks against it.</param>
internal sealed record ImportedDocument(long Line, string? Id, ReadOnlyMemory<byte> Json, string? Refusal = null);

/// <summary>Checks the documents of one file, and finds their ids.</summary>
/// <param name="collection">The name of the collection.</param>
/// <param name="member">The name of the member with the id, or its path.</param>
internal sealed class DocumentChecker(string collection, string member)
{
    private readonly byte[] _collection = CollectionName.Encode(collection);
    private readonly ImmutableArray<string> _path = [.. member.Split('.')];
    private readonly SeenIds _seen = new();

    public ImportedDocument Check(DocumentText text)
    {
        string? id = null;
        try
        {
            using var document = Parse(text);
            id = IdOf(document.RootElement);
            _ = DocumentIds.KeyOf(_collection, id);
            return _seen.Count == SeenIds.MaxIds ? throw new FormatException($"a file may have at most {SeenIds.MaxIds} documents")
                : _seen.TryAdd(id) ? new(text.Line, id, JsonSpacing.Remove(text.Text.Span))
                : throw new FormatException("an earlier document of the file has the same id");
        }
        catch (FormatException mistake)
        {
            return new(text.Line, id, default, mistake.Message);
        }
        catch (StoreException mistake)
        {
            return new(text.Line, Id: null, default, $"its id is invalid. {mistake.Message}");
        }
    }

    private static JsonDocument Parse(DocumentText text)
    {
        if (text.Problem is not null)
        {
            throw new FormatException(text.Problem);
        }

        TextInput.RequireUtf8(text.Text.Span);
        try
        {
            return JsonDocument.Parse(text.Text, new JsonDocumentOptions { MaxDepth = IndexLimits.MaxDepth });
        }
        catch (JsonException mistake)
        {
            // The parser counts from the start of the document.
            var reason = mistake.Message.Split(" LineNumber:")[0].Replace(" Change the reader options.", "", StringComparison.Ordinal);
            throw new FormatException($"it is not valid JSON{(mistake.LineNumber > 0 ? $" in line {text.Line + mistake.LineNumber}" : "")}: {reason}", mistake);
        }
    }

    private static JsonElement Find(JsonElement parent, string name) => parent.ValueKind == JsonValueKind.Object ? DocumentJson.Find(parent, name) : default;

    private string IdOf(JsonElement document)
    {
        if (document.ValueKind != JsonValueKind.Object)
        {
            throw new FormatException("it is not a JSON object");
        }

        var id = Find(document, member) is { ValueKind: not JsonValueKind.Undefined } named ? named : _path.Aggregate(document, Find);
        return id.ValueKind switch
        {
            JsonValueKind.Undefined => throw new FormatException($"it has no member '{member}'"),
            JsonValueKind.String => DocumentJson.TryGetText(id) ?? throw new FormatException("its id has half of a character"),

            // A spreadsheet writes a long number with an exponent, and drops its last digits.
            JsonValueKind.Number when !id.GetRawText().AsSpan().ContainsAny('e', 'E') => id.GetRawText(),
            JsonValueKind.Object => throw new FormatException($"its '{member}' is an object. Name the member within it, as in --id {member}.NAME"),
            _ => throw new FormatException($"its '{member}' is neither a string nor a number without an exponent"),
        };
    }
}
