using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Access.Audit;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Audit;
using OrleansStore.Service.Access.Modes;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Datacenters.Access;

/// <summary>Connects the access control of a router to its datacenter: the stored mode, the root token file, the audit log, warnings and metrics.</summary>
/// <remarks>Safe for concurrent use.</remarks>
internal sealed partial class DatacenterAccess : IAccessModeStore, IAuditLog, IDisposable
{
    private readonly DatacenterOptions _options;
    private readonly IDatacenterUplink _uplink;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly StoredAccessMode _stored;
    private readonly RootTokenFile? _rootToken;
    private readonly AuditLogFile? _auditLog;
    private readonly RefusalSummary _refusals;
    private readonly AccessMetrics _metrics;
    private AccessControl _control = null!;
    private AccessMode _modeAtStart;

    // The time from which the table can be expected to be current: the last change of the mode, or the opening of the storage.
    private long _pollingSince = long.MaxValue;

    public DatacenterAccess(DatacenterOptions options, DatacenterEnvironment environment, IDatacenterUplink uplink, BucketSilo silo, FollowedTopology topology)
    {
        (_options, _uplink, _time, _logger) = (options, uplink, environment.Time, environment.Logger);
        _stored = new StoredAccessMode(silo, uplink, topology, _time);
        Raiser = new AccessModeRaiser(options.Access.Mode, _stored, uplink, this);

        // The data folder of a simulated run is not on this machine.
        var hasFolder = options.Postgres is null && environment.Scheduler is null;
        var rootPath = options.Access.RootTokenFile ?? (hasFolder ? Path.Join(options.DataDirectory, AccessControlOptions.DefaultRootTokenFile) : null);
        _rootToken = rootPath is null ? null : new RootTokenFile(rootPath, _time, _logger);
        _auditLog = options.Access.AuditLogFile is { } auditPath ? new AuditLogFile(auditPath, options.Datacenter, _time, _logger) : null;
        _refusals = new RefusalSummary(_time);
        _metrics = new AccessMetrics(options.Datacenter);
    }

    public AccessModeRaiser Raiser { get; }

    /// <summary>Whether the mode is on, although it was not when the datacenter began to accept requests.</summary>
    public bool WasTurnedOn => _control.Mode == AccessMode.On && _modeAtStart != AccessMode.On;

    /// <summary>Adds the settings and ports of this datacenter to the options of its router. Values that a test has set there are kept.</summary>
    public AccessOptions Complete(AccessOptions router) => router with
    {
        // An exposed process stays closed if another one lowers the mode of the store.
        Mode = _options.Access.NeedsModeOn ? AccessMode.On : _options.Access.Mode > router.Mode ? _options.Access.Mode : router.Mode,
        IsOffByChoice = _options.Access.IsOffByChoice,
        IsHttpEncrypted = _options.Access.Http == HttpExposure.Encrypted,
        Grace = router.Grace == AccessOptions.DefaultGrace ? _options.Access.Grace : router.Grace,
        RootToken = router.RootToken ?? _rootToken,
        AuditLog = this,
        Modes = this,
        Refusals = _refusals,
    };

    /// <summary>Begins to follow the stored mode. Called before the links start and before any request.</summary>
    public void Attach(AccessControl control)
    {
        (_control, _modeAtStart) = (control, control.Mode);
        _metrics.Observe(control, () => _auditLog?.Dropped ?? 0);

        // The router adopts a topology in the background. The mode must not wait for that, because a joining datacenter opens its storage next.
        _uplink.TopologyChanged += (_, _) => _stored.Follow(OnStored);
        LogMode(isChange: false);
        if (control.Mode != AccessMode.Off && _rootToken?.Warning is null)
        {
            LogNoRootToken(_logger, _options.Datacenter, _rootToken?.FilePath ?? "FILE", _rootToken is null ? " and restart with --root-token-file FILE" : "");
        }
    }

    /// <summary>Notes that the storage is open, so that the table can be loaded.</summary>
    public void OnServing() => Volatile.Write(ref _pollingSince, _time.GetTimestamp());

    /// <summary>Adds the reasons and warnings of access control.</summary>
    public Readiness AddTo(Readiness readiness) => new(readiness.Reasons.AddRange(ListWarnings()));

    public async ValueTask<AccessModeStatus> ReadAsync()
    {
        ImmutableArray<string> pending = [.. (await _stored.ListPendingAsync()).Select(static silo => silo.Name)];
        return new AccessModeStatus(_options.Datacenter, _control.Mode, _stored.Current, pending, [.. ListWarnings().Select(static warning => warning.Text)]);
    }

    public async ValueTask<AccessModeStatus> SetAsync(AccessMode mode, CancellationToken cancellationToken)
    {
        var before = _stored.Current;
        if (mode == AccessMode.On && before != mode && _options.Access.FindGaps(_options.Security).ToList() is { Count: > 0 } gaps)
        {
            throw new StoreException(ErrorCode.Unsafe, $"The mode was not changed, because of the settings of {_options.Datacenter}: {string.Join(' ', gaps)}");
        }

        if (mode < before && _options.Access is { NeedsModeOn: true, Mode: not AccessMode.On })
        {
            throw new StoreException(
                ErrorCode.Unsafe, $"The mode was not changed, because {_options.Datacenter} listens beyond loopback. First restart it with --access off.");
        }

        if (_uplink.WaitsFor is { Length: > 0 } reason)
        {
            throw new StoreException(ErrorCode.Unavailable, $"The store is not formed: {reason}.", isTransient: true);
        }

        await _stored.SetAsync(mode, cancellationToken);
        _stored.Follow(OnStored);

        // The caller can administer the store and a root token can always be made, so a missing administrator is no reason to refuse.
        var administrators = mode == AccessMode.On && await _control.RefreshAsync(isUrgent: true)
            ? AccessWarnings.OfAdministrators(_control.Table, _control.Wall())
            : null;
        var lowered = mode < before ? "A process that was started with a stricter --access keeps obeying it, and raises the mode at its next start." : null;
        var status = await ReadAsync();
        return status with { Warnings = [.. status.Warnings, .. new[] { administrators, lowered }.OfType<string>()] };
    }

    public void Write(AuditEvent entry)
    {
        _metrics.Count(entry.Kind);
        if (entry.Kind == AuditEventKind.WouldRefuse)
        {
            _refusals.Add(entry);
        }

        _auditLog?.Write(entry);
        _options.Router.Access.AuditLog?.Write(entry);
    }

    public void Dispose()
    {
        _metrics.Dispose();
        _auditLog?.Dispose();
    }

    private void OnStored(AccessMode mode)
    {
        if (Volatile.Read(ref _pollingSince) != long.MaxValue)
        {
            OnServing();
        }

        Raiser.OnStored(mode);
        _control.SetStoredMode(mode);
        LogMode(isChange: true);
    }

    private ImmutableArray<ReadinessReason> ListWarnings()
    {
        var since = Volatile.Read(ref _pollingSince);
        var isTableDue = _control.Mode == AccessMode.On && since != long.MaxValue && _time.GetElapsedTime(since) > AccessControl.MaxTableAge;
        ReadinessReason?[] warnings =
        [
            .. AccessWarnings.OfExposure(_control.Mode, _options.Access, _options.Security),
            _uplink.WaitsFor.Length == 0 ? AccessWarnings.OfSetting(_options.Access.Mode, _stored.Current, !Raiser.IsDone) : null,
            isTableDue ? AccessWarnings.OfAge(_control.Freshness, _control.TableAge) : null,
            AccessWarnings.OfRecords(_control.Table),
            AccessWarnings.Of(ReadinessCodes.RootToken, _rootToken?.Warning),
            AccessWarnings.Of(ReadinessCodes.AuditLogFailing, _auditLog?.Warning),
        ];
        return [.. warnings.OfType<ReadinessReason>()];
    }

    private void LogMode(bool isChange)
    {
        if (isChange || _control.Mode != AccessMode.Off)
        {
            var (obeyed, stored) = (AccessModeNames.Of(_control.Mode), AccessModeNames.Of(_stored.Current));
            LogObeys(_logger, _options.Datacenter, obeyed, stored);
        }

        foreach (var warning in AccessWarnings.OfExposure(_control.Mode, _options.Access, _options.Security))
        {
            LogWarning(_logger, warning.Text);
        }
    }

    [LoggerMessage(6530, LogLevel.Information, "{Datacenter} obeys access mode {Mode}; the stored mode is {StoredMode}")]
    private static partial void LogObeys(ILogger logger, string datacenter, string mode, string storedMode);

    [LoggerMessage(6532, LogLevel.Information,
        "{Datacenter} has no root token. If the store has no administrator yet, run `ostore access root-token {Path}`{Restart}")]
    private static partial void LogNoRootToken(ILogger logger, string datacenter, string path, string restart);

    [LoggerMessage(6531, LogLevel.Warning, "{Warning}")]
    private static partial void LogWarning(ILogger logger, string warning);
}
