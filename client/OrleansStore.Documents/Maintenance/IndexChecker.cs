using OrleansStore.Client;
using OrleansStore.Documents.Indexes;
using OrleansStore.Documents.Records;

namespace OrleansStore.Documents.Maintenance;

/// <summary>Compares indexes with their documents, and repairs them.</summary>
/// <remarks>A scan is no snapshot, so it only finds suspects. A transaction then confirms each of them, and makes the repair.</remarks>
internal sealed class IndexChecker(StoredCollection collection)
{
    private const int PageSize = 100;
    private const int MaxProblems = 100;

    // Buckets start a time to live by their own clocks.
    private static readonly TimeSpan ExpiryTolerance = TimeSpan.FromMinutes(1);

    private CollectionKeys Keys => collection.Keys;

    public async Task<IndexReport> VerifyAsync(bool repair, CancellationToken cancellationToken)
    {
        var schema = await collection.LoadSchemaAsync(cancellationToken).ConfigureAwait(false);
        var (documents, missing, stale, unusable) = (0L, 0L, 0L, 0L);
        List<IndexProblem> examples = [];
        await foreach (var page in PagesOf(Keys.Documents, cancellationToken).ConfigureAwait(false))
        {
            documents += page.Length;
            foreach (var suspect in await FindSuspectsAsync(schema, page, cancellationToken).ConfigureAwait(false))
            {
                var (absent, problems) = await CheckDocumentAsync(suspect, IsReady, repair, cancellationToken).ConfigureAwait(false);
                (missing, unusable) = (missing + absent.Count, unusable + Math.Min(problems.Count, 1));
                examples.AddRange(problems.Concat(absent).Take(MaxProblems - examples.Count));
            }
        }

        foreach (var index in schema.Indexes.Where(IsReady))
        {
            await foreach (var page in PagesOf(index.PrefixIn(Keys), cancellationToken).ConfigureAwait(false))
            {
                var owners = await collection.Store.GetManyAsync(page.Select(entry => Keys.FindDocument(entry.GetText()) ?? Keys.Schema), cancellationToken)
                    .ConfigureAwait(false);
                foreach (var entry in page.Where((entry, i) => !collection.Has(index, entry.GetText(), owners[i], entry.Key)))
                {
                    if (await IsStaleAsync(index, entry.Key, repair, cancellationToken).ConfigureAwait(false))
                    {
                        stale++;
                        examples.AddRange(examples.Count < MaxProblems ? [new(index.Name, entry.GetText(), "An entry is stale.")] : []);
                    }
                }
            }
        }

        return new IndexReport(documents, missing, stale, unusable, [.. examples]);
    }

    /// <summary>Returns the missing entries of one document, which it can also write, and the reasons why the document cannot be in an index.</summary>
    public ValueTask<(List<IndexProblem> Missing, List<IndexProblem> Problems)> CheckDocumentAsync(
        StoreKey key, Func<IndexDefinition, bool> includes, bool repair, CancellationToken cancellationToken) => collection.Store.TransactAsync(
        async transaction =>
        {
            var schema = await collection.ReadSchemaAsync(transaction, cancellationToken).ConfigureAwait(false);
            var document = await transaction.GetAsync(key, cancellationToken).ConfigureAwait(false);
            var (entries, problems) = document is null ? ([], []) : Inspect(schema, document, includes);
            var (id, missing) = (Keys.IdOf(key), new List<IndexProblem>());
            foreach (var entry in entries)
            {
                var stored = await transaction.GetAsync(entry.Key, cancellationToken).ConfigureAwait(false);
                if (Serves(stored, id, document!))
                {
                    continue;
                }

                if (await collection.FindOwnerAsync(transaction, entry.Index, entry.Key, cancellationToken).ConfigureAwait(false) is { } owner && owner != id)
                {
                    problems.Add(new IndexProblem(entry.Index.Name, id, $"It has the same unique value as the document '{owner}'."));
                    continue;
                }

                missing.Add(new IndexProblem(entry.Index.Name, id, "An entry is missing."));
                if (repair)
                {
                    transaction.Then(DocumentWriter.Put(entry, id, DocumentWriter.ExpiryOf(document!)));
                }
            }

            return (missing, problems);
        },
        cancellationToken);

    /// <summary>Returns the entries and problems of a stored record, in some of the indexes.</summary>
    public (List<IndexEntry> Entries, List<IndexProblem> Problems) Inspect(Schema schema, StoreItem document, Func<IndexDefinition, bool> includes)
    {
        var id = Keys.IdOf(document.Key);
        var (entries, problems) = Keys.FindDocument(id) == document.Key
            ? schema.EntriesOf(Keys, id, DocumentJson.TryParse(document.Value))
            : ([], [.. schema.Maintained().Select(index => new IndexProblem(index.Name, id, $"Its key '{document.Key}' is not that of a valid id."))]);
        return (entries.FindAll(entry => includes(entry.Index)), problems.FindAll(problem => includes(schema.Find(problem.Index)!)));
    }

    private static bool IsReady(IndexDefinition index) => index.State == IndexState.Ready;

    private static bool Serves(StoreItem? entry, string id, StoreItem document) => entry?.GetText() == id
        && ((entry.ExpiresAt ?? DateTimeOffset.MaxValue) - (document.ExpiresAt ?? DateTimeOffset.MaxValue)).Duration() < ExpiryTolerance;

    private IAsyncEnumerable<StoreItem[]> PagesOf(string prefix, CancellationToken cancellationToken) =>
        collection.Store.ScanAsync(ScanOptions.OfPrefix(prefix), cancellationToken).Chunk(PageSize);

    private async Task<List<StoreKey>> FindSuspectsAsync(Schema schema, StoreItem[] documents, CancellationToken cancellationToken)
    {
        var expected = Array.ConvertAll(documents, document => (Document: document, Found: Inspect(schema, document, IsReady)));
        var keys = expected.SelectMany(static each => each.Found.Entries).Select(static entry => entry.Key).Distinct();
        var stored = (await collection.Store.GetManyAsync(keys, cancellationToken).ConfigureAwait(false)).OfType<StoreItem>()
            .ToDictionary(static item => item.Key);
        return
        [
            .. expected
                .Where(each => each.Found.Problems.Count > 0
                    || !each.Found.Entries.TrueForAll(entry => Serves(stored.GetValueOrDefault(entry.Key), Keys.IdOf(each.Document.Key), each.Document)))
                .Select(static each => each.Document.Key),
        ];
    }

    private ValueTask<bool> IsStaleAsync(IndexDefinition index, StoreKey entry, bool repair, CancellationToken cancellationToken) =>
        collection.Store.TransactAsync(
        async transaction =>
        {
            var isStale = await transaction.GetAsync(entry, cancellationToken).ConfigureAwait(false) is not null
                && await collection.FindOwnerAsync(transaction, index, entry, cancellationToken).ConfigureAwait(false) is null;
            if (isStale && repair)
            {
                transaction.Delete(entry);
            }

            return isStale;
        },
        cancellationToken);
}
