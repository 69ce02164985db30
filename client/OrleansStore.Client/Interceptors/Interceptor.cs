using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client.Interceptors;

/// <summary>A view of a store that passes every request on. A derived class overrides only the requests that it changes.</summary>
internal abstract class Interceptor(IStore store) : IForwardingStore, ITransport
{
    public ITransport Transport => this;

    public TimeProvider LockClock => LockExtensions.SourceOf(store).LockClock;

    public TimeProvider LeaseClock => LeaseExtensions.SourceOf(store).LeaseClock;

    public ClientSettings Settings => Next.Settings;

    public virtual StorePlace Place => Next.Place;

    public virtual FileScope Files => Next.Files;

    /// <summary>False unless the view handles batches itself, so that none can bypass it.</summary>
    public virtual bool SupportsBatches => false;

    private IStore Inner => store;

    protected ITransport Next { get; } = store is IForwardingStore own ? own.Transport : new CustomStoreTransport(store);

    /// <summary>Returns a view with the keyspace, locks and session of the given one, but with the keys of all namespaces.</summary>
    public static IStore LeaveNamespaces(IStore view) => view is IForwardingStore { Transport: Interceptor { Place.Namespace: not null } interceptor }
        ? interceptor.WrapWithoutNamespace(LeaveNamespaces(interceptor.Inner))
        : view;

    public IStore InKeyspace(string name) => Wrap(store.InKeyspace(name));

    public virtual ValueTask<T> ExecuteAsync<T>(UnaryRequest<T> request, CancellationToken cancellationToken) => Next.ExecuteAsync(request, cancellationToken);

    public virtual IAsyncEnumerable<T> StreamAsync<T>(StreamRequest<T> request, CancellationToken cancellationToken) =>
        Next.StreamAsync(request, cancellationToken);

    /// <summary>Creates the same view of another store.</summary>
    protected abstract IStore Wrap(IStore other);

    protected virtual IStore WrapWithoutNamespace(IStore other) => Wrap(other);
}
