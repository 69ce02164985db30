using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Contract.Collections;

/// <summary>Many documents to create or replace, each with its own result.</summary>
/// <param name="Put">Up to 1,000 documents. Of two with the same id, the later one counts.</param>
/// <param name="IfAbsent">Whether each put requires that its id has no document.</param>
/// <param name="Ttl">The time to live of the documents, such as <c>30s</c>, or <c>never</c>.</param>
internal sealed record PutDocumentsBody(IReadOnlyList<DocumentPutEntry> Put, bool IfAbsent = false, string? Ttl = null)
{
    public const int MaxDocuments = 1000;
}

/// <summary>One document of a batch.</summary>
/// <param name="Id">Its id, as plain text.</param>
/// <param name="Document">A JSON object. It is stored byte for byte.</param>
internal sealed record DocumentPutEntry(string Id, [property: JsonConverter(typeof(RawJsonConverter))] JsonElement Document);

/// <summary>The results of a batch of documents.</summary>
/// <param name="Results">One result for each document, in their order. None is skipped.</param>
internal sealed record PutDocumentsAnswer(IReadOnlyList<PutResultEntry> Results);

/// <summary>A page of documents in the order of their ids.</summary>
/// <param name="Items">The documents. The member <c>document</c> is null for a record that is no JSON object.</param>
/// <param name="Next">The cursor of the next page; null on the last page.</param>
internal sealed record DocumentsAnswer(IReadOnlyList<DocumentEntry> Items, string? Next);
