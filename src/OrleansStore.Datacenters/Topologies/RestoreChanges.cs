using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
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

    public Task OpenAsync(IReadOnlyList<RestoreMark> marks, CancellationToken cancellationToken) => ChangeAsync(
        topology => marks.FirstOrDefault(mark => !IsServing(topology, mark.Keyspace)) is { } lost
            ? throw new StoreException(ErrorCode.KeyspaceNotFound, $"The keyspace into which {lost.Source} was being restored has been deleted.")
            : topology.WithoutRestores(marks),
        cancellationToken);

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
            throw new StoreException(ErrorCode.PreconditionFailed, $"Another request has just created, deleted or begun to restore the keyspace {spec.Name}.");
        }

        var next = spec.Name == Keyspace.DefaultName || spec.MustExist
            ? topology.Renew()
            : KeyspacePlan.Put(topology, spec, FounderChoice.For(topology, silo));
        var id = next.FindKeyspace(spec.Name)?.Id ?? KeyspaceId.Default;
        return next.SplitPlanOf(id).IsOpen
            ? throw new StoreException(ErrorCode.PreconditionFailed, $"The keyspace {spec.Name} has just begun to split. Restore it afterwards.")
            : next.AmendWithRestore(new RestoreMark(id, next.Epoch, backup, source));
    }

    private Task<Topology> ChangeAsync(Func<Topology, Topology> apply, CancellationToken cancellationToken) => _agreement.InTimeAsync(async token =>
    {
        var next = await _agreement.ChangeAsync(apply, token);
        await _agreement.UntilAsync(next.Epoch, next.IsKeyspaceMajority, token);
        await _agreement.AwaitReachableAsync(next.Epoch, token);
        return next;
    }, cancellationToken);
}
