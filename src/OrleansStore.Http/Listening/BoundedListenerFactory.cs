using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace OrleansStore.Http.Listening;

/// <summary>Accepts connections only while the process has spare file descriptors. An excess connection is closed before the next one is accepted.</summary>
/// <remarks>
/// The connection limit checks each connection on the thread pool, after it was accepted. A flood is accepted faster than that and would use up the file
/// descriptors. The runtime then cannot start a thread and terminates the process.
/// </remarks>
/// <param name="inner">Creates the sockets.</param>
/// <param name="bound">Which connections may pass.</param>
internal sealed class BoundedListenerFactory(IConnectionListenerFactory inner, AcceptBound bound)
    : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    public bool CanBind(EndPoint endpoint) => inner is not IConnectionListenerFactorySelector selector || selector.CanBind(endpoint);

    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(await inner.BindAsync(endpoint, cancellationToken), bound);

    private sealed class Listener(IConnectionListener inner, AcceptBound bound) : IConnectionListener
    {
        public EndPoint EndPoint => inner.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (await inner.AcceptAsync(cancellationToken) is { } connection)
            {
                if (bound.TryEnter(connection))
                {
                    return connection;
                }

                // Close the socket first, because the rest of the connection is cleaned up later, on the thread pool.
                connection.Features.Get<IConnectionSocketFeature>()?.Socket.Dispose();
                await connection.DisposeAsync();
            }

            return null;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => inner.UnbindAsync(cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
