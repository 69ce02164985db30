using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Links;

/// <summary>A client of another datacenter's cluster: of the gateways of its silos, for one class of traffic. It starts in the background and is there when it is there.</summary>
/// <remarks>
/// <para>A cluster client leaves a gateway only when it cannot connect to it. One that went silent, because its silo is frozen or packets are dropped, would keep the link down until TCP gives up, after a
/// quarter of an hour. So a client whose calls are not answered is replaced, and one gateway in turn is left out for a while.</para>
/// <para>Safe for concurrent use. Whatever fails, fails as <see cref="IsFailure"/> says.</para>
/// </remarks>
internal sealed partial class RemoteGateway : IAsyncDisposable
{
    /// <summary>So many calls in a row without an answer mean that the gateway is silent.</summary>
    internal const int MissedCallLimit = 2;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    private readonly NamedGateways _gateways;
    private readonly Func<IHost> _createClient;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();
    private volatile ConnectedClient? _client;
    private Task _running = Task.CompletedTask;

    /// <summary>Creates a gateway that is not connected.</summary>
    /// <param name="datacenter">Whose it is.</param>
    /// <param name="gateways">Where it is.</param>
    /// <param name="createClient">Makes a host with a cluster client.</param>
    /// <param name="logger">Is told of what an operator should know.</param>
    public RemoteGateway(string datacenter, NamedGateways gateways, Func<IHost> createClient, ILogger logger)
    {
        Datacenter = datacenter;
        _gateways = gateways;
        _createClient = createClient;
        _logger = logger;
    }

    /// <summary>Whose gateway it is.</summary>
    public string Datacenter { get; }

    /// <summary>Whether an exception is a call's that did not get through, rather than a bug.</summary>
    public static bool IsFailure(Exception exception) =>
        exception is OrleansException or TimeoutException or IOException or OperationCanceledException or ObjectDisposedException or InvalidOperationException;

    /// <summary>Begins to connect. Until it has, calls fail at once.</summary>
    public void Start() => _running = Task.Factory.StartNew(RunAsync, CancellationToken.None, TaskCreationOptions.DenyChildAttach, TaskScheduler.Default).Unwrap();

    /// <summary>Opens a stream.</summary>
    /// <exception cref="IOException">The other side does not take it, or cannot be reached yet.</exception>
    public async ValueTask OpenAsync(StreamId stream, string from, bool isBulk, CancellationToken cancellationToken)
    {
        var client = Client();
        if (!await client.CallAsync(client.Gateway.OpenAsync(stream, from, Datacenter, isBulk)).AsTask().WaitAsync(cancellationToken))
        {
            throw new IOException($"{Datacenter} does not take connections of {from} yet");
        }
    }

    /// <summary>Requests the datacenters that the other side knows.</summary>
    /// <exception cref="IOException">The call failed.</exception>
    public async Task<byte[]> GetRosterAsync(CancellationToken cancellationToken)
    {
        try
        {
            // This call does not count towards MissedCallLimit: a silo of an older release cannot answer it, although its gateway works.
            return await Client().Gateway.GetRosterAsync().AsTask().WaitAsync(cancellationToken);
        }
        catch (Exception reason) when (reason is not OperationCanceledException)
        {
            // An older silo answers with whichever exception its serializer throws for the unknown call.
            throw new IOException(reason.Message, reason);
        }
    }

    /// <summary>Hands over a batch.</summary>
    public ValueTask<bool> SendAsync(StreamBatch batch)
    {
        var client = Client();
        return client.CallAsync(client.Gateway.SendAsync(batch));
    }

    /// <summary>Tells that a stream is broken, if that can be told; nobody waits for it.</summary>
    public void Abort(StreamId stream, string from)
    {
        try
        {
            _ = _client?.Gateway.AbortAsync(stream, from).AsTask();
        }
        catch (Exception reason) when (IsFailure(reason))
        {
            // The other side finds out by its heartbeats.
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
    }

    private ConnectedClient Client() => _client ?? throw new IOException($"no gateway of {Datacenter} was reached yet");

    private async Task RunAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            IHost? host = null;
            try
            {
                await _gateways.WaitAsync(_stop.Token);
                host = _createClient();
                await host.StartAsync(_stop.Token);
                _client = new ConnectedClient(host.Services.GetRequiredService<IClusterClient>().GetGrain<IPeerGatewayGrain>(0));
                await _client.Silent.WaitAsync(_stop.Token);
                _gateways.LeaveOutNext();
                LogSilent(_logger, Datacenter);
            }
            catch (Exception) when (_stop.IsCancellationRequested)
            {
                // Expected: this is how the loop ends.
            }
            catch (Exception reason)
            {
                // The edge of a driver task. The link says all the time that the datacenter is not reached; this says why.
                LogNotConnected(_logger, reason, Datacenter, RetryDelay);
                await Task.Delay(RetryDelay, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            _client = null;
            await EndAsync(host);
        }
    }

    private static async ValueTask EndAsync(IHost? host)
    {
        if (host is null)
        {
            return;
        }

        try
        {
            await host.StopAsync(new CancellationToken(canceled: true));
        }
        catch (Exception reason) when (IsFailure(reason))
        {
            // The client was not connected, or its cluster is gone: there is nothing to disconnect from.
        }

        if (host is IAsyncDisposable disposable)
        {
            await disposable.DisposeAsync();
        }
    }

    [LoggerMessage(7001, LogLevel.Error, "The client of {Datacenter} cannot start; it tries again in {Delay}")]
    private static partial void LogNotConnected(ILogger logger, Exception reason, string datacenter, TimeSpan delay);

    [LoggerMessage(7002, LogLevel.Warning, "A gateway of {Datacenter} does not answer although it is connected; its connections are closed and made anew")]
    private static partial void LogSilent(ILogger logger, string datacenter);
}
