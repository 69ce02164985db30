using Microsoft.Extensions.Logging;
using OrleansStore.Storage.Log;

namespace OrleansStore.Storage.Databases;

/// <summary>The claim (ownership lease) of one silo. A single renewal covers all its buckets (invariant "one writer per replica").</summary>
/// <remarks>
/// <para>Two silos never believe that they hold the same replica, for three reasons. (1) The database measures the claim from when it executes a renewal. This
/// process measures from before it sent the renewal, and subtracts <see cref="DatabaseOptions.MaxClockDrift"/>. (2) Other silos treat a claim as ended only
/// once it has been <em>deleted</em>, which requires that it has expired by the database's clock. A concurrent renewal either runs first and prevents the
/// deletion, or finds no row. (3) If a renewal finds no row, the silo takes a new claim, and moves a writer to it only if no newer writer was opened
/// (<see cref="IReplicaDatabase.RetakeHoldsAsync"/>).</para> <para>This assumes that the database's clock is not stepped forward by more than the allowed drift
/// during a claim.</para>
/// </remarks>
internal sealed partial class SiloClaim : IAsyncDisposable
{
    private readonly DatabaseEnvironment _environment;
    private readonly ILogger _logger;
    private readonly AsyncSignal _signal = new();
    private readonly CancellationTokenSource _stop = new();
    private volatile ClaimTerm _term;
    private volatile IClaimHolder? _holder;
    private volatile string? _impediment;
    private Task _loop = Task.CompletedTask;
    private ClaimId? _candidate;
    private MonotonicTime _nextRenewal;
    private long _takenAt;

    private SiloClaim(DatabaseEnvironment environment, ClaimTerm term)
    {
        _environment = environment;
        _logger = environment.Logger;
        _term = term;
    }

    /// <summary>The current term. It is replaced by a new object when the claim is lost and taken again.</summary>
    public ClaimTerm Term => _term;

    /// <summary>When the claim was taken. An exclusive claim has been the only claim since then.</summary>
    public MonotonicTime TakenAt => new(Volatile.Read(ref _takenAt));

    /// <summary>The reason why renewals are currently failing, or null if they succeed.</summary>
    public string? Impediment => _impediment;

    /// <summary>Takes a claim. If another silo's claim conflicts, waits long enough for it to expire unless it is renewed.</summary>
    /// <exception cref="StoreException">
    /// The conflicting claim is still being renewed (<see cref="ErrorCode.DataFolderInUse"/>), or the database cannot be used.
    /// </exception>
    public static async ValueTask<SiloClaim> TakeAsync(DatabaseEnvironment environment, CancellationToken cancellationToken)
    {
        var options = environment.Options;
        var id = ClaimId.Draw(environment.Random);
        for (var end = environment.Now + (options.ClaimDuration * (1 + (2 * DatabaseOptions.MaxClockDrift)));;)
        {
            var sentAt = environment.Now;
            var rival = await environment.RetryAsync(
                token => environment.Database.TakeClaimAsync(id, options.Owner, options.IsExclusive, options.ClaimDuration, token), cancellationToken);
            if (rival is null)
            {
                var term = new ClaimTerm(id);
                term.Extend(sentAt + options.TrustedDuration);
                var claim = new SiloClaim(environment, term) { _nextRenewal = sentAt + options.RenewalInterval, _takenAt = environment.Now.Ticks };
                claim._loop = Task.Factory.StartNew(claim.RunAsync, CancellationToken.None, TaskCreationOptions.DenyChildAttach, environment.Scheduler)
                    .Unwrap();
                return claim;
            }

            if (environment.Now >= end)
            {
                throw new StoreException(
                    ErrorCode.DataFolderInUse, $"{environment.Database.Name} is in use by {rival}, and the settings do not allow two silos to share it.");
            }

            await environment.DelayAsync(options.PollInterval, cancellationToken);
        }
    }

    /// <summary>The storage that uses the claim; null before <see cref="Attach"/>.</summary>
    public IClaimHolder? Holder => _holder;

    /// <summary>Sets the storage that acts under the claim. Called once.</summary>
    public void Attach(IClaimHolder holder) => _holder = holder;

    /// <summary>Wakes the loop, so that it checks for waiting writers.</summary>
    public void Wake() => _signal.Set();

    /// <summary>Waits until a new term has replaced the given one.</summary>
    public async ValueTask WaitForNewTermAsync(ClaimTerm lost, CancellationToken cancellationToken)
    {
        _nextRenewal = default;
        Wake();
        while (ReferenceEquals(_term, lost))
        {
            await _environment.DelayAsync(_environment.Options.PollInterval, cancellationToken);
        }
    }

    /// <summary>Releases the claim, so that other silos need not wait for it to expire. If the database is unreachable, the claim expires instead.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _signal.Set();
        await _loop;
        _term.End();
        try
        {
            await _environment.Database.ReleaseClaimAsync(_term.Id, CancellationToken.None);
        }
        catch (StoreException reason)
        {
            LogNotReleased(_environment.Database.Name, reason.Message);
        }

        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await StepAsync();
                if (_impediment is not null)
                {
                    _impediment = null;
                    LogRenewedAgain(_environment.Database.Name);
                }
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception reason)
            {
                // This is the top level of a driver loop. Any failure is safe: without a renewal the claim expires, and this silo stops serving.
                if (_impediment is null)
                {
                    LogNotRenewed(_environment.Database.Name, reason);
                }

                _impediment = reason.Message;
                await PauseAsync(_environment.Options.PollInterval);
            }
        }
    }

    private async ValueTask StepAsync()
    {
        if (_environment.Now >= _nextRenewal)
        {
            await RenewAsync();
        }

        if (_holder is { IsWaiting: true } holder)
        {
            await holder.PollAsync(_term, _stop.Token);
        }

        var untilRenewal = _nextRenewal - _environment.Now;
        if (untilRenewal > TimeSpan.Zero)
        {
            var poll = _environment.Options.PollInterval;
            await PauseAsync(_holder is { IsWaiting: true } && poll < untilRenewal ? poll : untilRenewal);
        }
    }

    private async ValueTask RenewAsync()
    {
        var options = _environment.Options;
        var sentAt = _environment.Now;
        if (await _environment.Database.RenewClaimAsync(_term.Id, options.ClaimDuration, _stop.Token))
        {
            // The response may come from another server that lacks confirmed writes. In that case neither this renewal nor any later one is valid.
            if (_holder is { } speaker && await speaker.FindForgottenAsync(isForClaim: true, _stop.Token) is { } forgotten)
            {
                _term.End();
                speaker.OnForgotten(new StoreException(ErrorCode.DataOutdated, forgotten));
                _nextRenewal = sentAt + options.RenewalInterval;
                return;
            }

            // Measure from the send, not from the response, because the database measures from some moment in between.
            _term.Extend(sentAt + options.TrustedDuration);
            _nextRenewal = sentAt + options.RenewalInterval;
            if (_holder is { } holder)
            {
                await holder.OnRenewedAsync(_term, _stop.Token);
            }
        }
        else
        {
            await RetakeAsync();
        }
    }

    private async ValueTask RetakeAsync()
    {
        _term.End();
        var options = _environment.Options;

        // Reuse the id until it succeeds. Otherwise an attempt with an unknown outcome could block the next one.
        var id = _candidate ??= ClaimId.Draw(_environment.Random);
        var sentAt = _environment.Now;
        if (await _environment.Database.TakeClaimAsync(id, options.Owner, options.IsExclusive, options.ClaimDuration, _stop.Token) is { } rival)
        {
            throw new StoreException(ErrorCode.DataFolderInUse, $"The claim expired, and {rival} has taken over the database.", isTransient: true);
        }

        // 1. Take the claim. 2. Register each writer under it if it is still the newest. 3. Only then send anything under it.
        var term = new ClaimTerm(id);
        if (_holder is { } holder)
        {
            await holder.OnRetakenAsync(term, _stop.Token);
        }

        Volatile.Write(ref _takenAt, _environment.Now.Ticks);
        term.Extend(sentAt + options.TrustedDuration);
        _nextRenewal = sentAt + options.RenewalInterval;
        _term = term;
        _candidate = null;
        LogTakenAgain(_environment.Database.Name);
    }

    private async ValueTask PauseAsync(TimeSpan pause)
    {
        // Use a timer that sets the signal, because the signal can end the pause early and no continuation may leave the scheduler.
        await using var timer = _environment.Time.CreateTimer(static state => ((AsyncSignal)state!).Set(), _signal, pause, Timeout.InfiniteTimeSpan);
        await _signal.WaitAsync();
    }

    [LoggerMessage(
        20, LogLevel.Warning, "The claim on {Database} cannot be renewed; when it expires, the buckets of this silo stop serving until it is renewed")]
    private partial void LogNotRenewed(string database, Exception reason);

    [LoggerMessage(21, LogLevel.Information, "The claim on {Database} is renewed again")]
    private partial void LogRenewedAgain(string database);

    [LoggerMessage(
        22, LogLevel.Warning,
        "The claim on {Database} had expired and another silo removed it. This silo took a new claim. " +
        "Buckets that other silos have opened in the meantime stay with them")]
    private partial void LogTakenAgain(string database);

    [LoggerMessage(23, LogLevel.Information, "The claim on {Database} could not be released and will expire: {Reason}")]
    private partial void LogNotReleased(string database, string reason);
}
