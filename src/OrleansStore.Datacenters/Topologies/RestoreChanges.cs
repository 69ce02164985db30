using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters.Topologies;

/// <summary>Marks keyspaces as being restored, and opens them again. Both engines use it.</summary>
internal sealed class RestoreChanges(BucketSilo silo, IDatacenterUplink uplink, FollowedTopology followed, TimeProvider time) : IRestoreControl
{
    private readonly TopologyAgreement _agreement = new(silo, uplink, followed, time);

    public void Check(IReadOnlyList<KeyspaceWish> keyspaces)
    {
        var topology = uplink.Topology;
        foreach (var name in keyspaces.Select(static spec => spec.Name).Where(name => uplink.Topology.FindKeyspace(name) is not null))
        {
            topology = KeyspacePlan.Close(topology, name).RemoveKeyspace(name);
        }

        foreach (var spec in keyspaces)
        {
            try
            {
                topology = KeyspacePlan.Put(topology, spec, FounderChoice.For(topology, silo));
            }
            catch (StoreException refusal)
            {
                throw new StoreException(refusal.Code, $"The keyspace {spec.Name} cannot be created. {refusal.Message}", innerException: refusal);
            }
        }
    }

    public async Task<RestoreMark> MarkAsync(KeyspaceWish keyspace, string backup, string source, CancellationToken cancellationToken)
    {
        var marked = await ChangeAsync(topology => Mark(topology, keyspace, backup, source), cancellationToken);
        return marked.FindRestore(keyspace.Name)!;
    }

    public async Task<RestoreMark> MarkReplacedAsync(string keyspace, string backup, string source, CancellationToken cancellationToken) =>
        (await ChangeAsync(topology => MarkReplaced(topology, keyspace, backup, source), cancellationToken)).FindRestore(keyspace)!;

    public Task<RestoreMark> ReplaceAsync(RestoreMark former, KeyspaceWish keyspace, string backup, string source, CancellationToken cancellationToken) =>
        _agreement.InTimeAsync(async token =>
        {
            // The first wait is for the mark. So no datacenter serves the former keyspace beside the new one, even if this process dies before the second.
            var (changes, old) = (new KeyspaceChanges(silo, uplink, followed, time), KeyspacePlan.Find(uplink.Topology, keyspace.Name));
            await changes.SilenceAsync(static topology => topology, _ => old, token);
            var next = await changes.SilenceAsync(topology => Replace(topology, former, keyspace, backup, source), _ => old, token);
            await AwaitAdoptionAsync(next, token);
            return next.FindRestore(keyspace.Name)!;
        }, cancellationToken);

    public Task OpenAsync(IReadOnlyList<RestoreMark> marks, CancellationToken cancellationToken) => ChangeAsync(
        topology => marks.FirstOrDefault(mark => !IsServing(topology, mark.Keyspace) || (topology.FindRestore(mark.Keyspace) ?? mark) != mark) is { } lost
            ? throw new StoreException(ErrorCode.KeyspaceNotFound, $"The keyspace into which {lost.Source} was being restored has been deleted or replaced.")
            : topology.WithoutRestores(marks),
        cancellationToken);

    private static Topology MarkReplaced(Topology topology, string name, string backup, string source)
    {
        if (topology.FindRestore(name) is { Replaces: true } mark && (mark.Backup, mark.Source) == (backup, source))
        {
            return topology;
        }

        var id = name == Keyspace.DefaultName ? KeyspaceId.Default : KeyspacePlan.Find(topology.RequireDeletable(name, destroysLockedFiles: false), name).Id;
        return !IsServing(topology, id) ? throw Raced(name)
            : id == KeyspaceId.Default && topology.SplitPlanOf(id).IsOpen ? throw Splitting(name)
            : topology.Renew().AmendWithRestore(new RestoreMark(id, topology.Epoch.Next, backup, source) { Replaces = true });
    }

    private static StoreException Raced(string name) =>
        new(ErrorCode.PreconditionFailed, $"Another request has just created, deleted, opened or begun to restore the keyspace {name}.");

    private static StoreException Splitting(string name) =>
        new(ErrorCode.PreconditionFailed, $"The keyspace {name} has just begun to split. Restore it afterwards.");

    private static bool IsServing(Topology topology, KeyspaceId id) =>
        id == KeyspaceId.Default || topology.Keyspaces.Any(keyspace => keyspace.Id == id && keyspace.State == KeyspaceState.Active);

    private Topology Mark(Topology topology, KeyspaceWish spec, string backup, string source)
    {
        var mark = topology.FindRestore(spec.Name);
        if (mark is not null && (mark.Backup, mark.Source) == (backup, source))
        {
            return topology;
        }

        if (mark is not null || (topology.FindKeyspace(spec.Name) is { } existing ? !spec.MustExist || !IsServing(topology, existing.Id) : spec.MustExist))
        {
            throw Raced(spec.Name);
        }

        var next = spec.Name == Keyspace.DefaultName || spec.MustExist
            ? topology.Renew()
            : KeyspacePlan.Put(topology, spec, FounderChoice.For(topology, silo));
        var id = next.FindKeyspace(spec.Name)?.Id ?? KeyspaceId.Default;
        return next.SplitPlanOf(id).IsOpen ? throw Splitting(spec.Name) : next.AmendWithRestore(new RestoreMark(id, next.Epoch, backup, source));
    }

    private Topology Replace(Topology topology, RestoreMark former, KeyspaceWish spec, string backup, string source)
    {
        var mark = topology.FindRestore(spec.Name);
        if (mark != former)
        {
            return mark is { Replaces: false } && mark.Keyspace != former.Keyspace && (mark.Backup, mark.Source) == (backup, source)
                ? topology
                : throw Raced(spec.Name);
        }

        // The mark keeps its earlier epoch, which shows that a keyspace of this name existed before the restore.
        var old = KeyspacePlan.Find(topology.RequireDeletable(spec.Name, destroysLockedFiles: false), spec.Name);
        var next = KeyspacePlan.Put(topology.AmendWithout(old), spec, FounderChoice.For(topology, silo));
        return next.AmendWithRestore(new RestoreMark(next.LastKeyspace, topology.IsCreatedByRestore(old) ? next.Epoch : former.Epoch, backup, source));
    }

    private Task<Topology> ChangeAsync(Func<Topology, Topology> apply, CancellationToken cancellationToken) => _agreement.InTimeAsync(async token =>
    {
        var next = await _agreement.ChangeAsync(apply, token);
        await AwaitAdoptionAsync(next, token);
        return next;
    }, cancellationToken);

    private async Task AwaitAdoptionAsync(Topology chosen, CancellationToken cancellationToken)
    {
        await _agreement.UntilAsync(chosen.Epoch, chosen.IsKeyspaceMajority, cancellationToken);
        await _agreement.AwaitReachableAsync(chosen.Epoch, cancellationToken);
    }
}
