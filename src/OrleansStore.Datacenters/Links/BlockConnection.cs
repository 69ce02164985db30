using System.IO.Pipelines;
using OrleansStore.Files.Channels;

namespace OrleansStore.Datacenters.Links;

/// <summary>A connection for blocks that has completed its handshake. It ends with the session of its link, but its own end does not affect the link.</summary>
internal sealed class BlockConnection : IBlockConnection
{
    private readonly IPeerConnection _connection;
    private readonly CancellationTokenRegistration _sessionEnd;

    /// <param name="connection">The connection, which this object owns.</param>
    /// <param name="session">The session of the link, or null for a connection between two silos.</param>
    public BlockConnection(IPeerConnection connection, LinkSession? session)
    {
        _connection = connection;
        _sessionEnd = session?.Closed.UnsafeRegister(static connection => ((IPeerConnection)connection!).Abort(), connection) ?? default;
    }

    public PipeReader Input => _connection.Input;

    public PipeWriter Output => _connection.Output;

    public bool IsFailure(Exception exception) => ConnectionFailure.Is(exception);

    public void Abort() => _connection.Abort();

    public ValueTask DisposeAsync()
    {
        _sessionEnd.Unregister();
        return _connection.DisposeAsync();
    }
}
