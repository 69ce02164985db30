using System.Collections.Immutable;

namespace OrleansStore.Client.Pipeline;

/// <summary>Where the keys of a view are in its store.</summary>
/// <param name="Client">An object that all views of one client share, and no others.</param>
/// <param name="Keyspace">The name of the keyspace; null below an application's own <see cref="IStore"/>, which does not tell it.</param>
internal sealed record StorePlace(object Client, string? Keyspace)
{
    /// <summary>All namespaces of the view as one; null if there is none.</summary>
    public StoreNamespace? Namespace { get; init; }

    /// <summary>The locks that protect every write of the view.</summary>
    public ImmutableArray<LockToken> Locks { get; init; } = [];

    public static StorePlace Of(IStore store) => store is IForwardingStore own ? own.Transport.Place : new(store, Keyspace: null);

    /// <summary>Returns a key of the store as the view names it. A key outside its namespace stays as it is.</summary>
    public StoreKey Localize(StoreKey key) => Namespace is { } space && space.Contains(key) ? space.Strip(key) : key;
}
