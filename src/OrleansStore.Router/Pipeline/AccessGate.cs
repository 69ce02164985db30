using System.Security.Claims;
using OrleansStore.Service.Access;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Pipeline;

/// <summary>Decides whether the requests to one keyspace are served, and reports those that are not.</summary>
/// <remarks>An allowed request completes synchronously. Safe for concurrent use.</remarks>
internal sealed class AccessGate(KeyspaceRouter router)
{
    // A refusal by a current table is probably right, so it waits only briefly for a newer one.
    private static readonly TimeSpan RefusalWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan OutdatedTableWait = TimeSpan.FromSeconds(3);

    public AccessControl Control => router.Access;

    public AuditTrail Audit { get; } = new(router);

    /// <summary>Refuses, in mode on, a caller that may not even learn whether its request is valid.</summary>
    /// <returns>The context, with the time that is left.</returns>
    /// <exception cref="StoreException">The request is refused.</exception>
    public ValueTask<RequestContext> EnterAsync(GuardedRequest request, RequestContext context, CancellationToken cancellationToken) =>
        Control.ModeFor(context.Principal) == AccessMode.On && Decide(request, context, isEntry: true) is { } denial
            ? SettleAsync(request, context, denial, isEntry: true, cancellationToken)
            : new(context);

    /// <summary>Checks every access that a valid request declares.</summary>
    /// <returns>The context, with the time that is left.</returns>
    /// <exception cref="StoreException">The request is refused.</exception>
    public ValueTask<RequestContext> AuthorizeAsync(GuardedRequest request, RequestContext context, CancellationToken cancellationToken)
    {
        var allowed = Decide(request, context, isEntry: false, out var leases) is { } denial
            ? SettleAsync(request, context, denial, isEntry: false, cancellationToken)
            : new(context);
        return leases is null ? allowed : CheckLeasesAsync(request, allowed, leases, cancellationToken);
    }

    /// <summary>Whether the table at hand allows an <see cref="EntryCheck"/>. It spares the fronts an allocation.</summary>
    public bool MayEnter(string keyspace, ClaimsPrincipal principal)
    {
        if (Control.ModeFor(principal) != AccessMode.On)
        {
            return true;
        }

        var decision = new AccessDecision(Control, principal);
        var check = new AccessCheck(ref decision, router.CheckedKeyspace);
        check.Identify();
        check.Enter(keyspace);
        return decision.Conclude() is null;
    }

    /// <summary>Checks a request by the table at hand, without reporting anything.</summary>
    public Denial? FindDenial(GuardedRequest request, in RequestContext context) => Decide(request, context, isEntry: false);

    /// <summary>Refreshes the table if that may lift a denial, and returns the denial that remains.</summary>
    public ValueTask<Denial?> ConfirmAsync(GuardedRequest request, RequestContext context, Denial denial, CancellationToken cancellationToken) =>
        ConfirmAsync(request, context, denial, isEntry: false, cancellationToken);

    private async ValueTask<RequestContext> CheckLeasesAsync(
        GuardedRequest request, ValueTask<RequestContext> allowed, List<(LeaseId Lease, bool IsRevoked)> leases, CancellationToken cancellationToken)
    {
        var context = await allowed;
        foreach (var (lease, isRevoked) in leases.Distinct())
        {
            var (started, own) = (router.Now, context with { Principal = InternalPrincipal.OnBehalfOf(context.Principal) });
            var read = (await router.Service.ReadAsync(lease.StateKey, ReadConsistency.Linearizable, own, cancellationToken)).Result;
            context = context.After(router.Now - started);
            if (read.Record is { } record)
            {
                context = await AuthorizeAsync(new LeaseKeysCheck(request.AuditName, lease, LeaseState.Of(record), isRevoked), context, cancellationToken);
            }
            else if (read.Status != ReadStatus.NotFound && Control.Mode == AccessMode.On)
            {
                var code = read.Status == ReadStatus.Throttled ? ErrorCode.Throttled : ErrorCode.Unavailable;
                throw new StoreException(code, $"The keys of the lease {lease} cannot be checked now. Nothing was changed.", isTransient: true);
            }
        }

        return context;
    }

    private Denial? Decide(GuardedRequest request, in RequestContext context, bool isEntry) => Decide(request, context, isEntry, out _);

    private Denial? Decide(GuardedRequest request, in RequestContext context, bool isEntry, out List<(LeaseId, bool)>? leases)
    {
        leases = null;
        if (context.Principal is InternalPrincipal)
        {
            return null;
        }

        var decision = new AccessDecision(Control, context.Principal) { UsesFrontRecords = context.UsesFrontRecords };
        var check = new AccessCheck(ref decision, router.CheckedKeyspace);
        if (isEntry)
        {
            check.Identify();
            request.RequireEntry(check);
        }
        else
        {
            request.RequireAccess(check);
        }

        leases = decision.UncheckedLeases;
        return decision.Conclude();
    }

    private async ValueTask<RequestContext> SettleAsync(
        GuardedRequest request, RequestContext context, Denial suspected, bool isEntry, CancellationToken cancellationToken)
    {
        var started = router.Now;
        if (await ConfirmAsync(request, context, suspected, isEntry, cancellationToken) is { } denial)
        {
            Audit.Report(request, context, denial);
            if (denial.IsEnforced)
            {
                router.Metrics.CountRequest(request.AuditName, denial.Code.ToString(), router.Now - started);
                throw denial.ToException();
            }
        }

        return context.Timeout > TimeSpan.Zero ? context.After(router.Now - started) : context;
    }

    private async ValueTask<Denial?> ConfirmAsync(
        GuardedRequest request, RequestContext context, Denial denial, bool isEntry, CancellationToken cancellationToken)
    {
        var wait = WaitFor(denial);
        if (wait == TimeSpan.Zero)
        {
            return denial;
        }

        wait = context.Timeout > TimeSpan.Zero && context.Timeout / 2 < wait ? context.Timeout / 2 : wait;
        using (var timeout = new CancellationTokenSource(wait, router.Time))
        using (var end = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken))
        {
            try
            {
                await Control.RefreshAsync().WaitAsync(end.Token);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                // The table at hand decides.
            }
        }

        return Decide(request, context, isEntry);
    }

    /// <summary>Returns how long a denial waits for a newer table. Another datacenter may have granted the right a moment ago.</summary>
    private TimeSpan WaitFor(Denial denial)
    {
        if (!denial.DependsOnTable)
        {
            return TimeSpan.Zero;
        }

        // Without the periodic refresh, an earlier failure says nothing about the present.
        var isCutOff = Control.Mode != AccessMode.Off && Control.HasRefreshFailed;
        var isFresh = Control.Freshness == TableFreshness.Fresh;
        if (!denial.IsEnforced)
        {
            // Mode audit delays a request only while it loads the table, without which it would report every caller.
            return isFresh || isCutOff ? TimeSpan.Zero : OutdatedTableWait;
        }

        // A process that has just started keeps waiting, because its buckets may be about to elect their leaders.
        return isCutOff && Control.TableAge is not null ? TimeSpan.Zero : isFresh || isCutOff ? RefusalWait : OutdatedTableWait;
    }
}
