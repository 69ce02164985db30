using System.Runtime.CompilerServices;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Documents;

/// <summary>Imports one file of JSON documents into a collection. It stores one batch while it reads the next, and holds no others.</summary>
/// <remarks>The batches are stored in order, so a failure has one line before which everything is done.</remarks>
/// <param name="session">The store, and the destination of the report.</param>
/// <param name="options">The choices of the user.</param>
internal sealed class DocumentImport(CliSession session, DocumentImportOptions options)
{
    private const int MaxBatchDocuments = Contract.Collections.PutDocumentsBody.MaxDocuments;
    private const int MaxBatchBytes = 1024 * 1024;

    private readonly DocumentChecker _checker = new(options.Collection, options.IdMember);
    private readonly DocumentBatchWriter _writer = new(session, options);
    private long _stored;
    private long _existing;
    private long _refused;

    private long Total => _stored + _existing + _refused;

    public async Task<ExitCode> RunAsync(Stream file, CancellationToken cancellationToken)
    {
        var work = StoreAllAsync(file, cancellationToken);
        await new ProgressDisplay(session.Host).ShowAsync("importing documents", total: null, () => Total, work);
        var existing = options.IfAbsent ? $", {_existing} existed already" : "";
        session.WriteResult(
            new DocumentImportOutput(_stored, _existing, _refused),
            DocumentOutputJson.Default.DocumentImportOutput,
            TerminalText.Plain($"imported {_stored} documents into {options.Collection}{existing}, refused {_refused}"));
        var problem = _refused > 0 ? $"{_refused} of {Total} documents were not imported. Correct the lines above, and import them again."
            : options.Expected is { } expected && expected != Total ? $"The file holds {Total} documents, not the {expected} that were expected."
            : Total == 0 && options.Expected is null ? "The file has no documents. If that is intended, add --expect 0."
            : null;
        if (problem is not null)
        {
            session.Notify($"ostore: {problem}");
        }

        return problem is null ? ExitCode.Ok : ExitCode.Failed;
    }

    private static async IAsyncEnumerable<DocumentText> SplitAsync(Stream file, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var input = await TextInput.OpenAsync(file, static text => !text.IsEmpty, cancellationToken);
        if (input.Beginning.Span.Contains((byte)0))
        {
            throw new FailureException(new Failure(ExitCode.Failed, "bad-file", "The file is not text in UTF-8.", "Unpack it, or save it as UTF-8."));
        }

        var splitter = new DocumentSplitter(StoreLimits.MaxValueBytes);
        var buffer = new byte[64 * 1024];
        int read;
        do
        {
            // A read of standard input ignores its cancellation token once it has started.
            read = await input.Stream.ReadAsync(buffer, cancellationToken).AsTask().WaitAsync(cancellationToken);
            foreach (var text in read > 0 ? splitter.Add(buffer.AsSpan(0, read)) : splitter.Complete())
            {
                yield return text;
            }
        }
        while (read > 0);
    }

    private async Task StoreAllAsync(Stream file, CancellationToken cancellationToken)
    {
        var storing = Task.CompletedTask;
        try
        {
            await foreach (var batch in ReadBatchesAsync(file, cancellationToken))
            {
                await storing;
                storing = StoreAsync(batch, cancellationToken);
            }
        }
        finally
        {
            await storing;
        }
    }

    private async IAsyncEnumerable<List<ImportedDocument>> ReadBatchesAsync(Stream file, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        List<ImportedDocument> batch = [];
        var bytes = 0;
        await foreach (var text in SplitAsync(file, cancellationToken))
        {
            var document = _checker.Check(text);
            if (batch.Count == MaxBatchDocuments || (batch.Count > 0 && bytes + document.Json.Length > MaxBatchBytes))
            {
                yield return batch;
                (batch, bytes) = ([], 0);
            }

            batch.Add(document);
            bytes += document.Json.Length;
        }

        yield return batch;
    }

    private async Task StoreAsync(List<ImportedDocument> batch, CancellationToken cancellationToken)
    {
        var valid = batch.FindAll(static document => document.Refusal is null);
        try
        {
            var errors = new Queue<StoreException?>(await _writer.PutAsync(valid, cancellationToken));
            foreach (var document in batch)
            {
                Count(document, document.Refusal is null ? errors.Dequeue() : null);
            }
        }
        catch (Exception failure) when (failure is StoreException or OperationCanceledException)
        {
            session.Notify($"ostore: The import stopped. The documents before line {batch[0].Line} are done, and some later ones may be. Run it again.");
            throw;
        }
    }

    private void Count(ImportedDocument document, StoreException? error)
    {
        if (error is null && document.Refusal is null)
        {
            _stored++;
        }
        else if (error?.Code == ErrorCode.PreconditionFailed && options.IfAbsent)
        {
            _existing++;
        }
        else
        {
            _refused++;

            // A line does not locate a document in an array that has no line breaks.
            var number = Total > document.Line ? $", document {Total}" : "";
            var id = document.Id is null ? "" : $", id '{document.Id}'";
            session.Notify($"not imported: line {document.Line}{number}{id}: {document.Refusal ?? error!.Message}");
        }
    }
}

/// <summary>The choices of an import of documents.</summary>
/// <param name="Collection">The name of the collection.</param>
/// <param name="IdMember">The member of each document that has its id.</param>
/// <param name="IfAbsent">Whether existing documents are kept.</param>
/// <param name="Expected">The number of documents that the file must have; null for any but 0.</param>
internal sealed record DocumentImportOptions(string Collection, string IdMember, bool IfAbsent, int? Expected);
