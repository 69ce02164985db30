using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client.Interceptors;

/// <summary>Adds the prefix of a namespace to the keys and lock names in requests, and removes it from results.</summary>
/// <remarks>Leases belong to the whole store. One lease may have records in several namespaces, and each view shows only its own.</remarks>
internal sealed class NamespaceInterceptor(IStore store, StoreNamespace space) : Interceptor(store)
{
    public override FileScope Files => Next.Files with { Prefix = Next.Files.Prefix + PathPrefix };

    public override bool SupportsBatches => Next.SupportsBatches;

    private string PathPrefix => Encoding.ASCII.GetString(space.Prefix.Span);

    public override ValueTask<T> ExecuteAsync<T>(UnaryRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.Get get => get.Return<T>(GetAsync(get, cancellationToken)),
        Request.Commit commit => commit.Return<T>(CommitAsync(commit, cancellationToken)),
        Request.GetBatch get => get.Return<T>(GetAsync(get, cancellationToken)),
        Request.PutBatch put => put.Return<T>(Next.ExecuteAsync(put with { Puts = [.. put.Puts.Select(Qualify)] }, cancellationToken)),
        Request.GetOutcome get => get.Return<T>(Next.ExecuteAsync(get with { Key = space.Qualify(get.Key) }, cancellationToken)),
        Request.DeletePrefix delete =>
            delete.Return<T>(Next.ExecuteAsync(delete with { Prefix = Bound(delete.Prefix, StoreLimits.MaxKeyBytes) }, cancellationToken)),
        Request.Count count => count.Return<T>(Next.ExecuteAsync(new Request.Count(Qualify(count.Options)), cancellationToken)),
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
            .StreamAsync(new Request.ListLocks(Bound(list.Prefix, StoreLimits.MaxLockNameBytes)), cancellationToken)
            .Where(listed => IsOwn(listed.Name))
            .Select(listed => listed with { Name = space.Strip(listed.Name) }),
        _ => Next.StreamAsync(request, cancellationToken),
    };

    protected override IStore Wrap(IStore other) => new NamespaceInterceptor(other, space);

    private async ValueTask<StoreItem?> GetAsync(Request.Get get, CancellationToken cancellationToken) =>
        await Next.ExecuteAsync(get with { Key = space.Qualify(get.Key) }, cancellationToken).ConfigureAwait(false) is { } item
            ? item with { Key = get.Key }
            : null;

    private async ValueTask<BatchedRead[]> GetAsync(Request.GetBatch get, CancellationToken cancellationToken)
    {
        var reads = await Next.ExecuteAsync(get with { Keys = [.. get.Keys.Select(space.Qualify)] }, cancellationToken).ConfigureAwait(false);
        return [.. reads.Select((read, index) => read.Item is { } item ? read with { Item = item with { Key = get.Keys[index] } } : read)];
    }

    private async ValueTask<LeaseState?> FindLeaseAsync(Request.FindLease find, CancellationToken cancellationToken) =>
        await Next.ExecuteAsync(find, cancellationToken).ConfigureAwait(false) is { } state
            ? state with { Keys = [.. state.Keys.Where(IsOwn).Select(space.Strip)] }
            : null;

    private async ValueTask<WriteOutcome> CommitAsync(Request.Commit commit, CancellationToken cancellationToken)
    {
        var transaction = commit.Transaction;
        var qualified = new Transaction(
            [.. transaction.Guards.Select(guard => Qualify(guard).In(guard.Keyspace))],
            [.. transaction.Operations.Select(operation => Qualify(operation).In(operation.Keyspace))],
            transaction.HasOtherwise ? [.. transaction.Otherwise.Select(operation => Qualify(operation).In(operation.Keyspace))] : default,
            StoreLimits.MaxValueBytes);
        var outcome = await Next.ExecuteAsync(commit with { Transaction = qualified }, cancellationToken).ConfigureAwait(false);
        return outcome is WriteOutcome.Applied { Results.IsEmpty: false } applied
            ? applied with { Results = [.. applied.Results.Select(Strip)] }
            : outcome.WithKeyOf(transaction);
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
                range.Namespace, Bound(request.Prefix, StoreLimits.MaxKeyBytes), Bound(range.Start, StoreLimits.MaxKeyBytes + 1),
                range.End.IsEmpty ? default : Bound(range.End, StoreLimits.MaxKeyBytes + 1));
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

    private bool IsOwn(StoreKey key) =>
        key.Namespace == NamespaceId.Default && key.Bytes.Length > space.Prefix.Length && key.Bytes.Span.StartsWith(space.Prefix.Span);

    private StepOutcome Strip(StepOutcome result) =>
        result.Items.IsEmpty ? result : result with { Items = [.. result.Items.Select(item => item with { Key = space.Strip(item.Key) })] };

    private ScanOptions Qualify(ScanOptions options) => options with
    {
        Prefix = Bound(options.Prefix, StoreLimits.MaxKeyBytes),
        Start = StartAt(options.Start),
        End = options.End.IsEmpty ? default : Bound(options.End, StoreLimits.MaxKeyBytes + 1),
    };

    private KeyRange Qualify(KeyRange range) =>
        KeyRange.Of(range.Namespace, space.Prefix, StartAt(range.Start), range.End.IsEmpty ? default : Bound(range.End, StoreLimits.MaxKeyBytes + 1));

    // A key equal to the prefix is outside the namespace, whose keys have at least one more byte.
    private byte[] StartAt(ReadOnlyMemory<byte> start) => start.IsEmpty ? space.Join([0]) : Bound(start, StoreLimits.MaxKeyBytes + 1);

    private Guard Qualify(Guard guard)
    {
        if (guard.Range is { } range)
        {
            return guard.Over(Qualify(range));
        }

        if (guard.Kind == GuardKind.HoldsLock)
        {
            // The token already contains the full name of the lock.
            return guard;
        }

        var key = space.Qualify(guard.Key);
        return guard.Kind switch
        {
            GuardKind.Exists => Guard.Exists(key),
            GuardKind.NotExists => Guard.NotExists(key),
            GuardKind.RevisionIn => Guard.RevisionIn(key, guard.Revisions.AsSpan()),
            GuardKind.RevisionNotIn => Guard.RevisionNotIn(key, guard.Revisions.AsSpan()),
            GuardKind.ValueEquals => Guard.ValueEquals(key, guard.Value),
            GuardKind.Compare when guard.Field == CompareField.Value => Guard.Compare(key, guard.Operator, guard.Value),
            GuardKind.Compare when guard.Field == CompareField.Lease => Guard.CompareLease(key, guard.Operator, guard.Lease),
            GuardKind.Compare => Guard.Compare(key, guard.Field, guard.Operator, guard.Number),
            GuardKind.CompareRange when guard.Field == CompareField.Value => Guard.CompareRange(key, guard.Operator, guard.Value),
            GuardKind.CompareRange when guard.Field == CompareField.Lease => Guard.CompareRangeLease(key, guard.Operator, guard.Lease),
            GuardKind.CompareRange => Guard.CompareRange(key, guard.Field, guard.Operator, guard.Number),
            _ => throw new ArgumentException($"A guard of kind {guard.Kind} cannot be used in a namespace.", nameof(guard)),
        };
    }

    private Operation Qualify(Operation operation) => operation.Kind == OperationKind.Lock
        ? throw new ArgumentException($"An operation of kind {operation.Kind} cannot be used in a namespace.", nameof(operation))
        : operation.Range is { } range ? operation.Over(Qualify(range))
        : operation.Key.Namespace.BelongsToFiles ? Qualify(operation.ToStep()).ToOperation()
        : operation.WithKey(space.Qualify(operation.Key)).In(null);

    // An upload already has its whole path.
    private FileStep Qualify(FileStep step) => step switch
    {
        FileStep.Move move => new FileStep.Move(FileScope.CheckPath(PathPrefix + move.Source), FileScope.CheckPath(PathPrefix + move.Target)),
        FileStep.Delete delete => new FileStep.Delete(FileScope.CheckPath(PathPrefix + delete.Path)),
        _ => step,
    };

    private byte[] Bound(ReadOnlyMemory<byte> bytes, int maxBytes)
    {
        var limit = maxBytes - space.Prefix.Length;
        return bytes.Length <= limit
            ? space.Join(bytes.Span)
            : throw new ArgumentException($"The prefix or range bound has {bytes.Length} bytes, but this namespace allows at most {limit}.", nameof(bytes));
    }
}
