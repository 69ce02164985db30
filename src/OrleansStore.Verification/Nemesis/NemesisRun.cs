using OrleansStore.Client;
using OrleansStore.Verification.Nemesis.Checks;
using OrleansStore.Verification.Nemesis.Faults;
using OrleansStore.Verification.Nemesis.Processes;
using OrleansStore.Verification.Nemesis.Reports;
using OrleansStore.Verification.Nemesis.Statistics;
using OrleansStore.Verification.Nemesis.Workload;

namespace OrleansStore.Verification.Nemesis;

/// <summary>
/// Runs a client workload against a cluster while injecting faults, and checks the results. Good for one run. Only <see cref="Status"/> is thread-safe.
/// </summary>
/// <remarks>
/// Memory use is 64 bytes per operation until the check, and 8 more per operation during it. Each core also needs the checker's memory for one part of the
/// history at a time.
/// </remarks>
public sealed class NemesisRun
{
    private const int FinishersPerEndpoint = 16;
    private const int ReadersPerEndpoint = 8;
    private const int MaxUnanswered = 3;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Measurement = TimeSpan.FromSeconds(5);

    // After each fault the run waits for an answer to every client, so a very low measurement must not make their pauses long.
    private static readonly TimeSpan MaxMeasuredInterval = TimeSpan.FromSeconds(2);

    private readonly NemesisOptions _options;
    private readonly IFaultTarget _target;
    private NemesisClock _clock;
    private readonly SplitMix64 _random;
    private readonly WorkProgress _progress;
    private readonly KeyFamilies _families;
    private readonly IReadOnlyList<FaultKind> _planned;
    private readonly List<string> _notRecovered = [];
    private NemesisPhase _phase = NemesisPhase.Starting;
    private TimeSpan _phaseStart;
    private TimeSpan? _phaseDuration;
    private FaultInjector? _injector;
    private HistoryCheck? _check;
    private FileGroup? _files;
    private long _finalReads;
    private string? _awaited;

    /// <summary>Creates the run.</summary>
    /// <param name="options">The settings of the run.</param>
    /// <param name="target">The cluster. Not disposed here.</param>
    /// <param name="time">The clock.</param>
    /// <exception cref="ArgumentException">
    /// The options are invalid (the message lists all errors), or a required fault is unsupported or does not fit in the duration.
    /// </exception>
    public NemesisRun(NemesisOptions options, IFaultTarget target, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(target);
        ArgumentNullException.ThrowIfNull(time);
        if (options.FindErrors() is { Count: > 0 } errors)
        {
            throw new ArgumentException(string.Join(' ', errors), nameof(options));
        }

        (_options, _target, _clock, _random) = (options, target, new NemesisClock(time), new SplitMix64(options.Seed));
        _progress = new WorkProgress(options.Clients);
        _families = new KeyFamilies(options.KeyPrefix, options.Keys);
        var possible = options.Faults.Distinct().Where(kind => !target.Omitted.ContainsKey(kind)).ToList();
        _planned = FaultSchedule.Choose(possible, options.Duration);
        LeftOut = options.Faults.Distinct().Except(_planned).ToDictionary(
            kind => kind,
            kind => target.Omitted.GetValueOrDefault(kind)
                ?? $"the requested faults take at least {Math.Ceiling(FaultSchedule.TimeFor(possible).TotalSeconds):0} s");
        if (LeftOut.Count > 0 && (options.RequiresAllFaults || (possible.Count > 0 && _planned.Count == 0)))
        {
            throw new ArgumentException(
                string.Join(' ', LeftOut.Select(left => $"{FaultText.NameOf(left.Key)} cannot happen: {left.Value}.")), nameof(options));
        }
    }

    /// <summary>The kinds in <see cref="NemesisOptions.Faults"/> that will not be injected, each with the reason: unsupported, or not enough time.</summary>
    public IReadOnlyDictionary<FaultKind, string> LeftOut { get; }

    /// <summary>The progress of the run. Safe to read at any time.</summary>
    public NemesisStatus Status => new(
        _phase,
        _phase switch
        {
            NemesisPhase.Checking => _check?.Progress,
            NemesisPhase.Reading => Math.Min(1, (double)Interlocked.Read(ref _finalReads) / (_families.Count * KeyFamilies.Size * _target.Endpoints.Count)),
            _ => _phaseDuration is { } duration ? Math.Clamp((_clock.Now - _phaseStart) / duration, 0, 1) : null,
        },
        _progress.Answered,
        _injector?.Current) { Awaited = _awaited ?? _files?.Awaited ?? _injector?.Awaited };

    /// <summary>
    /// Performs the run. If it is cancelled during the workload, it heals the cluster, checks the history so far, and reports that it was stopped.
    /// </summary>
    /// <exception cref="StoreException">The cluster was not ready to begin with.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled before clients worked.</exception>
    public async Task<NemesisReport> RunAsync(CancellationToken cancellationToken)
    {
        using var probe = new ReadinessProbe(_target.Endpoints, _clock, _options.Security);
        Enter(NemesisPhase.Starting, null);
        if (await probe.AwaitAllAsync(_options.RecoveryBound, cancellationToken).ConfigureAwait(false) is { Count: > 0 } missing)
        {
            throw new StoreException(
                ErrorCode.Unavailable, $"{string.Join(", ", missing)}. {string.Join(' ', _target.FindComplaints())}".TrimEnd(), isTransient: true);
        }

        // Restart the clock, so that the cluster's startup time does not count as a gap for any client.
        _clock = new NemesisClock(_clock.Provider);
        var stores = _target.Endpoints.Select(CreateStore).ToList();
        try
        {
            if (_options.NewKeyspace is { } settings)
            {
                // The request goes to every datacenter, so that each knows the keyspace before its clients begin.
                foreach (var store in stores)
                {
                    await store.CreateKeyspaceAsync(_options.Keyspace, settings, cancellationToken).ConfigureAwait(false);
                }
            }
            else if (_options.Keyspace is var name and not StoreKeyspace.DefaultName)
            {
                // A name that is misspelt fails here, and not in every client.
                await stores[0].InKeyspace(name).GetAsync(_options.KeyPrefix, ReadOptions.Eventual, cancellationToken).ConfigureAwait(false);
            }

            return await WorkAsync(stores.ConvertAll(store => store.InKeyspace(_options.Keyspace)), probe, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            stores.ForEach(store => store.Dispose());
        }
    }

    private async Task<NemesisReport> WorkAsync(List<HttpStore> stores, ReadinessProbe probe, CancellationToken cancellationToken)
    {
        using var stop = new CancellationTokenSource();
        _progress.Interval = _options.Rate is { } given ? IntervalOf(given) : TimeSpan.Zero;
        var faultRandom = _random.Fork();
        var clients = Enumerable.Range(0, _options.Clients).Select(i => CreateClient(i, stores[i % stores.Count])).ToList();
        var askers = stores
            .Select((store, i) => Enumerable.Range(0, ReadersPerEndpoint)
                .Select(j => CreateClient(_options.Clients + (i * ReadersPerEndpoint) + j, store)).ToList())
            .ToList();
        await using var watches = new WatchGroup(_target, _families, _options, _clock);
        await watches.BeginAsync().ConfigureAwait(false);
        await using var holders = new HolderGroup(_target, _options, _clock);
        await holders.BeginAsync().ConfigureAwait(false);
        await using var files = new FileGroup(_target, _options, _clock);
        _files = files;
        _awaited = "the first file to be written";
        await files.BeginAsync().ConfigureAwait(false);
        var working = Task.WhenAll(clients.Select(client => client.RunAsync(stop.Token)));
        double? maximum;
        TimeSpan recovery;
        TimeSpan worked;
        try
        {
            maximum = await MeasureAsync(cancellationToken).ConfigureAwait(false);
            await InjectAsync(probe, new ServiceProbe(askers, _families, _clock), faultRandom, cancellationToken).ConfigureAwait(false);
            recovery = await RecoverAsync(probe).ConfigureAwait(false);
        }
        finally
        {
            worked = _clock.Now;
            await stop.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(working, files.StopAsync()).ConfigureAwait(false);
        }

        Enter(NemesisPhase.Reading, null);
        var finishers = Enumerable.Range(0, stores.Count * FinishersPerEndpoint)
            .Select(i => CreateClient(_options.Clients + (stores.Count * ReadersPerEndpoint) + i, stores[i % stores.Count])).ToList();
        await FinishAsync(finishers, "writes", KeyFamilies.Size, static (client, key) => client.PutAsync(key)).ConfigureAwait(false);
        var finalFrom = _clock.Now;
        await FinishAsync(finishers, "reads", 1, ReadAsync).ConfigureAwait(false);
        _awaited = "the watches to receive the last changes";
        await watches.EndAsync([.. finishers.Select(client => client.Log)]).ConfigureAwait(false);
        _awaited = "the last locks and leases to expire";
        _notRecovered.AddRange(await holders.EndAsync().ConfigureAwait(false));
        _awaited = null;
        var fileVerdict = await files.EndAsync(checksDisks: _notRecovered.Count == 0, cancellationToken).ConfigureAwait(false);
        var keysLeft = 0;
        if (_target.KeepsItsData)
        {
            Enter(NemesisPhase.Removing, null);
            keysLeft = await KeyRemoval.RunAsync(_families, stores).ConfigureAwait(false) + await holders.RemoveAsync().ConfigureAwait(false);
        }

        List<OperationLog> logs = [.. clients.Select(client => client.Log)];
        List<WorkClient> everybody = [.. clients, .. askers.SelectMany(each => each), .. finishers];
        var verdict = await CheckAsync([.. everybody.Select(client => client.Log)], finalFrom).ConfigureAwait(false);
        var statistics = new FaultStatistics(_injector!.Windows, worked, client => client % stores.Count);
        var impacts = statistics.Summarize(logs);
        var watched = await CheckWatchEndsAsync(watches.Check([.. everybody.Select(client => client.Log)]), cancellationToken).ConfigureAwait(false);

        // Check this last, so that a process that exits after the workload is also reported.
        _notRecovered.AddRange(_target.FindComplaints());
        return new NemesisReport
        {
            Options = _options,
            Target = _target.Description,
            Omitted = FindOmitted(),
            Faults = [.. _injector.Windows.Zip(statistics.WorstGaps, (window, gap) => window with { WorstGap = gap })],
            Rate = _progress.Interval == TimeSpan.Zero ? null : _options.Clients / _progress.Interval.TotalSeconds,
            MeasuredMaximum = maximum,
            Worked = worked,
            History = verdict,
            Watches = watched,
            Holders = holders.Check(),
            Files = fileVerdict,
            Contradictions = [.. everybody.SelectMany(client => client.Contradictions)],
            Refusals = [.. everybody.SelectMany(client => client.Refusals)],
            Repeats = clients.Sum(client => (long)client.Repeats),
            NotRecovered = [.. _notRecovered],
            Recovery = recovery,
            KeysLeft = keysLeft,
            Impacts = impacts,
            Seconds = LatencyStatistics.BySecond(logs, worked),
            Operations = LatencyStatistics.ByKind(logs, worked),
            WasStopped = cancellationToken.IsCancellationRequested,
        };
    }

    /// <summary>Adds the checks that delete a keyspace and restore the store. They need a healthy cluster of the tool's own.</summary>
    private async Task<WatchVerdict> CheckWatchEndsAsync(WatchVerdict verdict, CancellationToken cancellationToken)
    {
        if (_target is not OwnCluster cluster || verdict.LeftOut is not null || _notRecovered.Count > 0 || cancellationToken.IsCancellationRequested)
        {
            return verdict;
        }

        var restores = _planned.Contains(FaultKind.Kill) || _planned.Contains(FaultKind.AllKilled);
        var ends = restores ? "a deleted keyspace and a restore" : "a deleted keyspace";
        _awaited = $"watches to end after {ends}";
        var violations = await new WatchEndCheck(cluster, _options, _clock).RunAsync(restores).ConfigureAwait(false);
        return verdict with { Violations = [.. verdict.Violations, .. violations], EndsChecked = ends };
    }

    private async Task InjectAsync(ReadinessProbe probe, ServiceProbe service, SplitMix64 random, CancellationToken cancellationToken)
    {
        _injector = new FaultInjector(_target, probe, service, _progress, _options.RecoveryBound, _clock);
        Enter(NemesisPhase.Faults, _options.Duration);
        var schedule = _planned.Count == 0 ? [] : FaultSchedule.Create(_planned, _clock.Now, _options.Duration, _target.Endpoints.Count, random);
        await _injector.RunAsync(schedule, _clock.Now + _options.Duration, cancellationToken).ConfigureAwait(false);
        _notRecovered.AddRange(_injector.NotRecovered);
    }

    /// <summary>Returns the requested fault kinds that were never injected.</summary>
    private Dictionary<FaultKind, string> FindOmitted()
    {
        var missing = _options.Faults.Except(_injector!.Windows.Select(window => window.Event.Kind));
        return missing.ToDictionary(kind => kind, kind => LeftOut.GetValueOrDefault(kind, "the run ended before this fault was due"));
    }

    private Task<HistoryVerdict> CheckAsync(IReadOnlyList<OperationLog> logs, TimeSpan finalFrom)
    {
        _check = new HistoryCheck(new RecordedHistory(logs, _families), _families, finalFrom);
        Enter(NemesisPhase.Checking, null);
        return _check.RunAsync();
    }

    /// <summary>Measures the maximum throughput and sets the rate, if the load is given as a fraction of the maximum.</summary>
    private async Task<double?> MeasureAsync(CancellationToken cancellationToken)
    {
        if (_options.Rate is not null || _options.LoadShare >= 1)
        {
            return null;
        }

        Enter(NemesisPhase.Measuring, null);
        try
        {
            // Opening the connections is not part of the measurement. If a client gets no answer here, the checks of recovery report it.
            await _progress.AwaitAllSinceAsync(TimeSpan.Zero, _options.RecoveryBound, _clock, cancellationToken).ConfigureAwait(false);
            Enter(NemesisPhase.Measuring, WarmUp + Measurement);
            await Task.Delay(WarmUp, _clock.Provider, cancellationToken).ConfigureAwait(false);
            var (before, start) = (_progress.Answered, _clock.Now);
            await Task.Delay(Measurement, _clock.Provider, cancellationToken).ConfigureAwait(false);
            var maximum = (_progress.Answered - before) / (_clock.Now - start).TotalSeconds;
            _progress.Interval = IntervalOf(Math.Max(maximum * _options.LoadShare, _options.Clients / MaxMeasuredInterval.TotalSeconds));
            return maximum;
        }
        catch (OperationCanceledException)
        {
            // The run was stopped. The following phases observe the same token.
            return null;
        }
    }

    /// <summary>Waits until every client has been answered since everything was healed, and every datacenter is ready.</summary>
    /// <returns>How long it took.</returns>
    private async Task<TimeSpan> RecoverAsync(ReadinessProbe probe)
    {
        Enter(NemesisPhase.Recovering, _options.RecoveryBound);
        var healed = _clock.Now;
        var silent = await _progress.AwaitAllSinceAsync(healed, _options.RecoveryBound, _clock, CancellationToken.None).ConfigureAwait(false);
        var recovery = _clock.Now - healed;
        if (silent > 0)
        {
            _notRecovered.Add(
                $"After everything was healed, {silent} of {_options.Clients} clients had no answer within {_options.RecoveryBound.TotalSeconds:0} s.");
        }

        var missing = await probe.AwaitAllAsync(_options.RecoveryBound, CancellationToken.None).ConfigureAwait(false);
        if (missing.Count > 0)
        {
            _notRecovered.Add($"At the end, {string.Join(", ", missing)}.");
        }

        return recovery;
    }

    /// <summary>
    /// Sends the final requests through every datacenter: one write per family, or one read per key. The writes are needed because reads alone would not reveal
    /// a store that rejects writes.
    /// </summary>
    private async Task FinishAsync(IReadOnlyList<WorkClient> finishers, string what, int step, Func<WorkClient, int, Task<bool>> ask)
    {
        var keys = _families.Count * KeyFamilies.Size;
        var unanswered = await Task.WhenAll(finishers.Select((client, i) => ReadShareAsync(client, i / _target.Endpoints.Count * step))).ConfigureAwait(false);
        if (unanswered.Sum() is > 0 and var count)
        {
            _notRecovered.Add($"At the end, {count} {what} had no answer.");
        }

        async Task<int> ReadShareAsync(WorkClient client, int first)
        {
            var (missing, inARow) = (0, 0);
            for (var key = first; key < keys; key += FinishersPerEndpoint * step)
            {
                // Try twice, because the first attempt may find a bucket asleep with a stale leader. Stop after several unanswered calls, because each costs a
                // full call timeout.
                var isAnswered = inARow < MaxUnanswered && (await ask(client, key).ConfigureAwait(false) || await ask(client, key).ConfigureAwait(false));
                missing += isAnswered ? 0 : 1;
                inARow = isAnswered ? 0 : inARow + 1;
            }

            return missing;
        }
    }

    private async Task<bool> ReadAsync(WorkClient client, int key)
    {
        var isAnswered = await client.ReadAsync(key).ConfigureAwait(false);
        Interlocked.Add(ref _finalReads, isAnswered ? 1 : 0);
        return isAnswered;
    }

    private WorkClient CreateClient(int number, HttpStore store) =>
        new(number, store, _families, _options.KeyPrefix, _random.Fork(), _progress, _clock);

    private HttpStore CreateStore(Uri endpoint)
    {
        var attempt = TimeSpan.FromSeconds(2);

        // Use a single endpoint: each client stays with its datacenter and reconnects soon after an outage.
        return new HttpStore(
            _options.Security.ForWorkload(new StoreClientOptions
            {
                Endpoints = [endpoint],
                PrefersLeaders = false,
                Timeout = _options.CallTimeout,
                AttemptTimeout = attempt < _options.CallTimeout ? attempt : _options.CallTimeout,
                EndpointRest = TimeSpan.FromMilliseconds(50),
                MaxEndpointRest = TimeSpan.FromMilliseconds(250),
                MaxConnectionsPerEndpoint = _options.Clients + ReadersPerEndpoint + FinishersPerEndpoint,
            }),
            _clock.Provider);
    }

    private TimeSpan IntervalOf(double rate) => TimeSpan.FromSeconds(_options.Clients / rate);

    private void Enter(NemesisPhase phase, TimeSpan? duration) => (_phaseStart, _phaseDuration, _phase, _awaited) = (_clock.Now, duration, phase, null);
}
