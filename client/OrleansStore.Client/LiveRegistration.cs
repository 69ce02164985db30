namespace OrleansStore.Client;

/// <summary>A registered instance whose heartbeats are sent in the background. Dispose of it before the store client. Safe for concurrent use.</summary>
/// <remarks>
/// It never gives up. If the instance has disappeared, for example after a long outage, it is registered again. To take a running instance out of service,
/// use maintenance mode.
/// </remarks>
public sealed class LiveRegistration : IAsyncDisposable
{
    private const int HeartbeatsPerTimeToLive = 3;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    private readonly StoreServices _services;
    private readonly CancellationTokenSource _stopping = new();

    // Heartbeats take turns, so that an older status cannot overtake a newer one.
    private readonly SemaphoreSlim _turn = new(1);
    private readonly Task _renewing;
    private (ServiceHealth Status, string? Output) _report = (ServiceHealth.Passing, null);
    private volatile StoreException? _lastError;
    private int _isDisposed;

    internal LiveRegistration(StoreServices services, ServiceRegistration registration)
    {
        (_services, Registration) = (services, registration);
        _renewing = RenewAsync(_stopping.Token);
    }

    /// <summary>The registration, with the defaults that were applied.</summary>
    public ServiceRegistration Registration { get; }

    /// <summary>Why the latest heartbeat in the background, or the deregistration, failed; null if it succeeded.</summary>
    public StoreException? LastError => _lastError;

    /// <summary>Reports a status now. All later heartbeats repeat it, even if this call fails.</summary>
    /// <param name="status">The status. Report <see cref="ServiceHealth.Critical"/> to get no more requests, for example before a shutdown.</param>
    /// <param name="output">A description for operators.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException">The store refused the heartbeat or could not be reached.</exception>
    public Task ReportAsync(ServiceHealth status, string? output = null, CancellationToken cancellationToken = default) =>
        Enum.IsDefined(status) ? SendAsync((status, output), cancellationToken) : throw new ArgumentOutOfRangeException(nameof(status));

    /// <summary>Stops the heartbeats and deregisters the instance. A failure only sets <see cref="LastError"/>; the instance then expires.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        await _stopping.CancelAsync().ConfigureAwait(false);
        await _renewing.ConfigureAwait(false);
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            await TryAsync(() => _services.DeregisterAsync(Registration.Name, Registration.Id).AsTask()).ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
            _stopping.Dispose();
        }
    }

    private async Task RenewAsync(CancellationToken stopping)
    {
        var (time, interval) = (_services.Time, Registration.TimeToLive!.Value / HeartbeatsPerTimeToLive);
        try
        {
            for (var pause = interval; _lastError?.Code != ErrorCode.Closed;)
            {
                await Task.Delay(pause > TimeSpan.Zero ? pause : TimeSpan.Zero, time, stopping).ConfigureAwait(false);
                var sent = time.GetTimestamp();
                await TryAsync(() => SendAsync(report: null, stopping)).ConfigureAwait(false);
                pause = _lastError is { IsTransient: true } && RetryDelay < interval ? RetryDelay : interval - time.GetElapsedTime(sent);
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The registration is being disposed of.
        }
    }

    private async Task SendAsync((ServiceHealth Status, string? Output)? report, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            ObjectDisposedException.ThrowIf(report is not null && Volatile.Read(ref _isDisposed) != 0, this);
            var (status, output) = _report = report ?? _report;
            if (!await _services.RenewAsync(Registration, status, output, cancellationToken).ConfigureAwait(false))
            {
                await _services.RegisterAsync(Registration, cancellationToken).ConfigureAwait(false);
                await _services.RenewAsync(Registration, status, output, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task TryAsync(Func<Task> call)
    {
        try
        {
            await call().ConfigureAwait(false);
            _lastError = null;
        }
        catch (StoreException failure)
        {
            _lastError = failure;
        }
        catch (ObjectDisposedException closed)
        {
            _lastError = new StoreException(ErrorCode.Closed, "The store client was disposed of before the registration.", innerException: closed);
        }
    }
}
