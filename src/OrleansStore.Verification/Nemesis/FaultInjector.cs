using OrleansStore.Verification.Nemesis.Faults;
using OrleansStore.Verification.Nemesis.Reports;
using OrleansStore.Verification.Nemesis.Workload;

namespace OrleansStore.Verification.Nemesis;

/// <summary>
/// Executes a fault schedule, one fault at a time. After each fault it waits until every datacenter is ready and every client has received a response.
/// </summary>
internal sealed class FaultInjector(
    IFaultTarget target, ReadinessProbe probe, ServiceProbe service, WorkProgress progress, TimeSpan recoveryBound, NemesisClock clock)
{
    // A pause after recovery, so that the after-effects of one fault are not attributed to the next.
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(1);

    // A datacenter that reports ready has done most of its recovery, so it must serve within the recovery bound divided by this number.
    private const int ReadyDivisor = 3;

    private readonly List<FaultWindow> _windows = [];
    private readonly List<string> _notRecovered = [];

    /// <summary>The faults injected so far. Read this only after <see cref="RunAsync"/> has completed.</summary>
    public IReadOnlyList<FaultWindow> Windows => _windows;

    /// <summary>One sentence for each failure to recover. Read this only after <see cref="RunAsync"/> has completed.</summary>
    public IReadOnlyList<string> NotRecovered => _notRecovered;

    /// <summary>A description of the active fault, or null if there is none. Safe to read at any time.</summary>
    public string? Current { get; private set; }

    /// <summary>The recovery that the next fault waits for, or null. Safe to read at any time.</summary>
    public string? Awaited { get; private set; }

    /// <summary>
    /// Injects and heals faults until the schedule ends, the cluster fails to recover, or the token is cancelled. Always heals the last fault.
    /// </summary>
    /// <param name="schedule">The faults to inject.</param>
    /// <param name="end">
    /// A fault that would last beyond this time is skipped, unless its kind has not been injected yet. A cluster that recovers slowly therefore still gets
    /// every kind.
    /// </param>
    /// <param name="cancellationToken">Stops the schedule early.</param>
    public async Task RunAsync(IReadOnlyList<FaultEvent> schedule, TimeSpan end, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var fault in schedule)
            {
                await clock.WaitUntilAsync(fault.Start, cancellationToken).ConfigureAwait(false);
                if (clock.Now + fault.Duration > end && _windows.Exists(window => window.Event.Kind == fault.Kind))
                {
                    // Earlier recoveries took so long that no time is left for this fault.
                    continue;
                }

                var isDone = fault.Kind == FaultKind.Replace
                    ? await ReplaceAllAsync(fault, cancellationToken).ConfigureAwait(false)
                    : await StrikeAsync(fault, cancellationToken).ConfigureAwait(false);
                if (!isDone || !await RecoverAsync(fault, cancellationToken).ConfigureAwait(false))
                {
                    break;
                }
            }

            Awaited = _notRecovered.Count > 0 ? "the end of the duration, without further faults, because the cluster did not recover in time" : null;
            await clock.WaitUntilAsync(end, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The run was stopped early. StrikeAsync has already healed the fault.
        }

        Awaited = null;
    }

    /// <summary>Replaces the datacenters one by one, like an operator who waits only for their health endpoints.</summary>
    /// <returns>Whether all datacenters were replaced.</returns>
    private async Task<bool> ReplaceAllAsync(FaultEvent first, CancellationToken cancellationToken)
    {
        var started = first.Victim;
        for (var i = 0; i < target.Endpoints.Count; i++)
        {
            var next = (first.Victim + i) % target.Endpoints.Count;
            var fault = first with { Victim = next, Peer = next };
            Awaited = $"dc{next + 1} to report that it can be stopped";
            if (await probe.AwaitNextStopAsync(started, next, recoveryBound, cancellationToken).ConfigureAwait(false) is { } reason)
            {
                _notRecovered.Add($"Before \"{FaultText.Describe(fault)}\", {reason} for {recoveryBound.TotalSeconds:0} s.");
                return false;
            }

            if (!await StrikeAsync(fault, cancellationToken).ConfigureAwait(false))
            {
                return false;
            }

            started = next;
        }

        return true;
    }

    /// <returns>Whether every datacenter that the fault does not affect served requests.</returns>
    private async Task<bool> StrikeAsync(FaultEvent fault, CancellationToken cancellationToken)
    {
        var injected = clock.Now;
        (Current, Awaited) = (FaultText.Describe(fault), null);
        try
        {
            await target.InjectAsync(fault, cancellationToken).ConfigureAwait(false);
            await clock.WaitUntilAsync(injected + fault.Duration, cancellationToken).ConfigureAwait(false);

            // Probe before healing, because the unaffected datacenters must be able to serve without the others.
            var spared = Enumerable.Range(0, target.Endpoints.Count).Where(fault.Spares).ToList();
            if (await service.FindUnservedAsync(spared, recoveryBound, cancellationToken).ConfigureAwait(false) is { } unserved)
            {
                _notRecovered.Add($"For {recoveryBound.TotalSeconds:0} s of \"{FaultText.Describe(fault)}\", {unserved}.");
                return false;
            }

            return true;
        }
        finally
        {
            await target.HealAsync(fault).ConfigureAwait(false);
            _windows.Add(new FaultWindow(fault, injected, clock.Now, null));
            Current = null;
        }
    }

    private async Task<bool> RecoverAsync(FaultEvent fault, CancellationToken cancellationToken)
    {
        var healed = _windows[^1].Healed;
        Awaited = $"the datacenters to be ready after \"{FaultText.Describe(fault)}\"";
        var missing = await probe.AwaitAllAsync(recoveryBound, cancellationToken).ConfigureAwait(false);
        if (missing.Count > 0)
        {
            _notRecovered.Add($"{recoveryBound.TotalSeconds:0} s after \"{FaultText.Describe(fault)}\" was healed, {string.Join(", ", missing)}.");
            return false;
        }

        Awaited = $"every client to be served after \"{FaultText.Describe(fault)}\"";
        if (await service.FindUnservedAsync(
            [.. Enumerable.Range(0, target.Endpoints.Count)], recoveryBound / ReadyDivisor, cancellationToken).ConfigureAwait(false) is { } unserved)
        {
            _notRecovered.Add(
                $"After \"{FaultText.Describe(fault)}\" all datacenters reported that they were ready, but for the next " +
                $"{(recoveryBound / ReadyDivisor).TotalSeconds:0} s {unserved}.");
            return false;
        }

        if (await progress.AwaitAllSinceAsync(healed, recoveryBound, clock, cancellationToken).ConfigureAwait(false) is > 0 and var silent)
        {
            _notRecovered.Add($"After \"{FaultText.Describe(fault)}\" was healed, {silent} clients had no answer within {recoveryBound.TotalSeconds:0} s.");
            return false;
        }

        _windows[^1] = _windows[^1] with { Recovered = clock.Now };
        Awaited = null;
        await Task.Delay(Calm, clock.Provider, cancellationToken).ConfigureAwait(false);
        return true;
    }
}
