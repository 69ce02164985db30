using System.Collections.Immutable;
using OrleansStore.Backup.Hosting;
using OrleansStore.Datacenters.Access;
using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Damage;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Files.Keeping.Health;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Status;
using OrleansStore.Service.Work;

namespace OrleansStore.Datacenters;

/// <summary>The status of a datacenter, which is available even before its store is formed.</summary>
internal sealed class DatacenterStatus(
    BucketSilo silo, IDatacenterUplink uplink, DatacenterAccess access, DatacenterEncryption encryption, DamageResponse damage, DatacenterOptions options,
    FollowedTopology followed, TimeProvider time)
    : IStoreStatusSource
{
    // An upgrade takes two rounds, in each of which all datacenters persist their agreement and notify each other.
    private static readonly TimeSpan UpgradeTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan UpgradeRetryInterval = TimeSpan.FromMilliseconds(250);

    private readonly DatacenterChanges _changes = new(silo, uplink, new DatacenterAddresses(options, uplink.Topology), time);
    private readonly KeyspaceChanges _keyspaces = new(silo, uplink, followed, time);

    /// <summary>The health of the blocks of files. It is built on the router, so it is set after the router has been created.</summary>
    public FileHealth? Files { get; set; }

    /// <summary>The warnings about certificates and about differences between processes. It is also set after the router has been created.</summary>
    public DatacenterProtection? Protection { get; set; }

    /// <summary>The warnings about the disks of this process. It is set together with <see cref="Files"/>.</summary>
    public DiskWatch? Disks { get; set; }

    /// <summary>The silos of the store. It is set together with <see cref="Files"/>.</summary>
    public ISiloControl? Silos { get; set; }

    /// <summary>The backups of this process. It is set together with <see cref="Files"/>.</summary>
    public BackupService? Backups { get; set; }

    /// <summary>The collections that need an operator. It is set together with <see cref="Files"/>.</summary>
    public IndexTroubles? Indexes { get; set; }

    /// <summary>The time zones of schedules. It is set together with <see cref="Files"/>.</summary>
    public TimeZones? Zones { get; set; }

    public ISplitControl? Splits { get; set; }

    ISiloControl IStoreStatusSource.Silos => Silos!;

    ISplitControl? IStoreStatusSource.Splits => Splits;

    public StoreId StoreId => uplink.StoreId;

    public string? NotReadyReason => Readiness.NotReadyReason;

    /// <summary>Why this silo refuses all requests until its restart: it runs in the place of a silo of another store. Otherwise null.</summary>
    public string? Conflict { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public string? Removal => uplink.IsRemoved ? RemovalNotice.For(uplink.Topology, uplink.Local.Id) : Conflict;

    public Readiness Readiness
    {
        get
        {
            if (Removal is { } removal)
            {
                return new Readiness([new ReadinessReason(uplink.IsRemoved ? ReadinessCodes.Removed : ReadinessCodes.NotFormed, removal, IsBlocking: true)]);
            }

            var readiness = ReadinessDecider.Decide(silo.GatherFacts() with
            {
                WaitsFor = uplink.WaitsFor.Length > 0 ? uplink.WaitsFor + WhyLinksAreDown() : null,
                Joining = uplink.IsJoining ? uplink.Progress : null,
            });
            if (silo.Moves is { IsComplete: false } moves)
            {
                var estimate = moves.Remaining is { } left ? $" At the current rate, this will take another {Math.Ceiling(left.TotalSeconds)} s."
                    : string.Empty;
                readiness = Warn(
                    ReadinessCodes.BucketsMoving,
                    $"{moves.Total - moves.Settled} of {moves.Total} buckets are moving to the datacenters that the topology of epoch {moves.Epoch} " +
                    $"assigns.{estimate}");
            }

            if (encryption.Problem is { } problem)
            {
                readiness = Warn(ReadinessCodes.EncryptionStalled, problem);
            }

            if (Disks?.Warnings is { IsEmpty: false } warnings)
            {
                readiness = new Readiness(readiness.Reasons.AddRange(warnings));
            }

            if (damage.Problem is { } damaged)
            {
                readiness = Warn(ReadinessCodes.RecordsDamaged, damaged);
            }

            if (string.Join(", ", silo.Supervisor.ListDefective()) is { Length: > 0 } workers)
            {
                readiness = Warn(ReadinessCodes.WorkerFailing, $"Background work has failed unexpectedly: {workers}. Run `ostore status --workers`.");
            }

            if (Backups?.FailingTargets is { Count: > 0 } targets)
            {
                // The error can name paths and accounts, and a health check needs no credential.
                readiness = Warn(
                    ReadinessCodes.BackupFailing,
                    $"Backups to {string.Join(", ", targets)} fail here. Run `ostore backup list` with this address in --endpoints to see the error.");
            }

            readiness = Indexes?.AddTo(readiness) ?? readiness;
            readiness = Zones?.AddTo(readiness) ?? readiness;
            readiness = access.AddTo(Files?.AddTo(readiness) ?? readiness);
            readiness = Protection?.AddTo(readiness) ?? readiness;
            return uplink.PendingUpgrade is { } pending ? Warn(ReadinessCodes.UpgradePending, pending) : readiness;

            Readiness Warn(string code, string text) => new(readiness.Reasons.Add(new ReadinessReason(code, text, IsBlocking: false)));
        }
    }

    public string? Shortage => silo.Shortage;

    bool IStoreStatusSource.IsMemoryShort => silo.Memory.State >= MemoryState.Scarce;

    Supervisor IStoreStatusSource.Supervisor => silo.Supervisor;

    IEncryptionControl IStoreStatusSource.Encryption => encryption;

    public ImmutableArray<LinkStatus> Links() => silo.Links();

    public ValueTask<StopAdvice> AdviseStopAsync() =>
        uplink.IsRemoved ? new(new StopAdvice(0, [], []))
        : uplink.WaitsFor.Length > 0 ? new(StopAdvice.Unknown($"The store is not formed: {uplink.WaitsFor}."))
        : Files!.AdviseStopAsync(
            async () => new AcceptorCheck(silo, uplink.Acceptors, silo.IsReachable).AddTo(await silo.AdviseStopAsync(), silo.Local),
            isOnlySilo: uplink is not SharedUplink,
            CancellationToken.None);

    public void PrepareToStop() => silo.PrepareToStop();

    public ValueTask<StoreVersion> GetVersionAsync() => uplink.GetVersionAsync();

    public ValueTask<TopologyStatus> GetTopologyAsync()
    {
        RequireMember();
        return _changes.ReadAsync();
    }

    public async ValueTask<TopologyStatus> ChangeDatacenterAsync(DatacenterChange change, CancellationToken cancellationToken)
    {
        RequireFormed();
        if (change.Kind == DatacenterChangeKind.Remove && uplink.Topology.Datacenters.FirstOrDefault(each => each.Name == change.Name) is { } removed)
        {
            // The refusals for the buckets come first, because they tell the caller to drain the datacenter or to ask another one.
            await _changes.ChangeAsync(change with { IsDryRun = true }, cancellationToken);
            foreach (var member in uplink.Topology.SilosIn(removed.Id))
            {
                await Files!.RequireEmptyAsync(member.Id, cancellationToken);
            }
        }

        return await _changes.ChangeAsync(change, cancellationToken);
    }

    IRestoreControl IStoreStatusSource.Restores => new RestoreChanges(silo, uplink, followed, time);

    public ValueTask<Epoch> FindLatestEpochAsync()
    {
        RequireFormed();
        return _keyspaces.FindLatestEpochAsync();
    }

    public ValueTask<KeyspaceStatus> PutKeyspaceAsync(KeyspaceWish spec, CancellationToken cancellationToken)
    {
        RequireFormed();
        return new(_keyspaces.PutAsync(spec, cancellationToken));
    }

    public ValueTask DeleteKeyspaceAsync(string name, CancellationToken cancellationToken) =>
        DeleteKeyspaceAsync(name, destroysLockedFiles: false, cancellationToken);

    public ValueTask DeleteKeyspaceAsync(string name, bool destroysLockedFiles, CancellationToken cancellationToken)
    {
        RequireFormed();
        return new(_keyspaces.DeleteAsync(name, destroysLockedFiles, cancellationToken));
    }

    public async ValueTask<StoreVersion> FinalizeUpgradeAsync(CancellationToken cancellationToken)
    {
        RequireMember();
        var version = await uplink.GetVersionAsync();
        if (version.WaitsFor is { } reason)
        {
            throw new StoreException(ErrorCode.NotUpgraded, $"The upgrade cannot be finalized now: {reason}");
        }

        for (var since = time.GetTimestamp(); version.IsPending; version = await uplink.GetVersionAsync())
        {
            if (time.GetElapsedTime(since) > UpgradeTimeout)
            {
                throw new StoreException(
                    ErrorCode.Unavailable, "Not all datacenters have recorded the new feature level yet. Try again.", isTransient: true);
            }

            uplink.FinalizeUpgrade();
            await uplink.Changed.TryWaitUntilAsync(() => uplink.FeatureFloor >= version.NewestLevel, UpgradeRetryInterval, cancellationToken);
        }

        return version;
    }

    public ValueTask<Func<BucketId, LocalReplicaStatus?>> FindReplicasAsync() => uplink.FindReplicasAsync(silo);

    /// <exception cref="StoreException">This datacenter was removed. The error is transient, because another datacenter can serve the request.</exception>
    private void RequireMember()
    {
        if (Removal is { } removal)
        {
            throw new StoreException(ErrorCode.Unavailable, removal, isTransient: true);
        }
    }

    /// <exception cref="StoreException">The store is not formed yet, or this datacenter was removed; transient.</exception>
    private void RequireFormed()
    {
        RequireMember();
        if (uplink.WaitsFor.Length > 0)
        {
            throw new StoreException(ErrorCode.Unavailable, $"The store is not formed: {uplink.WaitsFor}.", isTransient: true);
        }
    }

    // Include why a peer is silent, such as a closed port or a rejected certificate, because the operator needs that next.
    private string WhyLinksAreDown() =>
        string.Concat(Links().Where(link => link.Reason is { Length: > 0 })
            .Select(link => $"; {uplink.Topology.NameOf(link.Peer)}: {link.Reason!.TrimEnd('.')}"));
}
