using OrleansStore.Client;

namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>Grants a lease, never keeps it alive, and checks that leader changes do not renew it. Its reads keep the bucket awake.</summary>
internal sealed class DeadLeaseObserver(HttpStore store, NemesisClock clock)
{
    // Long enough to span many faults, and short enough that a lease which cannot be revoked at the end does not stay for long.
    private static readonly TimeSpan TimeToLive = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private LeaseRenewalCheck _check = new();
    private LeaseId? _lease;

    /// <summary>The violations found, one sentence each.</summary>
    public List<string> Violations { get; } = [];

    public async Task RunAsync(CancellationToken stop)
    {
        await HolderTerms.RepeatAsync(ObserveAsync, clock, stop).ConfigureAwait(false);
        try
        {
            if (_lease is { } lease)
            {
                await store.RevokeLeaseAsync(lease, CancellationToken.None).ConfigureAwait(false);
            }
        }
        catch (StoreException)
        {
            // The lease has no records and expires by itself. Other checks report a store that does not serve.
        }
    }

    private async Task ObserveAsync(CancellationToken stop)
    {
        var lease = _lease ??= await store.MakeLeaseAsync(TimeToLive, stop).ConfigureAwait(false);
        await Task.Delay(Interval, clock.Provider, stop).ConfigureAwait(false);
        var requestedAt = clock.Now;
        var state = await store.FindLeaseAsync(lease, stop).ConfigureAwait(false);
        if (state is null)
        {
            (_lease, _check) = (null, new LeaseRenewalCheck());
        }
        else if (state.Remaining is { } remaining && !_check.IsViolated)
        {
            _check.Observe(requestedAt, clock.Now, remaining);
            if (_check.IsViolated)
            {
                Violations.Add($"the lease {lease} gets no keep-alives, but leader changes have renewed it repeatedly.");
            }
        }
    }
}
