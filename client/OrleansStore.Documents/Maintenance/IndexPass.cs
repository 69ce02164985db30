using System.Collections.Concurrent;
using System.Text;
using OrleansStore.Client;
using OrleansStore.Documents.Indexes;

namespace OrleansStore.Documents.Maintenance;

/// <summary>Builds indexes by visiting all documents, one page after another. Any number of instances can run it, and any of them can die.</summary>
/// <remarks>
/// Writers maintain an index from the instant at which the schema has it. The pass starts later, so it sees every document that has not been written since.
/// It adds entries only on the condition that their document and the schema are unchanged, so repeating a page is harmless.
/// </remarks>
internal sealed class IndexPass(StoredCollection collection, TimeProvider clock, int pageSize = ScanRequest.MaxLimit)
{
    private const int MaxProblems = 20;
    private const int Parallelism = 4;

    /// <summary>An instance leaves the pass to another one while the position moves at least this often.</summary>
    private static readonly TimeSpan TakeOverAfter = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly IndexChecker _checker = new(collection);

    /// <summary>Returns when no index is being built.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        (Revision? Revision, long Since) seen = default;
        var leads = false;
        while (await ReadAsync(cancellationToken).ConfigureAwait(false) is var (schema, progress) && collection.Accept(schema).IsBuilding())
        {
            seen = progress?.Revision == seen.Revision ? seen : (progress?.Revision, clock.GetTimestamp());
            if (leads || progress is null || clock.GetElapsedTime(seen.Since) >= TakeOverAfter)
            {
                leads = await TryStepAsync(schema!, progress, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                await Task.Delay(PollInterval, clock, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Visits the first page unless a pass is under way, which finishes the indexes of a small collection.</summary>
    /// <param name="continues">Whether to visit the next page of a pass that is under way.</param>
    /// <param name="cancellationToken">Cancels the step.</param>
    /// <returns>Whether a pass is under way.</returns>
    public async Task<bool> StepAsync(bool continues, CancellationToken cancellationToken)
    {
        var (schema, progress) = await ReadAsync(cancellationToken).ConfigureAwait(false);
        if (collection.Accept(schema).IsBuilding() && (continues || progress is null))
        {
            await TryStepAsync(schema!, progress, cancellationToken).ConfigureAwait(false);
            (schema, progress) = await ReadAsync(cancellationToken).ConfigureAwait(false);
            collection.Accept(schema);
        }

        return progress is not null;
    }

    private async Task<(StoreItem? Schema, StoreItem? Progress)> ReadAsync(CancellationToken cancellationToken)
    {
        var records = await collection.Store.GetManyAsync([collection.Keys.Schema, collection.Keys.Build], cancellationToken).ConfigureAwait(false);
        return (records[0], records[1]);
    }

    /// <summary>Returns false if another instance has moved the position meanwhile.</summary>
    private async Task<bool> TryStepAsync(StoreItem schemaRecord, StoreItem? record, CancellationToken cancellationToken)
    {
        var schema = collection.Accept(schemaRecord);
        var progress = record?.As(SchemaJson.Default.BuildProgress).Value is { } stored && stored.Collection == schema.Id && schema.Indexes.Any(stored.Includes)
            ? stored
            : BuildProgress.Start(schema);
        var prefix = Encoding.UTF8.GetBytes(collection.Keys.Documents);
        byte[] start = progress.After is null ? [] : [.. prefix, .. progress.After, 0];
        var scan = new ScanOptions { Prefix = prefix, Start = start, Limit = pageSize, PageSize = pageSize };
        var page = await collection.Store.ScanAsync(scan, cancellationToken)
            .Select(document => new Visit(document with { Value = default }, _checker.Inspect(schema, document, progress.Includes)))
            .ToListAsync(cancellationToken).ConfigureAwait(false);

        var found = new ConcurrentQueue<IndexProblem>();
        var options = new ParallelOptions { MaxDegreeOfParallelism = Parallelism, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(Batches(page), options, (batch, stop) => WriteAsync(batch, schemaRecord, progress, found, stop)).ConfigureAwait(false);
        var problems = progress.Problems.Concat(found).GroupBy(static problem => problem.Index).SelectMany(static same => same.Take(MaxProblems));
        progress = progress with { After = page is [.., var last] ? last.Document.Key.Bytes[prefix.Length..].ToArray() : null, Problems = [.. problems] };
        return await TryStoreAsync(record?.Revision, progress, isLast: page.Count < pageSize, cancellationToken).ConfigureAwait(false);
    }

    private static IEnumerable<List<Visit>> Batches(List<Visit> page) => page.Count == 0
        ? []
        : page.Chunk((StoreLimits.MaxGuards - 1) / page.Max(static visit => visit.Weight)).Select(static batch => batch.ToList());

    private async ValueTask WriteAsync(
        List<Visit> batch, StoreItem schema, BuildProgress progress, ConcurrentQueue<IndexProblem> found, CancellationToken cancellationToken)
    {
        var entries = batch.SelectMany(static visit => visit.Found.Entries).ToList();
        if (batch.TrueForAll(static visit => visit.Found.Problems.Count == 0) && entries.DistinctBy(static entry => entry.Key).Count() == entries.Count)
        {
            var transaction = new Transaction(
                [
                    Guard.RevisionIn(schema.Key, schema.Revision),
                    .. batch.Select(static visit => Guard.RevisionIn(visit.Document.Key, visit.Document.Revision)),
                    .. entries.Where(static entry => entry.IsExclusive).Select(static entry => Guard.NotExists(entry.Key)),
                ],
                [.. batch.SelectMany(visit => visit.Found.Entries.Select(entry =>
                    DocumentWriter.Put(entry, collection.Keys.IdOf(visit.Document.Key), DocumentWriter.ExpiryOf(visit.Document))))]);
            var options = new WriteOptions { OmitRevision = true };
            if (await collection.Store.CommitAsync(transaction, options, cancellationToken).ConfigureAwait(false) is WriteOutcome.Applied)
            {
                return;
            }
        }

        // Something in the batch has changed, is taken or is unusable. Halving it finds that document with few transactions.
        if (batch is [var only])
        {
            var result = await _checker.CheckDocumentAsync(only.Document.Key, progress.Includes, repair: true, cancellationToken).ConfigureAwait(false);
            result.Problems.ForEach(found.Enqueue);
            return;
        }

        await Task.WhenAll(batch.Chunk((batch.Count + 1) / 2).Select(half => WriteAsync([.. half], schema, progress, found, cancellationToken).AsTask()))
            .ConfigureAwait(false);
    }

    private ValueTask<bool> TryStoreAsync(Revision? expected, BuildProgress progress, bool isLast, CancellationToken cancellationToken) =>
        collection.Store.TransactAsync(
            async transaction =>
            {
                var schema = await collection.ReadSchemaAsync(transaction, cancellationToken).ConfigureAwait(false);
                if ((await transaction.GetAsync(collection.Keys.Build, cancellationToken).ConfigureAwait(false))?.Revision != expected
                    || schema.Id != progress.Collection || !schema.Indexes.Any(progress.Includes))
                {
                    return false;
                }

                // An index with enough problems to show fails at once.
                var ended = schema.Indexes.Where(progress.Includes)
                    .Select(index => index with { Problems = progress.Problems.RemoveAll(problem => problem.Index != index.Name) })
                    .Where(index => isLast || index.Problems.Length >= MaxProblems)
                    .Aggregate(schema, static (all, index) => all.With(index with { State = index.Problems.IsEmpty ? IndexState.Ready : IndexState.Failed }));
                if (!ReferenceEquals(ended, schema))
                {
                    ended.WriteTo(transaction, collection.Keys);
                }

                if (ended.Indexes.Any(progress.Includes))
                {
                    transaction.As(SchemaJson.Default.BuildProgress).Put(collection.Keys.Build, progress, Timeout.InfiniteTimeSpan);
                }
                else
                {
                    transaction.Delete(collection.Keys.Build);
                }

                return true;
            },
            cancellationToken);

    private sealed record Visit(StoreItem Document, (List<IndexEntry> Entries, List<IndexProblem> Problems) Found)
    {
        /// <summary>The number of conditions or of writes that the document needs, whichever is higher.</summary>
        public int Weight => Math.Max(Found.Entries.Count, 1 + Found.Entries.Count(static entry => entry.IsExclusive));
    }
}
