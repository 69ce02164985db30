using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace OrleansStore.Http.Listening;

/// <summary>
/// Limits how many accepted connections, over all listeners of the process, may have a file descriptor above a threshold. Safe for concurrent use.
/// </summary>
/// <remarks>A few such connections must pass, so that the connection limit can close idle connections, count refusals and log them.</remarks>
/// <param name="highest">The threshold.</param>
internal sealed class AcceptBound(int highest)
{
    /// <summary>The maximum number of connections above the threshold.</summary>
    internal const int MostAbove = 8;

    private int _above;

    /// <summary>Counts a connection until it is closed, or refuses it.</summary>
    public bool TryEnter(ConnectionContext connection)
    {
        if (connection.Features.Get<IConnectionSocketFeature>() is not { Socket: var socket } || socket.Handle <= highest)
        {
            return true;
        }

        if (Interlocked.Increment(ref _above) > MostAbove)
        {
            Interlocked.Decrement(ref _above);
            return false;
        }

        connection.ConnectionClosed.Register(() => Interlocked.Decrement(ref _above));
        return true;
    }
}
