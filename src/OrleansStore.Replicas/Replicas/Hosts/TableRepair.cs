using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Resources;

namespace OrleansStore.Service.Replicas.Hosts;

/// <summary>Remembers, across activations, that the tables of one bucket are damaged, and reports that to the operator. Only turns change it.</summary>
/// <remarks>A restart forgets it. That is safe, because every read verifies its block, and so finds the damage again.</remarks>
internal sealed class TableRepair(BucketId bucket, SiloTopology topology, FailureReporter failures, ILogger logger)
{
    private volatile bool _isPending;

    /// <summary>Whether the replica is loaded without its records, until it has received a snapshot.</summary>
    public bool IsPending => _isPending;

    /// <summary>Records damage, and returns whether another voter has the records.</summary>
    /// <param name="damage">The damage.</param>
    /// <param name="replica">The replica; null if it is not in memory.</param>
    public bool TryBegin(CorruptionException damage, BucketReplica? replica)
    {
        if (_isPending)
        {
            return true;
        }

        _isPending = HasOtherCopy(replica);
        var remedy = _isPending
            ? "The bucket is copied from another datacenter as soon as one with intact records leads it."
            : "No other voter has this bucket, so restore its records from a backup.";
        if (failures.SetTableDamage(bucket, $"A table of bucket {bucket} is damaged: {damage.Message}. {remedy}") || _isPending)
        {
            logger.LogTableDamaged(bucket, damage.Message, remedy);
        }

        return _isPending;
    }

    public void EndIfDone(BucketReplica replica)
    {
        if (_isPending && replica.Repair.WantedIndex is null)
        {
            Forget();
            logger.LogTableRepaired(bucket);
        }
    }

    /// <summary>Forgets the damage, for example because the bucket was deleted, or another silo hosts it.</summary>
    public void Forget()
    {
        _isPending = false;
        failures.RemoveTableDamage(bucket);
    }

    private bool HasOtherCopy(BucketReplica? replica)
    {
        var placement = topology.Placement;
        return replica is not null
            ? replica.Config.Voters.Any(voter => voter.Datacenter != topology.Local.Value && !replica.State.Stateless.Contains(voter))
            : placement.Contains(bucket) && topology.LastKnownVoters(bucket).ContainsAnyExcept(topology.Local, placement.WitnessOf(bucket));
    }
}
