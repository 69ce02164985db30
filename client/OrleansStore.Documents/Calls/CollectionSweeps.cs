using System.Runtime.ExceptionServices;
using System.Text.Json;
using OrleansStore.Client;
using OrleansStore.Indexes;

namespace OrleansStore.Documents.Calls;

/// <summary>The calls that visit all documents of a collection while it stays in use.</summary>
internal sealed class CollectionSweeps<T>(DocumentCollection<T> documents)
    where T : class
{
    private const int MaxProblems = 100;
    private const int BatchSize = 256;

    private StoredCollection Stored => documents.Stored;

    public async Task<IndexReport> VerifyAsync(bool repair, CancellationToken cancellationToken)
    {
        var (count, missing, stale, unusable) = (0L, 0L, 0L, 0L);
        List<IndexProblem> examples = [];
        await foreach (var item in ScanAsync(cancellationToken).ConfigureAwait(false))
        {
            count++;
            try
            {
                documents.Codec.Read(item);
            }
            catch (UnreadableDocumentException unreadable)
            {
                unusable++;
                Note("", [new(unreadable.DocumentId, $"It cannot be read as a {typeof(T).Name}.")]);
            }
        }

        var schema = await Stored.LoadAsync(cancellationToken).ConfigureAwait(false);
        foreach (var index in schema.Status.Indexes.Where(static index => index.Phase == IndexPhase.Ready).Select(static index => index.Definition.Name))
        {
            var (before, cursor) = (missing + stale, (string?)null);
            do
            {
                (var absent, var surplus, cursor) = await Stored.VerifyAsync(index, cursor, cancellationToken).ConfigureAwait(false);
                (missing, stale) = (missing + absent.Length, stale + surplus.Length);
                Note(index, absent.Concat(surplus));
            }
            while (cursor is not null);

            if (repair && missing + stale > before)
            {
                await Stored.ChangeAsync(new() { Rebuild = index }, prefersNearby: false, cancellationToken).ConfigureAwait(false);
                await Stored.WaitForBuildsAsync(cancellationToken).ConfigureAwait(false);
            }
        }

        return new IndexReport(count, missing, stale, unusable, [.. examples]);

        void Note(string index, IEnumerable<DocumentProblem> problems) =>
            examples.AddRange(problems.Take(MaxProblems - examples.Count).Select(problem => new IndexProblem(index, problem.Id, problem.Message)));
    }

    public async Task<long> MigrateAsync(CancellationToken cancellationToken)
    {
        // Once all buckets refuse older versions, the scan sees every document that has one.
        await Stored.ChangeAsync(new() { MinVersion = documents.Codec.Shape.Version.Number }, prefersNearby: false, cancellationToken).ConfigureAwait(false);
        var schema = await Stored.DeclareAsync(prefersNearby: false, cancellationToken).ConfigureAwait(false);
        var (rewritten, failure) = (0L, (Exception?)null);
        var outdated = ScanAsync(cancellationToken).Where(item => IsOutdated(item, schema)).Select(static item => DocumentIds.Of(item.Key));
        await foreach (var batch in outdated.Chunk(BatchSize).ConfigureAwait(false))
        {
            await DocumentWriter<T>.ForEachAsync(batch, RewriteAsync, cancellationToken).ConfigureAwait(false);
        }

        if (failure is not null)
        {
            ExceptionDispatchInfo.Throw(failure);
        }

        foreach (var failed in Stored.FindFailed(await Stored.WaitForBuildsAsync(cancellationToken).ConfigureAwait(false)))
        {
            await documents.RebuildIndexAsync(failed.Status.Name, cancellationToken).ConfigureAwait(false);
        }

        await documents.WaitForIndexesAsync(cancellationToken).ConfigureAwait(false);
        return rewritten;

        async ValueTask RewriteAsync(string id, CancellationToken stop)
        {
            try
            {
                var document = await documents.UpdateAsync(id, static same => same, stop).ConfigureAwait(false);
                Interlocked.Add(ref rewritten, document is null ? 0 : 1);
            }
            catch (Exception refusal) when (refusal is UnreadableDocumentException or UniqueIndexException or ArgumentException or NotSupportedException)
            {
                // One document does not hold up the others.
                Interlocked.CompareExchange(ref failure, refusal, null);
            }
        }
    }

    /// <summary>Whether a stored value lacks a member of the value that the program would write in its place.</summary>
    private static bool Lacks(JsonElement stored, JsonElement written) => (stored.ValueKind, written.ValueKind) switch
    {
        (JsonValueKind.Undefined, _) => true,
        (JsonValueKind.Object, JsonValueKind.Object) => written.EnumerateObject().Any(member => Lacks(DocumentJson.Find(stored, member.Name), member.Value)),
        (JsonValueKind.Array, JsonValueKind.Array) => stored.EnumerateArray().Zip(written.EnumerateArray(), Lacks).Contains(true),
        _ => false,
    };

    private bool IsOutdated(StoreItem item, KnownSchema schema)
    {
        using var stored = DocumentJson.TryParse(item.Value);
        var (version, own) = (stored is null ? 0 : DocumentJson.VersionOf(stored.RootElement), documents.Codec.Shape.Version.Number);
        if (version != own)
        {
            return version < own;
        }

        try
        {
            using var written = DocumentJson.TryParse(documents.Codec.Write(documents.Codec.Read(item).Value, schema));
            return written is not null && Lacks(stored!.RootElement, written.RootElement);
        }
        catch (UnreadableDocumentException)
        {
            // Its rewrite reports it, after the other documents have been migrated.
            return true;
        }
    }

    private IAsyncEnumerable<StoreItem> ScanAsync(CancellationToken cancellationToken) =>
        Stored.Store.ScanAsync(ScanOptions.OfPrefix(Stored.Keys.Documents) with { Consistency = ReadConsistency.Linearizable }, cancellationToken);
}
