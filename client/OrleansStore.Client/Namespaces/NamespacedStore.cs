using System.Collections.Immutable;
using System.Runtime.CompilerServices;

namespace OrleansStore.Client.Namespaces;

/// <summary>A view of the keys of one namespace. It adds the prefix to keys in requests and removes it from keys in results.</summary>
internal sealed partial class NamespacedStore(IStore store, StoreNamespace space) : IStore, ILockSource, ILeaseSource
{
    public TimeProvider LockClock => Locks.LockClock;

    private ILockSource Locks => LockExtensions.SourceOf(store);

    public ValueTask<LockPlace?> TakeLockAsync(StoreKey name, LockOptions options, bool waits, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Locks.TakeLockAsync(space.Qualify(name), options, waits, timeout, cancellationToken);

    public ValueTask<LockStanding> KeepLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Locks.KeepLockAsync(place, timeout, cancellationToken);

    public ValueTask<bool> ReleaseLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Locks.ReleaseLockAsync(place, timeout, cancellationToken);

    public ValueTask<LockInfo?> FindLockAsync(StoreKey name, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Locks.FindLockAsync(space.Qualify(name), timeout, cancellationToken);

    public IStore InKeyspace(string name) => new NamespacedStore(store.InKeyspace(name), space);

    public IAsyncEnumerable<ListedLock> ScanLocksAsync(ReadOnlyMemory<byte> prefix, CancellationToken cancellationToken) =>
        Locks.ScanLocksAsync(Bound(prefix, StoreLimits.MaxLockNameBytes), cancellationToken)
            .Where(listed => IsOwn(listed.Name))
            .Select(listed => listed with { Name = space.Strip(listed.Name) });

    public async ValueTask<StoreItem?> GetAsync(StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default)
    {
        var item = await store.GetAsync(space.Qualify(key), options, cancellationToken).ConfigureAwait(false);
        return item is null ? null : item with { Key = key };
    }

    public async ValueTask<WriteOutcome> CommitAsync(Transaction transaction, WriteOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        var qualified = new Transaction(
            [.. transaction.Guards.Select(guard => Qualify(guard).In(guard.Keyspace))],
            [.. transaction.Operations.Select(operation => Qualify(operation).In(operation.Keyspace))],
            transaction.HasOtherwise ? [.. transaction.Otherwise.Select(operation => Qualify(operation).In(operation.Keyspace))] : default,
            StoreLimits.MaxValueBytes);
        var outcome = await store.CommitAsync(qualified, options, cancellationToken).ConfigureAwait(false);
        return outcome is WriteOutcome.Applied { Results.IsEmpty: false } applied ? applied with { Results = [.. applied.Results.Select(Strip)] } : outcome;
    }

    public async IAsyncEnumerable<StoreItem> ScanAsync(ScanOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        options ??= new ScanOptions();
        var qualified = options with
        {
            Prefix = Bound(options.Prefix, StoreLimits.MaxKeyBytes),
            Start = options.Start.IsEmpty ? default : Bound(options.Start, StoreLimits.MaxKeyBytes + 1),
            End = options.End.IsEmpty ? default : Bound(options.End, StoreLimits.MaxKeyBytes + 1),
        };
        await foreach (var item in store.ScanAsync(qualified, cancellationToken).ConfigureAwait(options.HasCallback))
        {
            // A key equal to the prefix is outside the namespace, whose keys have at least one more byte.
            if (item.Key.Bytes.Length > space.Prefix.Length)
            {
                yield return item with { Key = space.Strip(item.Key) };
            }
        }
    }

    public ValueTask<DeletePrefixOutcome> DeletePrefixAsync(
        ReadOnlyMemory<byte> prefix, DeletePrefixOptions? options = null, CancellationToken cancellationToken = default) =>
        store.DeletePrefixAsync(Bound(prefix, StoreLimits.MaxKeyBytes), options, cancellationToken);

    public async IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        var range = request.Range;
        var qualified = range.IsOneKey
            ? WatchRequest.ForKey(space.Qualify(new StoreKey(range.Namespace, range.Start)))
            : WatchRequest.ForRange(
                range.Namespace, Bound(request.Prefix, StoreLimits.MaxKeyBytes), Bound(range.Start, StoreLimits.MaxKeyBytes + 1),
                range.End.IsEmpty ? default : Bound(range.End, StoreLimits.MaxKeyBytes + 1));
        qualified = qualified with
        {
            From = request.From,
            Initial = request.Initial,
            IncludeValues = request.IncludeValues,
            IncludePrevious = request.IncludePrevious,
            ReportOutages = request.ReportOutages,
        };
        await foreach (var told in store.WatchAsync(qualified, cancellationToken).ConfigureAwait(false))
        {
            if (told.Changes is not { } changes)
            {
                yield return told;
            }
            else if (changes.Changes.RemoveAll(change => change.Key.Bytes.Length <= space.Prefix.Length) is { IsEmpty: false } own)
            {
                yield return told with { Changes = changes with { Changes = ImmutableArray.CreateRange(own, Strip) } };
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

    public ValueTask<OutcomeResult> GetOutcomeAsync(
        StoreKey key, RequestId requestId, OutcomeOptions? options = null, CancellationToken cancellationToken = default) =>
        store.GetOutcomeAsync(space.Qualify(key), requestId, options, cancellationToken);

    private StepOutcome Strip(StepOutcome result) =>
        result.Items.IsEmpty ? result : result with { Items = [.. result.Items.Select(item => item with { Key = space.Strip(item.Key) })] };

    private Guard Qualify(Guard guard)
    {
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
            _ => throw new ArgumentException($"{guard.Kind} is no kind of guard that this release knows.", nameof(guard)),
        };
    }

    private Operation Qualify(Operation operation)
    {
        var key = space.Qualify(operation.Key);
        return operation.Kind switch
        {
            OperationKind.Put => Operation.Put(key, operation.Value, operation.ContentType, operation.Expiry, operation.Owner, operation.Flags),
            OperationKind.Delete => Operation.Delete(key),
            OperationKind.Get => Operation.Get(key),
            OperationKind.GetRange => operation.Limit == 0 ? Operation.CountRange(key) : Operation.GetRange(key, operation.Limit),
            OperationKind.DeleteRange => Operation.DeleteRange(key, operation.Limit),
            OperationKind.Increment => Operation.Increment(key, operation.By, operation.Min, operation.Max),
            _ => throw new ArgumentException($"{operation.Kind} is no kind of operation that this release knows.", nameof(operation)),
        };
    }

    private byte[] Bound(ReadOnlyMemory<byte> bytes, int maxBytes)
    {
        var room = maxBytes - space.Prefix.Length;
        return bytes.Length <= room
            ? space.Join(bytes.Span)
            : throw new ArgumentException($"A bound of this namespace has at most {room} bytes.", nameof(bytes));
    }
}
