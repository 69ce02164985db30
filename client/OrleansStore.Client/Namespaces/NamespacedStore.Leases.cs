using System.Collections.Immutable;

namespace OrleansStore.Client.Namespaces;

/// <content>Leases are the store's: one lease may have records of several namespaces, of which each view shows its own.</content>
internal sealed partial class NamespacedStore
{
    public TimeProvider LeaseClock => Leases.LeaseClock;

    private ILeaseSource Leases => LeaseExtensions.SourceOf(store);

    public ValueTask<LeaseId> MakeLeaseAsync(TimeSpan timeToLive, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Leases.MakeLeaseAsync(timeToLive, timeout, cancellationToken);

    public ValueTask<bool> KeepLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Leases.KeepLeaseAsync(lease, timeout, cancellationToken);

    public ValueTask<ImmutableArray<bool?>> KeepLeasesAsync(ImmutableArray<LeaseId> leases, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Leases.KeepLeasesAsync(leases, timeout, cancellationToken);

    public ValueTask<bool> KeepLeaseWithOthersAsync(LeaseId lease, TimeSpan timeout, CancellationToken cancellationToken) =>
        Leases.KeepLeaseWithOthersAsync(lease, timeout, cancellationToken);

    public ValueTask<bool> EndLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Leases.EndLeaseAsync(lease, timeout, cancellationToken);

    public async ValueTask<LeaseState?> FindLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var state = await Leases.FindLeaseAsync(lease, timeout, cancellationToken).ConfigureAwait(false);
        return state is null ? null : state with { Keys = [.. state.Keys.Where(IsOwn).Select(space.Strip)] };
    }

    public IAsyncEnumerable<ListedLease> ScanLeasesAsync(CancellationToken cancellationToken) => Leases.ScanLeasesAsync(cancellationToken);

    private bool IsOwn(StoreKey key) =>
        key.Namespace == NamespaceId.Default && key.Bytes.Length > space.Prefix.Length && key.Bytes.Span.StartsWith(space.Prefix.Span);
}
