using Microsoft.Extensions.Logging;

namespace OrleansStore.Storage.Postgres;

/// <summary>Owns a silo's connections to its database, except those of Orleans, and checks them in the background. They are opened on first use.</summary>
internal sealed partial class PostgresConnections : IAsyncDisposable
{
    private static readonly TimeSpan PoolCheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IdleCheckInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan BlockStatementTimeout = TimeSpan.FromSeconds(30);

    private readonly OldSnapshotCheck _snapshots;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _checks;

    public PostgresConnections(PostgresOptions options, TimeProvider time, ILogger logger)
    {
        var budget = PostgresConnectionText.BudgetOf(options.ConnectionString);
        var maxShared = Math.Max(1, options.MaxSharedConnections);
        (_time, _logger, Primary) = (time, logger, new PostgresPrimary(options, time, logger));
        Claims = new PostgresLane(token => Primary.FindAsync(options.Database.RenewalInterval, token), Primary.Name);
        Flushes = new PostgresLane(token => Primary.OpenAsync(options.StatementTimeout, token), Primary.Name);
        Shared = new PostgresPool(Primary, Math.Min(budget.Shared, maxShared), options.StatementTimeout, time);
        Reads = new PostgresPool(Primary, Math.Min(budget.Reads, maxShared), options.StatementTimeout, time);
        Blocks = new PostgresPool(Primary, budget.Blocks, BlockStatementTimeout, time);
        if (PostgresConnectionText.Parse(options.ConnectionString).MaxPoolSize is var limit and < ConnectionBudget.MinTotal)
        {
            LogLimitTooLow(logger, Primary.Name, limit, ConnectionBudget.MinTotal);
        }

        _snapshots = new OldSnapshotCheck(Shared, time, logger);
        _checks = Task.WhenAll(
        [
            .. Pools.Select(pool => RepeatAsync(pool.CheckAsync, PoolCheckInterval)),
            RepeatAsync(Flushes.KeepAliveAsync, IdleCheckInterval),
            RepeatAsync(_snapshots.RunAsync, IdleCheckInterval),
        ]);
    }

    public PostgresPrimary Primary { get; }

    /// <summary>The connection of the claim, which chooses the server for all others.</summary>
    public PostgresLane Claims { get; }

    public PostgresLane Flushes { get; }

    public PostgresPool Shared { get; }

    /// <summary>The pool for blocking queries. An asynchronous call that holds a shared connection may need the thread that waits for one.</summary>
    public PostgresPool Reads { get; }

    /// <summary>The pool for the blocks of files, so that they never take a connection that a replica needs.</summary>
    public PostgresPool Blocks { get; }

    /// <inheritdoc cref="PostgresPool.Impediment"/>
    public string? Impediment => Shared.Impediment ?? Reads.Impediment ?? Blocks.Impediment;

    /// <inheritdoc cref="OldSnapshotCheck.Warning"/>
    public string? OldSnapshot => _snapshots.Warning;

    private PostgresPool[] Pools => [Shared, Reads, Blocks];

    public async ValueTask DisposeAsync()
    {
        if (_stop.IsCancellationRequested)
        {
            return;
        }

        await _stop.CancelAsync();
        await _checks;
        await Flushes.DisposeAsync();
        await Claims.DisposeAsync();
        Array.ForEach(Pools, static pool => pool.Dispose());
        _stop.Dispose();
    }

    private async Task RepeatAsync(Func<CancellationToken, Task> check, TimeSpan interval)
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(interval, _time, _stop.Token).ConfigureAwait(false);
                await check(_stop.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception exception)
            {
                // This is the top level of a driver loop. If it ended, a pool that has failed once could keep the silo from being ready.
                LogCheckFailed(_logger, Primary.Name, exception);
            }
        }
    }

    [LoggerMessage(33, LogLevel.Warning, "Maximum Pool Size is {Limit} for {Database}, but a silo needs {Minimum} connections and may open that many")]
    private static partial void LogLimitTooLow(ILogger logger, string database, int limit, int minimum);

    [LoggerMessage(34, LogLevel.Error, "A check of the connections to {Database} failed unexpectedly, and will be repeated")]
    private static partial void LogCheckFailed(ILogger logger, string database, Exception exception);
}
