using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>Administration of keyspaces through an <see cref="IStore"/>, such as an injected one.</summary>
public static class KeyspaceExtensions
{
    /// <summary>Creates or updates a keyspace, as <see cref="HttpStore.CreateKeyspaceAsync"/> does.</summary>
    /// <param name="store">An <see cref="HttpStore"/>.</param>
    /// <param name="name">The keyspace name.</param>
    /// <param name="options">The settings of the keyspace and the timeout; null for the defaults.</param>
    /// <param name="cancellationToken">Stops waiting for the result. The change may still take effect.</param>
    /// <exception cref="NotSupportedException">The store is a namespace, a session, or a client of grains.</exception>
    public static ValueTask<StoreKeyspace> CreateKeyspaceAsync(
        this IStore store, string name, KeyspaceOptions? options = null, CancellationToken cancellationToken = default) => NotNull(store) is HttpStore http
        ? http.CreateKeyspaceAsync(name, options, cancellationToken)
        : throw new NotSupportedException("Only an HttpStore can create keyspaces. A namespace, a session and a client of grains cannot.");
}
