using System.Collections.Immutable;
using System.Runtime.InteropServices;
using OrleansStore.Indexes;

namespace OrleansStore.Contract.Collections;

/// <summary>The content of a <see cref="PutDocumentsBody"/>. Its ids and documents are not checked, because each gets its own result.</summary>
internal sealed record DocumentBatch(ImmutableArray<(string? Id, byte[] Json)> Documents, bool IfAbsent, Expiry Expiry)
{
    // A document that is nested too deeply must not fail the others.
    private const int MaxDepth = 16 * IndexLimits.MaxDepth;

    private static readonly string[] Names = ContractJson.NamesOf<PutDocumentsBody>();
    private static readonly string[] EntryNames = ContractJson.NamesOf<DocumentPutEntry>();

    /// <summary>Reads a body. The result does not refer to it. An id is null if it is missing or no valid text.</summary>
    /// <exception cref="MalformedJsonException">The body is invalid.</exception>
    public static DocumentBatch Read(ReadOnlySpan<byte> body)
    {
        var json = new StrictJson(body, MaxDepth) { OmitsNulls = true };
        var batch = new DocumentBatch(default, IfAbsent: false, Expiry.Never);
        for (var seen = json.StartObject(); json.TryReadName(seen, Names, out var name);)
        {
            batch = name switch
            {
                "put" => batch with { Documents = ReadDocuments(ref json) },
                "ifAbsent" => batch with { IfAbsent = json.ReadBoolean() },
                _ => batch with { Expiry = json.ReadText(ValueText.ParseTimeToLive) },
            };
        }

        json.End();
        return batch.Documents.IsDefault ? throw json.Error("The batch has no documents. List them in 'put'.") : batch;
    }

    private static ImmutableArray<(string? Id, byte[] Json)> ReadDocuments(ref StrictJson json)
    {
        var documents = ImmutableArray.CreateBuilder<(string? Id, byte[] Json)>();
        while (json.TryReadElement(documents.Count, PutDocumentsBody.MaxDocuments))
        {
            (string? Id, byte[] Json) entry = (null, []);
            for (var seen = json.StartObject(); json.TryReadName(seen, EntryNames, out var name);)
            {
                var value = json.ReadValue();
                entry = name == "id" ? (DocumentJson.TryGetText(value), entry.Json) : (entry.Id, JsonMarshal.GetRawUtf8Value(value).ToArray());
            }

            documents.Add(entry);
        }

        return documents.DrainToImmutable();
    }
}
