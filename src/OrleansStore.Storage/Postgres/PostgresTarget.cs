using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Security;

namespace OrleansStore.Storage.Postgres;

/// <summary>The server to which a silo's connections lead, until the claim's connection finds another one. Safe for concurrent use.</summary>
/// <param name="host">The host of the connection string.</param>
/// <param name="address">The address to connect to, or null if each connection looks up the name.</param>
/// <param name="startedAt">When the server started, which distinguishes the servers behind one address. Null before the first connection.</param>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, and calls may still register with it after the target has ended.")]
internal sealed class PostgresTarget(PostgresHost host, IPAddress? address, DateTime? startedAt)
{
    private readonly CancellationTokenSource _ended = new();

    public PostgresHost Host => host;

    public IPAddress? Address => address;

    public DateTime? StartedAt => startedAt;

    /// <summary>Makes TLS request and verify the certificate of the host's name, even if the connection goes to <see cref="Address"/>.</summary>
    public void SetTlsName(SslClientAuthenticationOptions options) => options.TargetHost = address is null ? options.TargetHost : host.Name;

    /// <summary>Fails the calls that still wait for this server, and all later ones.</summary>
    public void End() => _ended.Cancel();

    /// <summary>Runs a call on this server, and cancels it if the target ends.</summary>
    /// <exception cref="IOException">The target has ended. The outcome of the call is unknown.</exception>
    public async Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        // Npgsql blocks the cancelling thread while it sends a cancel request, so each call is cancelled on a thread of its own.
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var registration = _ended.Token.UnsafeRegister(static state => _ = ((CancellationTokenSource)state!).CancelAsync(), cancellation);
        try
        {
            var result = await call(cancellation.Token);

            // A commit that waits for a standby reports success when it is cancelled, so a result that arrives now proves nothing.
            _ended.Token.ThrowIfCancellationRequested();
            return result;
        }
        catch (Exception exception) when (IsCausedByEnd(exception) && !cancellationToken.IsCancellationRequested)
        {
            throw Ended();
        }
    }

    /// <summary>Whether an exception comes from the cancellation of a call, or from the disposal of its pool, at the end of this target.</summary>
    public bool IsCausedByEnd(Exception exception) => exception is OperationCanceledException or ObjectDisposedException && _ended.IsCancellationRequested;

    public IOException Ended() => new($"the server at {host} was restarted or is no longer the primary");
}
