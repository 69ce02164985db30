using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Client.Pipeline;
using OrleansStore.Contract;
using OrleansStore.Indexes;

namespace OrleansStore.Cli.Documents;

/// <summary>Stores the batches of an import, and tells the refusal of one document from a failure of the store.</summary>
internal sealed class DocumentBatchWriter(CliSession session, DocumentImportOptions options)
{
    /// <summary>Returns for each document the reason why the store has refused it, or null if it is stored.</summary>
    /// <exception cref="StoreException">The store has failed, so further documents would fail too.</exception>
    public async Task<StoreException?[]> PutAsync(List<ImportedDocument> documents, CancellationToken cancellationToken)
    {
        // A batch cannot require the lock of `ostore lock`.
        var transport = ((IForwardingStore)session.Store).Transport;
        var request = new Request.PutDocuments(options.Collection, Encode(documents), documents.Count, session.CreateIdempotencyKey(), session.BulkTimeout);
        var results = transport.SupportsBatches && documents.Count > 0 ? await transport.ExecuteAsync(request, cancellationToken) : null;
        var refusals = new StoreException?[documents.Count];
        for (var i = 0; i < refusals.Length; i++)
        {
            // A single put waits for an overloaded store, and throws the error of one that has failed.
            refusals[i] = results?[i] is { Outcome: not null } ? null
                : WireNames.ParseErrorCode(results?[i].Code) is { } code && IsRefusal(code) ? new StoreException(code, results![i].Detail ?? results[i].Code!)
                : await PutAloneAsync(documents[i], cancellationToken);
        }

        return refusals;
    }

    private static bool IsRefusal(ErrorCode code) =>
        code is ErrorCode.PreconditionFailed or ErrorCode.DuplicateValue or ErrorCode.InvalidDocument or ErrorCode.ValueTooLarge or ErrorCode.BadRequest;

    private byte[] Encode(List<ImportedDocument> documents) => IndexJson.Encode(json =>
    {
        json.WriteStartObject();
        json.WriteBoolean("ifAbsent"u8, options.IfAbsent);
        json.WriteStartArray("put"u8);
        foreach (var document in documents)
        {
            json.WriteStartObject();
            json.WriteString("id"u8, document.Id);
            json.WritePropertyName("document"u8);
            json.WriteRawValue(document.Json.Span, skipInputValidation: true);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    });

    private async Task<StoreException?> PutAloneAsync(ImportedDocument document, CancellationToken cancellationToken)
    {
        var key = DocumentIds.KeyOf(CollectionName.Encode(options.Collection), document.Id!);
        var put = Operation.Put(key, document.Json, DocumentStepJson.ContentType).ById();
        var write = new Transaction(options.IfAbsent ? [Guard.NotExists(key).ById()] : [], [put], StoreLimits.MaxValueBytes);
        try
        {
            (await session.Store.CommitAsync(write, new WriteOptions { Timeout = session.BulkTimeout }, cancellationToken)).ThrowIfNotApplied();
            return null;
        }
        catch (StoreException refusal) when (IsRefusal(refusal.Code))
        {
            return refusal;
        }
    }
}
