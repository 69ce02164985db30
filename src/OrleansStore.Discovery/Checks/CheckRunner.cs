using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using OrleansStore.Discovery.Model;
using OrleansStore.Discovery.State;
using OrleansStore.Discovery.Views;
using OrleansStore.Discovery.Writes;

namespace OrleansStore.Discovery.Checks;

/// <summary>Runs the checks of one datacenter, while this process holds the lock for that.</summary>
/// <remarks>
/// Each write requires that the duty still exists in the state that it replaces, so two runners that overlap for a moment do no harm. The time until a
/// deregistration counts from when this runner first saw the check critical. An outage of the store therefore never uses up that time.
/// </remarks>
internal sealed partial class CheckRunner(CheckEnvironment environment, string datacenter) : IDisposable
{
    // Thousands of checks fail together if a network does. Their writes must leave room for the requests of callers.
    private const int MaxConcurrentWrites = 32;

    private static readonly TimeSpan MinProbeInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _writes = new(MaxConcurrentWrites);

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await using var tasks = new TaskSet<Duty>(PerformAsync);
        for (RegistryState? seen = null; ;)
        {
            var (state, started) = (environment.View.State, environment.Time.GetTimestamp());
            var duties = ReferenceEquals(state, seen) ? null : Duty.Of(seen = state, datacenter);
            var pause = Duty.PauseAfter(environment.Time.GetElapsedTime(started));
            await (duties is null ? Task.CompletedTask : tasks.KeepAsync(duties));
            await Task.Delay(pause, environment.Time, cancellationToken);
        }
    }

    public void Dispose() => _writes.Dispose();

    private async Task PerformAsync(Duty duty, CancellationToken cancellationToken)
    {
        if (duty.Kind is DutyKind.Probe or DutyKind.Follow)
        {
            await (duty.Kind == DutyKind.Probe ? ProbeAsync(duty, cancellationToken) : FollowAsync(duty, cancellationToken));
            return;
        }

        await Task.Delay(duty.Period, environment.Time, cancellationToken);
        while (await (duty.Kind == DutyKind.Expire ? TryExpireAsync(duty, cancellationToken) : TryDeregisterAsync(duty, cancellationToken)) is null)
        {
            await Task.Delay(RetryDelay, environment.Time, cancellationToken);
        }
    }

    private async Task ProbeAsync(Duty duty, CancellationToken cancellationToken)
    {
        var (time, results) = (environment.Time, new ProbeResults());
        var interval = duty.Period < MinProbeInterval ? MinProbeInterval : duty.Period;
        long? written = null;

        // A runner that takes over starts all probes at once.
        await Task.Delay(TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(500)), time, cancellationToken);
        for (; duty.FindCheck(environment.View.State.NodeOf(duty.Node)) is { } check; await Task.Delay(interval, time, cancellationToken))
        {
            var (result, output) = await environment.Prober.ProbeAsync(check, cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
            environment.Metrics.CountProbe(result);
            if (results.Add(check, result, output, written is { } last ? time.GetElapsedTime(last) : TimeSpan.MaxValue) is { } status
                && await TryEditAsync(duty, Record, cancellationToken) == true)
            {
                written = time.GetTimestamp();
            }

            // The check may have got another target during the probe.
            NodeState? Record(NodeState state, HealthCheck now) => now.Target == check.Target ? NodeEdits.SetStatus(state, now.Id, status, output) : null;
        }
    }

    // It repeats until a scan finds the alias up to date, because the target may change again during a write.
    private async Task FollowAsync(Duty duty, CancellationToken cancellationToken)
    {
        for (; ; await Task.Delay(RetryDelay, environment.Time, cancellationToken))
        {
            await TryEditAsync(duty, Record, cancellationToken);
        }

        NodeState? Record(NodeState state, HealthCheck alias)
        {
            var (status, output) = AliasResults.Of(environment.View.State, alias);
            return NodeEdits.SetStatus(state, alias.Id, status, output);
        }
    }

    private Task<bool?> TryExpireAsync(Duty duty, CancellationToken cancellationToken) => TryEditAsync(
        duty,
        static (state, check) => NodeEdits.SetStatus(
            state, check.Id, CheckStatus.Critical, "TTL expired" + (check.Output is "" ? "" : $" (last output before timeout follows): {check.Output}")),
        cancellationToken);

    private async Task<bool?> TryDeregisterAsync(Duty duty, CancellationToken cancellationToken)
    {
        var isRemoved = await TryEditAsync(duty, static (state, check) => NodeEdits.RemoveInstance(state, check.InstanceId), cancellationToken);
        if (isRemoved == true)
        {
            environment.Metrics.CountDeregistration();
            LogDeregistered(environment.Log, duty.CheckId, duty.Node, duty.Period);
        }

        return isRemoved;
    }

    /// <summary>Returns whether the edit was made, or null if the store did not serve it.</summary>
    private async Task<bool?> TryEditAsync(Duty duty, Func<NodeState, HealthCheck, NodeState?> edit, CancellationToken cancellationToken)
    {
        await _writes.WaitAsync(cancellationToken);
        try
        {
            return await environment.Writer.EditAsync(
                duty.Node,
                state => new(duty.FindCheck(state) is { } check ? edit(state, check) : null),
                renewed: [],
                new Deadline(WriteTimeout, environment.Time),
                cancellationToken);
        }
        catch (StoreException refusal)
        {
            LogNotWritten(environment.Log, duty.CheckId, duty.Node, refusal.Message);
            return null;
        }
        finally
        {
            _writes.Release();
        }
    }

    [LoggerMessage(
        EventId = 9402, Level = LogLevel.Information, Message = "Deregistered an instance because its check {Check} on node {Node} was critical for {Time}.")]
    private static partial void LogDeregistered(ILogger logger, string check, string node, TimeSpan time);

    [LoggerMessage(EventId = 9403, Level = LogLevel.Debug, Message = "The result of check {Check} on node {Node} was not written: {Reason}")]
    private static partial void LogNotWritten(ILogger logger, string check, string node, string reason);
}
