using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using OrleansStore.Client.Pipeline;
using OrleansStore.Indexes;

namespace OrleansStore.Client.Interceptors;

/// <summary>Adds the prefix of a namespace to the keys and lock names in requests, and removes it from results.</summary>
/// <remarks>Leases belong to the whole store. One lease may have records in several namespaces, and each view shows only its own.</remarks>
internal sealed class NamespaceInterceptor(IStore store, StoreNamespace space) : Interceptor(store)
{
    public override StorePlace Place => Next.Place with { Namespace = Next.Place.Namespace?.Nest(space) ?? space };

    public override FileScope Files => Next.Files with { Prefix = Next.Files.Prefix + space.PathPrefix };

    public override bool SupportsBatches => Next.SupportsBatches;

    public override ValueTask<T> ExecuteAsync<T>(UnaryRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.Get get => get.Return<T>(GetAsync(get, cancellationToken)),
        Request.Commit commit => commit.Return<T>(CommitAsync(commit, cancellationToken)),
        Request.GetBatch get => get.Return<T>(GetAsync(get, cancellationToken)),
        Request.PutBatch put => put.Return<T>(Next.ExecuteAsync(put with { Puts = [.. put.Puts.Select(space.Qualify)] }, cancellationToken)),
        Request.GetOutcome get => get.Return<T>(Next.ExecuteAsync(get with { Key = space.Qualify(get.Key) }, cancellationToken)),
        Request.DeletePrefix delete =>
            delete.Return<T>(Next.ExecuteAsync(delete with { Prefix = space.Bound(delete.Prefix, StoreLimits.MaxKeyBytes) }, cancellationToken)),
        Request.Count count => count.Return<T>(Next.ExecuteAsync(new Request.Count(Qualify(count.Options)), cancellationToken)),
        Request.Collection change => change.Return<T>(ChangeAsync(change, cancellationToken)),
        Request.ListCollections list => list.Return<T>(ListAsync(list, cancellationToken)),
        Request.QueryIndex query => query.Return<T>(QueryAsync(query, cancellationToken)),
        Request.VerifyIndex verify => verify.Return<T>(Next.ExecuteAsync(verify with { Name = space.PathPrefix + verify.Name }, cancellationToken)),
        Request.PutDocuments put => put.Return<T>(Next.ExecuteAsync(put with { Name = space.PathPrefix + put.Name }, cancellationToken)),
        Request.Queue { Call: var call } queue =>
            queue.Return<T>(Next.ExecuteAsync(new Request.Queue(call with { Name = space.PathPrefix + call.Name }), cancellationToken)),
        Request.TakeLock take => take.Return<T>(Next.ExecuteAsync(take with { Name = space.Qualify(take.Name) }, cancellationToken)),
        Request.FindLock find => find.Return<T>(Next.ExecuteAsync(find with { Name = space.Qualify(find.Name) }, cancellationToken)),
        Request.FindLease find => find.Return<T>(FindLeaseAsync(find, cancellationToken)),
        _ => Next.ExecuteAsync(request, cancellationToken),
    };

    public override IAsyncEnumerable<T> StreamAsync<T>(StreamRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.Scan scan => (IAsyncEnumerable<T>)ScanOwnAsync(scan.Options, cancellationToken),
        Request.Watch watch => (IAsyncEnumerable<T>)WatchOwnAsync(watch.Target, cancellationToken),
        Request.ListLocks list => (IAsyncEnumerable<T>)Next
            .StreamAsync(new Request.ListLocks(space.Bound(list.Prefix, StoreLimits.MaxLockNameBytes)), cancellationToken)
            .Where(listed => IsOwn(listed.Name))
            .Select(listed => listed with { Name = space.Strip(listed.Name) }),
        _ => Next.StreamAsync(request, cancellationToken),
    };

    protected override IStore Wrap(IStore other) => new NamespaceInterceptor(other, space);

    protected override IStore WrapWithoutNamespace(IStore other) => other;

    private async ValueTask<StoreItem?> GetAsync(Request.Get get, CancellationToken cancellationToken) =>
        await Next.ExecuteAsync(get with { Key = space.Qualify(get.Key) }, cancellationToken).ConfigureAwait(false) is { } item
            ? item with { Key = get.Key }
            : null;

    private async ValueTask<BatchedRead[]> GetAsync(Request.GetBatch get, CancellationToken cancellationToken)
    {
        var reads = await Next.ExecuteAsync(get with { Keys = [.. get.Keys.Select(space.Qualify)] }, cancellationToken).ConfigureAwait(false);
        return [.. reads.Select((read, index) => read.Item is { } item ? read with { Item = item with { Key = get.Keys[index] } } : read)];
    }

    private async ValueTask<CollectionStatus> ChangeAsync(Request.Collection change, CancellationToken cancellationToken) =>
        await Next.ExecuteAsync(change with { Name = space.PathPrefix + change.Name }, cancellationToken).ConfigureAwait(false) with { Name = change.Name };

    private async ValueTask<CollectionPage> ListAsync(Request.ListCollections list, CancellationToken cancellationToken)
    {
        var prefix = space.PathPrefix;
        var qualified = list with { Prefix = prefix + list.Prefix, Start = list.Start is null ? null : prefix + list.Start };
        var page = await Next.ExecuteAsync(qualified, cancellationToken).ConfigureAwait(false);
        return new([.. page.Collections.Select(status => status with { Name = status.Name[prefix.Length..] })], page.Next?[prefix.Length..]);
    }

    private async ValueTask<IndexPage> QueryAsync(Request.QueryIndex query, CancellationToken cancellationToken)
    {
        var page = await Next.ExecuteAsync(query with { Name = space.PathPrefix + query.Name }, cancellationToken).ConfigureAwait(false);
        return page with
        {
            Documents = [.. page.Documents.Select(record => record with { Key = space.Strip(record.Key) })],
            Guard = page.Guard is { } guard ? space.Strip(guard) : null,
        };
    }

    private async ValueTask<LeaseState?> FindLeaseAsync(Request.FindLease find, CancellationToken cancellationToken) =>
        await Next.ExecuteAsync(find, cancellationToken).ConfigureAwait(false) is { } state
            ? state with { Keys = [.. state.Keys.Where(IsOwn).Select(space.Strip)] }
            : null;

    private async ValueTask<WriteOutcome> CommitAsync(Request.Commit commit, CancellationToken cancellationToken)
    {
        var transaction = commit.Transaction;
        var qualified = new Transaction(
            [.. transaction.Guards.Select(space.Qualify)],
            [.. transaction.Operations.Select(space.Qualify)],
            transaction.HasOtherwise ? [.. transaction.Otherwise.Select(space.Qualify)] : default,
            StoreLimits.MaxValueBytes);
        try
        {
            var outcome = await Next.ExecuteAsync(commit with { Transaction = qualified }, cancellationToken).ConfigureAwait(false);
            return outcome is WriteOutcome.Applied { Results.IsEmpty: false } applied
                ? applied with { Results = [.. applied.Results.Select(Strip)] }
                : outcome.WithKeyOf(transaction);
        }
        catch (OutcomeUnknownException unknown)
        {
            throw unknown.WithKeyOf(transaction);
        }
    }

    private async IAsyncEnumerable<StoreItem> ScanOwnAsync(ScanOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var item in Next.StreamAsync(new Request.Scan(Qualify(options)), cancellationToken).ConfigureAwait(options.HasCallback))
        {
            // An application's own store may ignore the start.
            if (item.Key.Bytes.Length > space.Prefix.Length)
            {
                yield return item with { Key = space.Strip(item.Key) };
            }
        }
    }

    private async IAsyncEnumerable<WatchEvent> WatchOwnAsync(WatchRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var range = request.Range;
        var qualified = range.IsOneKey
            ? WatchRequest.ForKey(space.Qualify(new StoreKey(range.Namespace, range.Start)))
            : WatchRequest.ForRange(
                range.Namespace, space.Bound(request.Prefix, StoreLimits.MaxKeyBytes), space.Bound(range.Start, StoreLimits.MaxKeyBytes + 1),
                range.End.IsEmpty ? default : space.Bound(range.End, StoreLimits.MaxKeyBytes + 1));
        qualified = qualified with
        {
            From = request.From,
            FromRevision = request.FromRevision,
            Initial = request.Initial,
            IncludeValues = request.IncludeValues,
            IncludePrevious = request.IncludePrevious,
            ReportOutages = request.ReportOutages,
        };
        await foreach (var received in Next.StreamAsync(new Request.Watch(qualified), cancellationToken).ConfigureAwait(false))
        {
            if (received.Changes is not { } changes)
            {
                yield return received;
            }
            else if (changes.Changes.RemoveAll(change => change.Key.Bytes.Length <= space.Prefix.Length) is { IsEmpty: false } own)
            {
                yield return received with { Changes = changes with { Changes = ImmutableArray.CreateRange(own, Strip) } };
            }
        }
    }

    private RecordChange Strip(RecordChange change)
    {
        var key = space.Strip(change.Key);
        return change with
        {
            Key = key,
            Record = change.Record is { } record ? record with { Key = key } : null,
            Previous = change.Previous is { } previous ? previous with { Key = key } : null
        };
    }

    private bool IsOwn(StoreKey key) => key.Namespace == NamespaceId.Default && space.Contains(key);

    private StepOutcome Strip(StepOutcome result) =>
        result.Items.IsEmpty ? result : result with { Items = [.. result.Items.Select(item => item with { Key = space.Strip(item.Key) })] };

    private ScanOptions Qualify(ScanOptions options) => options with
    {
        Prefix = space.Bound(options.Prefix, StoreLimits.MaxKeyBytes),
        Start = space.StartAt(options.Start),
        End = options.End.IsEmpty ? default : space.Bound(options.End, StoreLimits.MaxKeyBytes + 1),
    };
}
