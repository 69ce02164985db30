using Microsoft.Extensions.Logging;
using OrleansStore.Discovery.State;
using OrleansStore.Discovery.Views;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Work;

namespace OrleansStore.Discovery.Checks;

/// <summary>Chooses, with one lock for each datacenter that has checks, the process that runs them.</summary>
/// <remarks>
/// A process waits in the queue of its own datacenter's lock. It takes the lock of another datacenter only if that stays free, never waits for it, and releases
/// it as soon as a process waits. A datacenter without checks has no lock, so that the bucket can sleep.
/// </remarks>
internal sealed partial class RunnerElection(CheckEnvironment environment) : IAsyncDisposable
{
    private const string LockPrefix = "_checks/";

    private static readonly TimeSpan LockTimeToLive = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan QueueTime = TimeSpan.FromHours(1);

    private TaskSet<string>? _campaigns;

    private TimeProvider Time => environment.Time;

    public void Start(WorkGroup work)
    {
        var campaigns = _campaigns = new((datacenter, token) => CampaignAsync(datacenter, work.Supervisor.RecordOf("health-checks", isRepeated: false), token));
        work.Start("health-check-election", new Pacing(TimeSpan.Zero, PollInterval), async stopping =>
        {
            using var subscription = environment.View.Signals.Subscribe(Topic.Everything);
            var started = Time.GetTimestamp();
            var datacenters = Duty.DatacentersOf(environment.View.State);
            var pause = Duty.PauseAfter(Time.GetElapsedTime(started));
            await campaigns.KeepAsync(datacenters);
            await subscription.Signaled.WaitAsync(stopping);
            return pause;
        });
    }

    /// <summary>Ends the checks and releases their locks. The worker must have stopped.</summary>
    public ValueTask DisposeAsync() => Interlocked.Exchange(ref _campaigns, null)?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task CampaignAsync(string datacenter, WorkRecord results, CancellationToken cancellationToken)
    {
        var (name, isOwn) = (StoreKey.FromText(LockPrefix + datacenter), datacenter == environment.Store.Router.Datacenter);
        for (; ; await Task.Delay(isOwn ? KeepAliveInterval : PollInterval, Time, cancellationToken))
        {
            try
            {
                if (environment.Store.Known?.Service is { } keyspace && (isOwn || await StaysFreeAsync(keyspace, name, cancellationToken)))
                {
                    var wait = isOwn ? QueueTime : TimeSpan.Zero;
                    var acquire = new AcquireLockRequest(RegistryKeys.Keyspace, name, LockTimeToLive, identity: default, Time) { Wait = wait };
                    if (await ExecuteAsync(keyspace, acquire, cancellationToken) is { Status: CoordinationStatus.Ok } acquired)
                    {
                        await HoldAsync(keyspace, acquired.Value, datacenter, isOwn, cancellationToken);
                    }
                }
            }
            catch (StoreException refusal)
            {
                LogNotServed(environment.Log, datacenter, refusal.Message);
            }
            catch (Exception fault) when (!cancellationToken.IsCancellationRequested)
            {
                results.NoteFailure(fault);
            }
        }
    }

    private async Task<bool> StaysFreeAsync(IStoreService keyspace, StoreKey name, CancellationToken cancellationToken)
    {
        if ((await ExecuteAsync(keyspace, new GetLockRequest(name), cancellationToken)).Status != CoordinationStatus.NotFound)
        {
            return false;
        }

        // This gives the datacenter itself the first chance. Acquiring fails if it has taken the lock by then.
        await Task.Delay(PollInterval, Time, cancellationToken);
        return true;
    }

    /// <summary>Runs the checks until the lock is lost or handed back.</summary>
    private async Task HoldAsync(IStoreService keyspace, LockToken token, string datacenter, bool isOwn, CancellationToken cancellationToken)
    {
        LogStarted(environment.Log, environment.Store.Router.Datacenter, datacenter);
        environment.Metrics.AddRunners(1);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var runner = new CheckRunner(environment, datacenter);
        var running = runner.RunAsync(stop.Token);
        try
        {
            for (var confirmed = Time.GetTimestamp(); !running.IsCompleted && Time.GetElapsedTime(confirmed) < LockTimeToLive;)
            {
                await Task.Delay(KeepAliveInterval, Time, cancellationToken);
                var sent = Time.GetTimestamp();
                var status = (await ExecuteAsync(keyspace, new KeepLockRequest(token), cancellationToken)).Status;
                confirmed = status == CoordinationStatus.Ok ? sent : confirmed;
                if (status == CoordinationStatus.Lost
                    || (!isOwn && (await ExecuteAsync(keyspace, new GetLockRequest(token.Name), cancellationToken)).Value?.Waiters > 0))
                {
                    break;
                }
            }
        }
        finally
        {
            await stop.CancelAsync();
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            environment.Metrics.AddRunners(-1);

            // If the release fails, the lock expires.
            await ExecuteAsync(keyspace, new ReleaseLockRequest(token, identity: default), CancellationToken.None);
        }

        await (running.IsFaulted ? running : Task.CompletedTask);
    }

    private static ValueTask<T> ExecuteAsync<T>(IStoreService keyspace, StoreRequest<T> request, CancellationToken cancellationToken) =>
        keyspace.ExecuteAsync(request, RegistryStore.OwnContext(StepTimeout), cancellationToken);

    [LoggerMessage(EventId = 9404, Level = LogLevel.Information, Message = "{Runner} now runs the health checks of {Datacenter}.")]
    private static partial void LogStarted(ILogger logger, string runner, string datacenter);

    [LoggerMessage(EventId = 9405, Level = LogLevel.Debug, Message = "The lock for the health checks of {Datacenter} was not served: {Reason}")]
    private static partial void LogNotServed(ILogger logger, string datacenter, string reason);
}
