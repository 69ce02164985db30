using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Writing;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Status;
using OrleansStore.Service.Wire;

namespace OrleansStore.Backup.Cuts;

/// <summary>Takes backups of a running store: it finds a cut and copies all keyspaces as of that cut. A process has one. Safe for concurrent use.</summary>
/// <param name="router">The router of the default keyspace.</param>
/// <param name="silo">The buckets of this process.</param>
/// <param name="random">The source of ids. It is safe for concurrent use.</param>
/// <param name="hold">The longest time for which one attempt to find a cut postpones writes; null to derive it from the round trips.</param>
internal sealed class BackupRunner(KeyspaceRouter router, BucketSilo silo, IRandomSource random, TimeSpan? hold)
{
    public static readonly TimeSpan DefaultHold = TimeSpan.FromMilliseconds(500);
    public static readonly TimeSpan MinHold = TimeSpan.FromMilliseconds(100);
    public static readonly TimeSpan MaxHold = CutMessage.MaxHold;

    private const int MaxCuts = 3;

    // Each needs a page of records, the buffers of its writer, and at most one block.
    private const int ConcurrentBuckets = 4;

    // A log index identifies a state only within one history. If all data folders are restored from older copies, the store uses the same indexes again,
    // but with other processes. So a run builds only on the buckets that this process copied. Zero until the first backup.
    private ulong _origin;

    /// <summary>Fills a backup. The caller commits or abandons it.</summary>
    /// <exception cref="StoreException">The message tells the operator why no backup can be taken.</exception>
    public async Task RunAsync(BackupWriter writer, CancellationToken cancellationToken)
    {
        for (var cuts = 1; ; cuts++)
        {
            await using var cut = await new CutFinder(router, silo, random, hold).FindAsync(cancellationToken);
            try
            {
                await CopyAsync(cut, writer, cancellationToken);
                return;
            }
            catch (CutLostException lost)
            {
                if (cuts == MaxCuts)
                {
                    throw new StoreException(ErrorCode.Unavailable, $"The backup was begun {MaxCuts} times. The last time, {lost.Message}.", isTransient: true);
                }
            }
        }
    }

    /// <summary>Finds a cut for an export. The caller disposes of it.</summary>
    /// <exception cref="StoreException">The message tells the operator why there is none.</exception>
    public async Task<(Cut Cut, CutReader Reader)> OpenAsync(CancellationToken cancellationToken)
    {
        var cut = await new CutFinder(router, silo, random, hold).FindAsync(cancellationToken);
        return (cut, new CutReader(cut, router, silo));
    }

    /// <summary>Returns false if all keyspaces are known to be empty.</summary>
    public async Task<bool> HasDataAsync(CancellationToken cancellationToken)
    {
        try
        {
            foreach (var keyspace in router.Directory.Names.Order(StringComparer.Ordinal).Select(router.Directory.Find).OfType<KeyspaceRouter>())
            {
                if (await keyspace.Statistics.GetUsageAsync(cancellationToken) is not { Records: 0, Files: 0 })
                {
                    return true;
                }
            }

            return false;
        }
        catch (StoreException)
        {
            // The backup saves the other keyspaces, and reports this one.
            return true;
        }
    }

    public static BackupKeyspace Describe(Topology topology, KeyspaceStatus keyspace, int buckets) =>
        new(keyspace.Id.Value, keyspace.Name, buckets)
        {
            Grows = topology.SplitPlanOf(keyspace.Id).Grows,
            Primary = keyspace.FollowsCallers ? KeyspaceWish.FollowCallers : keyspace.Primary,
            Versioning = keyspace.Versions.Count > 0 ? keyspace.Versions.Reopened().Encode() : null,

            // The status does not tell the usual size from none. A new keyspace splits by itself, and the default one does not.
            Policy = topology.SplitPlanOf(keyspace.Id).SplitBytes is var bytes && !topology.HasOneOrder(keyspace.Id)
                && (bytes > 0) == (keyspace.Id == KeyspaceId.Default)
                ? keyspace.Policy with { SplitBytes = bytes }
                : keyspace.Policy,
        };

    /// <summary>Copies all keyspaces as of a cut.</summary>
    /// <exception cref="CutLostException">The cut can no longer be read.</exception>
    public async Task CopyAsync(Cut cut, BackupWriter writer, CancellationToken cancellationToken)
    {
        Interlocked.CompareExchange(ref _origin, random.NextUInt64() | 1, 0);
        var topology = cut.Placement.Topology;
        List<KeyspaceStatus> keyspaces =
        [
            KeyspaceStatus.Of(topology, null),
            .. topology.Keyspaces.Where(static keyspace => keyspace.State == KeyspaceState.Active).Select(keyspace => KeyspaceStatus.Of(topology, keyspace)),
        ];
        if (topology.FindRestore(KeyspaceId.Default) is not null)
        {
            throw new StoreException(ErrorCode.Unavailable, "No backup can be taken while the keyspace default is being restored.", isTransient: true);
        }

        keyspaces.RemoveAll(keyspace => writer.Excluded.Contains(keyspace.Name));
        List<KeyspaceStatus> restoring = keyspaces.FindAll(keyspace => topology.FindRestore(keyspace.Id) is not null);
        keyspaces.RemoveAll(restoring.Contains);
        List<KeyspaceStatus> unavailable = keyspaces.FindAll(keyspace => cut.Unavailable.Contains(keyspace.Id));
        keyspaces.RemoveAll(unavailable.Contains);
        var described = keyspaces.Select(keyspace => Describe(topology, keyspace, topology.CountOf(keyspace.Id).Value));
        (writer.EnforcesRights, writer.UsesRelativeExpiries) = (router.Access.Mode == AccessMode.On, true);
        writer.Begin(DateTimeOffset.FromUnixTimeMilliseconds(cut.Time.UnixMilliseconds), topology.Epoch.Value, described);
        unavailable.ForEach(keyspace =>
            writer.AddOmission(keyspace.Name, $"The keyspace {keyspace.Name} was left out, because one of its buckets has no majority."));
        restoring.ForEach(keyspace => AddOmission(writer, topology, keyspace));
        foreach (var keyspace in keyspaces)
        {
            try
            {
                await CopyAsync(cut, keyspace, writer, cancellationToken);
            }
            catch (StoreException) when (router.Map.In(keyspace.Id) is null)
            {
                throw new CutLostException($"the keyspace {keyspace.Name} was deleted before it was copied");
            }
        }
    }

    // A copy that is being restored under a new name was never part of the store, so the backup is complete without it.
    private static void AddOmission(BackupWriter writer, Topology topology, KeyspaceStatus restoring)
    {
        var text = $"The keyspace {restoring.Name} was left out, because it was being restored.";
        if (topology.IsCreatedByRestore(topology.FindKeyspace(restoring.Name)!) && topology.FindRestore(restoring.Id)!.Source != restoring.Name)
        {
            writer.AddNote(text);
        }
        else
        {
            writer.AddOmission(restoring.Name, text);
        }
    }

    private async Task CopyAsync(Cut cut, KeyspaceStatus keyspace, BackupWriter writer, CancellationToken cancellationToken)
    {
        var reader = new CutReader(cut, router, silo);
        var buckets = cut.Placement.In(keyspace.Id)!.Buckets.ToList();
        var blocks = new BlockReader(await router.Directory.OpenAsync(keyspace.Name, cancellationToken));
        var leases = LeasedRecords.Of(cut, keyspace.Id, reader, cancellationToken);
        var copier = new BucketCopier(blocks, leases, writer.IsEncrypted, cut.Time) { KeepsUnusedBlocks = writer.Options.IsFrequent };
        var saver = new BucketSaver(cut, reader, keyspace, copier, writer) { Origin = Interlocked.Read(ref _origin) };
        await Workers.ForEachAsync(buckets, ConcurrentBuckets, saver.SaveAsync, cancellationToken);
        if (!blocks.Unreadable.IsEmpty)
        {
            await Workers.ForEachAsync([.. buckets.SelectMany(cut.HalvesOf)], ConcurrentBuckets, CheckNamesAsync, cancellationToken);
        }

        async Task CheckNamesAsync(BucketId id, CancellationToken stop)
        {
            var first = new StoreKey(NamespaceId.Files, new byte[1]);
            await foreach (var name in reader.ListAsync(await reader.DecideAsync(id, stop), first, stop))
            {
                if (!name.Key.Namespace.BelongsToFiles)
                {
                    break;
                }

                if (name.Key.Namespace.HoldsFiles && blocks.Unreadable.TryGetValue(FileRecordLayout.ContentOf(name.Value.Span), out var error)
                    && await copier.SelectAsync(name) is not null)
                {
                    var old = name.Key.Namespace == NamespaceId.Versions ? $"the old version {VersionKeys.IdOf(name.Key.Bytes.Span)} of " : "";
                    var file = $"{old}the file '{VersionKeys.NameOf(name.Key).GetText()}' of the keyspace {keyspace.Name}";
                    writer.AddOmission(keyspace.Name, error == ErrorCode.FileDamaged
                        ? $"The backup lacks {file}, because no intact copy of one of its blocks could be read."
                        : throw new CutLostException($"the blocks of {file} were removed before they were copied"));
                }
            }
        }
    }
}
