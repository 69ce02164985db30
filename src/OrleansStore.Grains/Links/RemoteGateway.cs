using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Service.Peers;

namespace OrleansStore.Grains.Links;

/// <summary>A client of another silo's gateway, or of all that share a database, for one class of traffic. It connects in the background.</summary>
/// <remarks>
/// <para>A cluster client abandons a gateway only when it cannot connect to it. A gateway that stops responding, because its silo is frozen or packets are
/// dropped, would keep the link down until TCP gives up after about 15 minutes. A client whose calls time out is therefore replaced, and the gateways are
/// temporarily left out in rotation.</para> <para>Safe for concurrent use. Calls fail with the exceptions that <see cref="IsFailure"/> recognizes.</para>
/// </remarks>
internal sealed partial class RemoteGateway : IStreamCarrier, IAsyncDisposable
{
    /// <summary>The number of consecutive timeouts after which the gateway is considered unresponsive.</summary>
    internal const int MissedCallLimit = 2;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    private readonly NamedGateways _gateways;
    private readonly Func<IHost> _createClient;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _connected = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile ConnectedClient? _client;
    private Task _running = Task.CompletedTask;

    /// <summary>Creates a gateway that is not connected.</summary>
    /// <param name="name">The name of the remote silo. A founding silo and a shared database have the name of their datacenter.</param>
    /// <param name="gateways">The endpoints of its gateways.</param>
    /// <param name="createClient">Creates a host with a cluster client.</param>
    /// <param name="logger">The logger for messages to the operator.</param>
    public RemoteGateway(string name, NamedGateways gateways, Func<IHost> createClient, ILogger logger)
    {
        Name = name;
        _gateways = gateways;
        _createClient = createClient;
        _logger = logger;
    }

    /// <summary>The name of the remote silo. A founding silo and a shared database have the name of their datacenter.</summary>
    public string Name { get; }

    /// <summary>Whether calls can be made.</summary>
    public bool IsConnected => _client is not null;

    /// <summary>Completes when the client has connected for the first time.</summary>
    public Task Connected => _connected.Task;

    public NamedGateways Endpoints => _gateways;

    string IStreamCarrier.Remote => Name;

    /// <summary>Returns whether an exception indicates a failed call rather than a bug.</summary>
    public static bool IsFailure(Exception exception) =>
        exception is OrleansException or TimeoutException or IOException or OperationCanceledException or ObjectDisposedException or InvalidOperationException;

    /// <summary>Starts connecting. Calls fail immediately until the client is connected.</summary>
    public void Start() =>
        _running = Task.Factory.StartNew(RunAsync, CancellationToken.None, TaskCreationOptions.DenyChildAttach, TaskScheduler.Default).Unwrap();

    /// <summary>Returns a stateless worker of the remote silo.</summary>
    /// <exception cref="IOException">The client is not connected.</exception>
    public T GetGrain<T>()
        where T : IGrainWithIntegerKey => Client().GetGrain<T>();

    /// <summary>Opens a stream.</summary>
    /// <exception cref="IOException">The other side refuses the stream or cannot be reached yet.</exception>
    public async ValueTask OpenAsync(StreamId stream, string from, LinkClass linkClass, CancellationToken cancellationToken)
    {
        var client = Client();
        var opening = linkClass == LinkClass.Blocks
            ? client.Gateway.OpenBlocksAsync(stream, from, Name)
            : client.Gateway.OpenAsync(stream, from, Name, linkClass == LinkClass.Bulk);
        try
        {
            var isAccepted = await client.CallAsync(opening).AsTask().WaitAsync(cancellationToken);
            _gateways.ConnectError = null;
            if (!isAccepted)
            {
                throw new IOException($"{Name} does not accept connections from {from} yet");
            }
        }
        catch (OrleansException reason) when (_gateways.LastError is not null)
        {
            throw Unreachable(reason);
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
        catch (OrleansException reason)
        {
            // A client that has lost its gateway says only when it will try again. Rosters are requested in the background, so this delays no link.
            _gateways.ConnectError = await _gateways.DiagnoseAsync(cancellationToken);
            throw _gateways.LastError is null ? new IOException(reason.Message, reason) : Unreachable(reason);
        }
        catch (Exception reason) when (reason is not OperationCanceledException)
        {
            // An older silo answers with whichever exception its serializer throws for the unknown call.
            throw new IOException(reason.Message, reason);
        }
    }

    /// <summary>Sends a batch.</summary>
    public ValueTask<bool> SendAsync(StreamBatch batch)
    {
        var client = Client();
        return client.CallAsync(client.Gateway.SendAsync(batch));
    }

    /// <inheritdoc/>
    public bool TryPost(StreamBatch batch)
    {
        _ = Client().Gateway.PostAsync(batch).AsTask();
        return true;
    }

    /// <summary>Notifies the other side that a stream is broken. This is best effort and does not wait.</summary>
    public void Abort(StreamId stream, string from)
    {
        try
        {
            _ = _client?.Gateway.AbortAsync(stream, from).AsTask();
        }
        catch (Exception reason) when (IsFailure(reason))
        {
            // The other side detects the failure through its heartbeats.
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
    }

    private ConnectedClient Client() => _client ?? throw Unreachable(cause: null);

    private IOException Unreachable(Exception? cause) => new($"no gateway of {Name} can be reached: {_gateways.LastError ?? "no answer yet"}", cause);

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
                var grains = host.Services.GetRequiredService<IClusterClient>();
                _client = new ConnectedClient(
                    grains, new GatewaySelector(Name, key => grains.GetGrain<IPeerGatewayGrain>(key), _gateways.Count, _gateways.Time, _logger));
                _gateways.ConnectError = null;
                _connected.TrySetResult();
                await _client.Silent.WaitAsync(_stop.Token);
                _gateways.ConnectError = "it has stopped answering";
                _gateways.LeaveOutNext();
                LogSilent(_logger, Name);
            }
            catch (Exception) when (_stop.IsCancellationRequested)
            {
                // Expected: this is how the loop ends.
            }
            catch (Exception reason)
            {
                // This is the top level of a driver task. The link status reports that the datacenter is unreachable, and this message adds the reason.
                LogNotConnected(_logger, reason, Name, RetryDelay);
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

    [LoggerMessage(7001, LogLevel.Error, "The client for {Datacenter} failed to start; retrying in {Delay}")]
    private static partial void LogNotConnected(ILogger logger, Exception reason, string datacenter, TimeSpan delay);

    [LoggerMessage(7002, LogLevel.Warning, "A gateway of {Datacenter} is connected but does not answer; reconnecting")]
    private static partial void LogSilent(ILogger logger, string datacenter);
}
