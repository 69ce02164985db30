using Microsoft.AspNetCore.Connections;

namespace OrleansStore.Testing.Hosting;

/// <summary>Breaks the connections of a server on demand. The server keeps its port, so no other program can take it during an outage.</summary>
internal sealed class ConnectionSwitch
{
    private readonly Lock _lock = new();
    private readonly HashSet<ConnectionContext> _open = [];
    private bool _isOff;

    public void Set(bool isOn)
    {
        lock (_lock)
        {
            _isOff = !isOn;
            foreach (var connection in _isOff ? _open.ToArray() : [])
            {
                connection.Abort();
            }
        }
    }

    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        lock (_lock)
        {
            if (_isOff)
            {
                connection.Abort();
                return;
            }

            _open.Add(connection);
        }

        try
        {
            await next(connection);
        }
        finally
        {
            lock (_lock)
            {
                _open.Remove(connection);
            }
        }
    }
}
