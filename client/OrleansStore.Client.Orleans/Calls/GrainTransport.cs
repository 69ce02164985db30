using OrleansStore.Client.Deletions;
using OrleansStore.Client.Pipeline;
using OrleansStore.Client.Retries;
using OrleansStore.Contract.Collections;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Requests;
using OrleansStore.Indexes;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Translates the requests of one keyspace to calls of a router.</summary>
/// <param name="store">The store that owns this transport.</param>
/// <param name="client">The router.</param>
/// <param name="settings">The settings of the client.</param>
internal sealed class GrainTransport(IForwardingStore store, RouterClient client, ClientSettings settings) : ITransport
{
    private readonly GrainCoordination _coordination = new(store, client);
    private readonly GrainBatches _batches = new(client);

    public ClientSettings Settings => settings;

    public StorePlace Place => new(settings, client.Routers.KeyspaceName);

    public FileScope Files { get; } = new(new GrainFiles(client));

    public bool SupportsBatches => true;

    public ValueTask<T> ExecuteAsync<T>(UnaryRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.Get { Options.Revision: { } revision } get => get.Return<T>(GetPastAsync(get.Key, revision, get.Options!, cancellationToken)),
        Request.Get get => get.Return<T>(GetAsync(get, cancellationToken)),
        Request.GetBatch get => get.Return<T>(_batches.GetAsync(get, cancellationToken)),
        Request.PutBatch put => put.Return<T>(_batches.PutAsync(put, cancellationToken)),
        Request.Commit { Options: var options } commit => commit.Return<T>(client.CommitAsync(
            options is { OmitRevision: true } ? commit.Transaction.WithoutRevision() : commit.Transaction,
            options?.IdempotencyKey, options?.Timeout, options?.Seen, cancellationToken)),
        Request.GetOutcome { Options.Keyspace: { } keyspace } get =>
            get.Return<T>(store.InKeyspace(keyspace).GetOutcomeAsync(get.Key, get.Id, get.Options! with { Keyspace = null }, cancellationToken)),
        Request.GetOutcome get => get.Return<T>(GetOutcomeAsync(get, cancellationToken)),
        Request.DeletePrefix delete => delete.Return<T>(DeletePrefixAsync(delete, cancellationToken)),
        Request.Count count => count.Return<T>(CountAsync(count.Options, cancellationToken)),
        Request.QueryIndex query => query.Return<T>(QueryAsync(query, query.Options ?? ReadOptions.Default, cancellationToken)),
        Request.Collection change => change.Return<T>(
            RunAsync(ChangeCollection.Of(change.Name, change.Change, change.PrefersNearby), static status => status.ToStatus(), cancellationToken)),
        Request.ListCollections list =>
            list.Return<T>(RunAsync(new ListCollections(list.Prefix, list.Start, list.Limit), static page => page.ToPage(), cancellationToken)),
        Request.VerifyIndex verify =>
            verify.Return<T>(RunAsync(new VerifyIndex(verify.Name, verify.Index, verify.Cursor), static page => page.ToDifferences(), cancellationToken)),
        Request.Queue queue => queue.Return<T>(client.CallQueueAsync(queue.Call, cancellationToken)),
        _ => _coordination.ExecuteAsync(request, cancellationToken),
    };

    public IAsyncEnumerable<T> StreamAsync<T>(StreamRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.Scan { Options: var options } => (IAsyncEnumerable<T>)Pages.ReadAsync<ReadOnlyMemory<byte>?, StoreItem>(
            (start, end) => ReadPageAsync(options, start ?? default, end), keepsContext: true, cancellationToken, options.Limit),
        Request.Watch watch => (IAsyncEnumerable<T>)new GrainWatch(client.Routers, client.Retries, watch.Target).RunAsync(cancellationToken),
        _ => _coordination.StreamAsync(request, cancellationToken),
    };

    private static ScanRequest ScanOf(ScanOptions options) => new(
        NamespaceId.Default, options.Prefix, options.Start, options.End, options.LimitedPageSize, ScanRequest.MaxPageBytes, options.IncludeValues,
        options.Consistency)
    {
        Moment = options.Moment,
        IsDescending = options.Descending,
    };

    /// <summary>Runs an idempotent request whose failures are never part of its result.</summary>
    private ValueTask<TResult> RunAsync<TAnswer, TResult>(RouterRequest<TAnswer> request, Func<TAnswer, TResult> read, CancellationToken cancellationToken)
        where TAnswer : class => client.RunAsync(
        (request, read),
        static (router, call, time) => router.ExecuteAsync(call.request, time),
        static (call, answer) => Attempt<TResult>.Answered(call.read(answer)),
        timeout: null, cancellationToken: cancellationToken);

    private ValueTask<IndexPage> QueryAsync(Request.QueryIndex request, ReadOptions options, CancellationToken cancellationToken) => client.RunAsync(
        new QueryDocuments(
            request.Name, QueryJson.Write(request.Query),
            RouterClient.TermsOf(options.Consistency, options.MaxStaleness, options.Seen) ?? new ReadTerms { Consistency = options.Consistency }),
        static (router, query, time) => router.ExecuteAsync(query, time),
        static (_, page) => Attempt<IndexPage>.Answered(page.ToPage()),
        options.Timeout, options.Seen, cancellationToken: cancellationToken);

    private ValueTask<RecordCount> CountAsync(ScanOptions options, CancellationToken cancellationToken) => client.RunAsync(
        new CountRecords(
            ScanOf(options with { Descending = false }),
            RouterClient.TermsOf(options.Consistency, options.MaxStaleness, options.Seen) ?? new ReadTerms { Consistency = options.Consistency }),
        static (router, count, time) => router.ExecuteAsync(count, time),
        static (count, answer) => Verdicts.OfPage(count.Scan, answer.Page, new RecordCount(answer.Count, answer.Revision)),
        options.Timeout, options.Seen, cancellationToken: cancellationToken);

    private ValueTask<StoreItem?> GetAsync(Request.Get request, CancellationToken cancellationToken) => client.RunAsync(
        (request.Key, Options: request.Options ?? ReadOptions.Default),
        static (router, get, time) =>
            RouterClient.TermsOf(get.Options.Consistency, get.Options.MaxStaleness, get.Options.Seen, get.Options.PrefersNearby) is { } terms
            ? router.ReadAsync(get.Key, terms, time)
            : router.ReadAsync(get.Key, get.Options.Consistency, time),
        static (_, result) => Verdicts.OfGet(result),
        request.Options?.Timeout, request.Options?.Seen, cancellationToken: cancellationToken);

    private async ValueTask<StoreItem?> GetPastAsync(StoreKey key, Revision revision, ReadOptions options, CancellationToken cancellationToken)
    {
        var range = KeyRange.Of(key);
        var scan = new ScanRequest(range.Namespace, default, range.Start, range.End, limit: 1, consistency: options.Consistency)
        {
            Moment = ReadMoment.At(revision),
        };
        return (await client.ReadPageAsync(scan, options, maxStaleness: null, cancellationToken)).Records is [var record] ? StoreItems.Of(record) : null;
    }

    private ValueTask<OutcomeResult> GetOutcomeAsync(Request.GetOutcome request, CancellationToken cancellationToken) => client.RunAsync(
        request,
        static (router, get, time) => router.GetOutcomeAsync(get.Key, get.Id, get.Options?.FirstSentTime, time),
        static (_, result) => Verdicts.OfOutcome(result),
        request.Options?.Timeout, request.Options?.Seen, cancellationToken: cancellationToken);

    // Each step is idempotent: its id ensures that each record is removed and counted once.
    private ValueTask<DeletePrefixOutcome> DeletePrefixAsync(Request.DeletePrefix request, CancellationToken cancellationToken) =>
        PrefixRun.RunAsync(request.Prefix, request.Options, step => client.RunAsync(
            step,
            static (router, deletion, time) => router.DeletePrefixAsync(deletion, time),
            static (_, result) => Verdicts.OfDeletion(result),
            request.Options.Timeout, request.Options.Seen, cancellationToken: cancellationToken));

    private async ValueTask<(IReadOnlyList<StoreItem> Items, ReadOnlyMemory<byte>? Next)> ReadPageAsync(
        ScanOptions options, ReadOnlyMemory<byte> start, CancellationToken cancellationToken)
    {
        var page = await client.ReadPageAsync(ScanOf(options).ContinueAt(start), options, options.MaxStaleness, cancellationToken);
        if (page.IncompleteBuckets > 0)
        {
            options.OnHistoryGap?.Invoke(new HistoryGap(page.IncompleteBuckets, page.OldestTime));
        }

        // A null array would convert to an empty cursor, not to a null one.
        return ([.. page.Records.Select(StoreItems.Of)], page.Next is { } next ? next : default(ReadOnlyMemory<byte>?));
    }
}
