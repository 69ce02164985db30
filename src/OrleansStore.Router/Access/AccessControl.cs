using System.Security.Claims;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Certificates;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Access;

/// <summary>The state of access control in one process: the mode, the table of users, roles and credentials, and the age of that table.</summary>
/// <remarks>In mode <see cref="AccessMode.Off"/> it sends nothing unless a request needs the table. Safe for concurrent use.</remarks>
internal sealed class AccessControl : IDisposable
{
    /// <summary>The longest time for which a datacenter can miss a revocation, except in the grace period.</summary>
    public static readonly TimeSpan MaxTableAge = TimeSpan.FromSeconds(10);

    private readonly TableFollower _follower;
    private readonly Func<MonotonicTime> _now;
    private readonly Lock _modeLock = new();
    private volatile AccessMode _mode = AccessMode.Off;

    public AccessControl(AccessOptions options, IAccessRecordStore records, TimeProvider time, Func<MonotonicTime> now, Func<WallTime> wall)
    {
        (Options, Records, _now, Wall) = (options, records, now, wall);
        var environment = options.Environment ?? new FollowerEnvironment(Scheduler: null, new Supervisor(time, NullLogger.Instance));
        (Supervisor, Certificates) = (environment.Supervisor, new CertificateInventory(environment.Supervisor));
        _follower = new TableFollower(records, environment, time, now, OnRefreshed);
        RootLogins = new RootLogins(options.RootToken);
        Authenticator = new Authenticator(_follower, RootLogins, wall);
        Rechecks = new RecheckSchedule(time, environment.Scheduler, () => Mode != AccessMode.Off);
        Changed += Rechecks.RunSoon;
    }

    /// <summary>Raised after the mode or the table has changed. Handlers must not wait.</summary>
    public event Action? Changed;

    public AccessOptions Options { get; }

    public Authenticator Authenticator { get; }

    public RootLogins RootLogins { get; }

    public RecheckSchedule Rechecks { get; }

    /// <summary>The certificates with which this process authenticates itself, its clients and its peers.</summary>
    public CertificateInventory Certificates { get; }

    /// <summary>Receives the results of background work that refreshes credentials and certificates.</summary>
    public Supervisor Supervisor { get; }

    public IAccessRecordStore Records { get; }

    public Func<WallTime> Wall { get; }

    public Func<MemoryPlan> ReadMemory { get; init; } = static () => new(long.MaxValue);

    /// <summary>The mode that this process obeys: the stricter of its own setting and the mode of the store.</summary>
    public AccessMode Mode => _mode;

    public AccessTable Table => _follower.Current.Table;

    /// <summary>The time since the table was last confirmed, on the monotonic clock; null if it never was.</summary>
    public TimeSpan? TableAge => _follower.Current.ConfirmedAt is { } confirmed ? _now() - confirmed : null;

    /// <summary>Whether the last refresh that has ended failed.</summary>
    public bool HasRefreshFailed => _follower.HasFailed;

    public TableFreshness Freshness => TableAge is not { } age ? TableFreshness.Stale
        : age <= MaxTableAge ? TableFreshness.Fresh
        : age <= MaxTableAge + Options.Grace ? TableFreshness.InGrace
        : TableFreshness.Stale;

    /// <summary>Returns the mode for the requests of a caller.</summary>
    /// <remarks>The S3 port needs a key in every mode, so a key must never do more than its user may. The other ports then need no credential.</remarks>
    public AccessMode ModeFor(ClaimsPrincipal principal) =>
        principal is Caller { Kind: CallerKind.User, Credential.Kind: CredentialKind.S3Key } ? AccessMode.On : _mode;

    /// <summary>Applies the mode of the store. The owner calls this once at the start, and after every change.</summary>
    public void SetStoredMode(AccessMode stored)
    {
        lock (_modeLock)
        {
            var mode = stored > Options.Mode ? stored : Options.Mode;
            if (mode == _mode)
            {
                return;
            }

            _mode = mode;
            _follower.SetPolling(mode != AccessMode.Off);
        }

        Changed?.Invoke();
    }

    /// <inheritdoc cref="TableFollower.Offer"/>
    public void Offer(AccessTable written) => _follower.Offer(written);

    /// <inheritdoc cref="TableFollower.RefreshAsync"/>
    /// <remarks>Only a request that is already authorized may be urgent.</remarks>
    public Task<bool> RefreshAsync(bool isUrgent = false) => _follower.RefreshAsync(isUrgent);

    /// <summary>Returns a table that includes every change that was acknowledged before the call. Only authorized requests may call this.</summary>
    /// <exception cref="StoreException">The bucket of the table did not respond.</exception>
    public async ValueTask<AccessTable> GetCurrentTableAsync(CancellationToken cancellationToken) =>
        await RefreshAsync(isUrgent: true).WaitAsync(cancellationToken)
            ? Table
            : throw new StoreException(
                ErrorCode.Unavailable, "The bucket that stores users and roles did not respond. It needs a majority of its datacenters.", isTransient: true);

    /// <summary>Returns the current state of a caller that is anonymous or has a valid credential. The mode does not matter.</summary>
    /// <exception cref="StoreException">The credential is not accepted.</exception>
    public Caller RequireAccepted(ClaimsPrincipal principal) => Authenticator.Revalidate(principal) switch
    {
        { Kind: CallerKind.Rejected } caller => throw new StoreException(ErrorCode.Unauthenticated, caller.Rejection!),
        { Kind: CallerKind.Unverified } caller => throw new StoreException(ErrorCode.AccessStale, caller.Rejection!, isTransient: true),
        var caller => caller,
    };

    /// <summary>Returns the current state of a caller that has a valid credential. The mode does not matter.</summary>
    /// <exception cref="StoreException">The caller has no valid credential.</exception>
    public Caller RequireAuthenticated(ClaimsPrincipal principal) => RequireAccepted(principal) is { Kind: not CallerKind.Anonymous } caller
        ? caller
        : throw new StoreException(ErrorCode.Unauthenticated, "This request needs a credential. Send a token.");

    /// <summary>Returns the current state of a caller that has a credential with the right <c>admin</c>. The mode does not matter.</summary>
    /// <exception cref="StoreException">The caller has no valid credential, or lacks the right.</exception>
    public Caller RequireAdministrator(ClaimsPrincipal principal) => RequireAuthenticated(principal) is var caller && caller.Grants.Has(StoreRights.Admin)
        ? caller
        : throw new StoreException(ErrorCode.Forbidden, $"The user '{caller.Name}' needs the right admin.");

    public void Dispose()
    {
        _follower.Dispose();
        Rechecks.Dispose();
    }

    private void OnRefreshed(bool hasChanged)
    {
        if (hasChanged)
        {
            Changed?.Invoke();
        }
    }
}
