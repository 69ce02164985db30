using System.Globalization;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Targets;
using OrleansStore.Backup;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Restores;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Simulation.Workloads.Indexes;
using OrleansStore.Storage.Testing;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads.Backups;

/// <summary>Takes backups back to back while clients move money between keyspaces. At the end it restores each successful backup into a new store.</summary>
internal sealed class SimBackups(SimCluster cluster) : SimUser(cluster)
{
    public const string Credits = "credits";

    private const string Debits = "debits";
    private const int Accounts = 24;

    private readonly MemoryBackupTarget _target = new();
    private readonly List<LedgerWrite> _writes = [];
    private readonly BackupChores _chores = new(cluster);
    private int _temporaryKeyspaces;
    private string? _temporary;

    private InPlaceRestores InPlace => field ??= new(Cluster, _chores);

    public override ClusterSettings Configure(ClusterSettings settings) => settings with
    {
        Backup = new BackupOptions
        {
            Targets = new Dictionary<string, IBackupTarget> { [BackupChores.Target] = _target },
            Keys = Cluster.Faults.Uses(SimFeatures.Encryption) ? TestKeys.Of(1) : null,

            // A hold of one tick postpones nothing. Backups must be consistent all the same.
            FixedHold = Cluster.Faults.Seed % 3 == 0 ? settings.Buckets.Raft.TickInterval : null,
        },
    };

    public override void Prepare()
    {
        _target.Before = (action, _) => action == "write" ? World.Delay(World.Milliseconds(40)) : Task.CompletedTask;
        Cluster.Machines.PutKeyspace(new KeyspaceWish(Debits) { Buckets = 2 });
        Cluster.Machines.PutKeyspace(new KeyspaceWish(Credits) { Buckets = Cluster.Grows ? null : 2 });
        InPlace.Prepare();
    }

    public override void Finish()
    {
        // The lock of a backup whose process died has to expire first.
        for (var (before, end) = (_chores.Taken.Count, World.Time + TimeSpan.FromMinutes(2));
            _chores.Taken.Count == before;
            World.RunFor(TimeSpan.FromSeconds(1)))
        {
            Require(World.Time < end, VerifiedProperty.Liveness, "no backup succeeds in a healthy store");
            Cluster.Machines.Finish(World.Outside.Start(async () =>
            {
                await _chores.BackUpAsync();
                return true;
            }));
        }

        _target.Before = null;
        InPlace.CheckRecords();
        foreach (var (begunAt, id) in _chores.Taken)
        {
            var backup = Restore(id);
            Check(begunAt, backup);
            foreach (var (name, _) in _chores.Restored.Where(each => each.Id == id))
            {
                var differences = ReadAll(Cluster.Machines, name).ToHashSet();
                differences.SymmetricExceptWith(backup[Credits]);
                Require(differences.Count == 0, VerifiedProperty.Backups, $"the keyspace {name} differs from its backup in {string.Join(", ", differences)}");
            }
        }
    }

    protected override async Task WorkAsync()
    {
        var writers = Enumerable.Range(0, Cluster.Faults.IsLong ? 4 : 1).Select(_ => RepeatAsync(200, WriteAsync));
        await Task.WhenAll(
        [
            RepeatAsync(2_000, _chores.BackUpAsync), RepeatAsync(2_000, _chores.IssueAnyAsync), RepeatAsync(6_000, ChangeKeyspacesAsync),
            RepeatAsync(3_000, new LayerCheck(Cluster).CompareAsync), RepeatAsync(4_000, InPlace.RestoreAsync), .. writers,
        ]);
        await _chores.AbortRestoresAsync(InPlace.ResumeAsync);
    }

    private static Dictionary<string, string> ReadAll(VirtualCluster store, string keyspace) =>
        store.ListAll(NamespaceId.Default, keyspace).ToDictionary(static each => each.Key.GetText(), static each => each.GetText());

    private Task<bool> WriteAsync() => TryAsync(
        async store =>
        {
            var debits = await store.OpenKeyspaceAsync(Debits, CancellationToken.None);
            var write = new LedgerWrite($"write{_writes.Count}", World.Time)
            {
                Transfer = Next(2) == 0 ? ($"account{Next(Accounts)}", $"account{Next(Accounts)}", 1 + Next(100)) : null,
                AlsoIn = Next(6) == 0 ? _temporary : null,
            };
            _writes.Add(write);
            var reply = await debits.WriteAsync(write.ToTransaction(), default, VirtualCluster.Context(TimeSpan.FromSeconds(3)), CancellationToken.None);
            write.AcknowledgedAt = reply.Result.Status == WriteStatus.Applied ? World.Time : null;
            write.HasFailed = reply.Result.Status is not (WriteStatus.Applied or WriteStatus.OutcomeUnknown);
        },
        ErrorCode.KeyspaceNotFound,
        ErrorCode.KeyspaceDeleting);

    private Task<bool> ChangeKeyspacesAsync() => TryAsync(
        async store =>
        {
            if (_temporary is { } name)
            {
                _temporary = null;
                await store.DeleteKeyspaceAsync(name, CancellationToken.None);
                return;
            }

            _temporary = (await store.PutKeyspaceAsync(new KeyspaceWish($"temporary{++_temporaryKeyspaces}") { Buckets = 1 }, CancellationToken.None)).Name;
        },
        ErrorCode.KeyspaceNotFound,
        ErrorCode.BadRequest);

    private static async Task<OperationStatus> PerformAsync(IStoreService store, StoreRequest<OperationStatus> request)
    {
        var begun = await store.ExecuteAsync(request, Administrator, CancellationToken.None);
        return await BackupService.Of(((StoreRouter)store).DefaultKeyspace).Operations.WaitAsync(begun.Id, Timeout.InfiniteTimeSpan, CancellationToken.None);
    }

    /// <summary>Restores a backup, and returns the values by keyspace and key.</summary>
    private Dictionary<string, Dictionary<string, string>> Restore(BackupId id)
    {
        using var restored = new VirtualCluster(Configure(new() { Datacenters = 1, BucketCount = 2, Seed = World.Random.NextUInt64() }), starts: false);
        restored.World.RunFor(World.Time + TimeSpan.FromHours(1));
        restored.Restart(1);
        var manifest = restored.Execute(1, new GetBackupRequest(id, null)).Manifest;
        Cluster.Reached("backup met a prepared transaction", manifest.Keyspaces.SelectMany(each => each.Buckets).Any(bucket => bucket.Position.HadPrepared));

        // The backup of a closed store is restored only into a closed one. The checks then read it without a credential.
        SetMode(AccessMode.On);
        var ended = restored.Run(1, () => PerformAsync(restored[1].Store, new RestoreRequest(new RestoreSpec(id) { UsesDefaultPlacement = true })));
        SetMode(AccessMode.Off);
        Require(ended.Error is null, VerifiedProperty.Backups, $"the backup {id} cannot be restored: {ended.Error}");
        Cluster.Reached("backup restored");
        if (manifest.Summary.Keyspaces.Contains(SimDocument.Keyspace))
        {
            SimIndexes.CheckRestored(restored);
            Cluster.Reached("indexes restored from a backup");
        }

        return manifest.Summary.Keyspaces.Intersect([Debits, Credits, .. _writes.Select(static write => write.AlsoIn).OfType<string>()])
            .ToDictionary(static name => name, name => ReadAll(restored, name));

        void SetMode(AccessMode mode)
        {
            if (manifest.Summary.EnforcesRights == true)
            {
                restored.Run(1, (store, _) => store.Access!.Options.Modes!.SetAsync(mode, CancellationToken.None));
                restored.RunUntil(() => restored[1].Store.Access!.Mode == mode);
                Cluster.Reached("backup of a closed store restored");
            }
        }
    }

    /// <summary>A backup is an instant if every write in it was sent before any write outside it was acknowledged, and each is whole.</summary>
    private void Check(TimeSpan begunAt, Dictionary<string, Dictionary<string, string>> backup)
    {
        var holds = _writes.ToLookup(write => backup[Debits].ContainsKey(write.Key));
        var firstMissing = holds[false].Where(static write => write.AcknowledgedAt is not null).MinBy(static write => write.AcknowledgedAt);
        var lastHeld = holds[true].MaxBy(static write => write.SentAt);
        Forbid(firstMissing?.AcknowledgedAt <= begunAt, $"lacks {firstMissing}");
        Forbid(firstMissing?.AcknowledgedAt < lastHeld?.SentAt, $"holds {lastHeld}, but not the earlier {firstMissing}");
        Forbid(holds[true].Any(static write => write.HasFailed), "holds a write that was refused");
        Forbid(_writes.Exists(IsTorn), $"holds {_writes.Find(IsTorn)} in only one of its keyspaces");

        var transfers = holds[true].Where(static write => write.Transfer is not null).Select(static write => write.Transfer!.Value).ToList();
        foreach (var account in Enumerable.Range(0, Accounts).Select(static number => $"account{number}"))
        {
            Forbid(BalanceOf(account, Debits) != -transfers.Where(each => each.From == account).Sum(each => each.Amount), $"has wrong debits of {account}");
            Forbid(BalanceOf(account, Credits) != transfers.Where(each => each.To == account).Sum(each => each.Amount), $"has wrong credits of {account}");
        }

        bool IsTorn(LedgerWrite write) =>
            write.AlsoIn is { } name && backup.TryGetValue(name, out var other) && other.ContainsKey(write.Key) != backup[Debits].ContainsKey(write.Key);

        int BalanceOf(string account, string keyspace) => int.Parse(backup[keyspace].GetValueOrDefault(account, "0"), CultureInfo.InvariantCulture);

        void Forbid(bool condition, string what) => Require(!condition, VerifiedProperty.Backups, $"the backup of {begunAt} {what}");
    }
}
