using System.Collections.Immutable;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus.Membership;
using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Service.Silos;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Cluster;

/// <summary>Knows the members of every bucket and what is left of their disks, and compares that with what the store says and does.</summary>
internal sealed class CopyAudit(SimCluster cluster)
{
    private readonly Dictionary<BucketId, Members> _members = [];
    private readonly Dictionary<(ReplicaId, BucketId), int> _splits = [];
    private readonly HashSet<KeyspaceId> _withSoleVoter = [];

    /// <summary>Takes the status of a replica. Each configuration is in force during a write to some log, so calls at those moments miss none.</summary>
    public void Observe(SimDatacenter datacenter, BucketId bucket, in ReplicaStatus status)
    {
        var last = _members.GetValueOrDefault(bucket);
        if (status.Config is { Voters.IsEmpty: false } config && (last is null || (status.Applied > last.SeenAt && !config.Equals(last.Config))))
        {
            _members[bucket] = last = Follow(bucket, last, config, status.Applied);
        }

        if (status.Applied > last?.SeenAt)
        {
            last.SeenAt = status.Applied;
        }

        // A replica that is being filled has at most the leftovers of an earlier stay.
        if (status.IsHollow || status.Stateless.Contains(datacenter.Replica))
        {
            _splits.Remove((datacenter.Replica, bucket));
        }
        else
        {
            CheckChildren(datacenter, bucket, status);
        }
    }

    /// <summary>Notes the state before the store is asked whether it can do without a silo. Call the result if it agrees.</summary>
    /// <remarks>Only the buckets and copies that did not change while the store decided can prove it wrong.</remarks>
    public Action<string> BeginApproval(SimDatacenter subject)
    {
        var before = _members.Select(each => (Bucket: each.Key, Members: each.Value, Gone: ListGone(each.Key, each.Value.Config))).ToList();
        return what =>
        {
            foreach (var (bucket, members, gone) in before.Where(each => _members[each.Bucket] == each.Members && cluster.Placement.Contains(each.Bucket)))
            {
                gone.IntersectWith(ListGone(bucket, members.Config));
                if (Needs(members.Config.Voters, subject, gone) || Needs(members.Config.VotersOutgoing, subject, gone))
                {
                    Report($"{what} of dc{subject.Number} was approved, but bucket {bucket} has {members.Config}, and [{string.Join(", ", gone)}] lack it");
                }
            }

            cluster.Reached("approval compared with the disks");
        };
    }

    /// <summary>Describes how the list of silos differs from the groups of a store at rest, or returns null.</summary>
    public string? FindDifference(ImmutableArray<SiloStatus> listed)
    {
        var wrong = cluster.Datacenters.FirstOrDefault(each => listed.FirstOrDefault(silo => silo.Id == each.Id) is not { IsReachable: true, MovesLeft: 0 } silo
            || silo.Replicas != CountReplicas(each));
        return wrong is null && listed.Length == cluster.Datacenters.Count
            ? null
            : $"the store lists {string.Join("; ", listed)}, but dc{wrong?.Number} runs with {(wrong is null ? 0 : CountReplicas(wrong))} replicas";
    }

    /// <summary>Whether a store at rest needs a silo for the majority of a bucket, or for the only copy of a block.</summary>
    public bool IsNeeded(SimDatacenter subject) =>
        cluster.Placement.AllBuckets.Any(bucket => cluster.Placement.SilosOf(bucket) is { Length: < 3 } voters && voters.Contains(subject.Id))
        || (cluster.Faults.Datacenters == 1 && HasBlocks(subject));

    /// <summary>Whether a silo is a member of a group, or has begun to store one.</summary>
    public bool HasAnyPart(SimDatacenter subject) =>
        _members.Values.Any(each => each.Config.Voters.Concat(each.Config.VotersOutgoing).Any(voter => voter.Datacenter == subject.Number))
        || cluster.Placement.Topology.Keyspaces.Any(keyspace => keyspace.FounderOf(subject.Id) != ReplicaId.None)
        || cluster.Checks.HasWritten(subject.Id) || HasBlocks(subject);

    private static bool Needs(ImmutableArray<ReplicaId> voters, SimDatacenter subject, HashSet<ReplicaId> gone) =>
        voters.Any(voter => voter.Datacenter == subject.Number)
        && voters.Count(voter => voter.Datacenter != subject.Number && !gone.Contains(voter)) <= voters.Length / 2;

    private bool HasBlocks(SimDatacenter subject) =>
        cluster.Machines.CopyFilesOf(subject.Number).Exists(static path => !path.Contains(".aside-", StringComparison.Ordinal));

    private HashSet<ReplicaId> ListGone(BucketId bucket, GroupConfig config) =>
        [.. config.Members.Where(member => !cluster[member.Datacenter].Has(member, bucket))];

    // A bucket that has never been used has only its planned members.
    private int CountReplicas(SimDatacenter datacenter) => cluster.Placement.AllBuckets.Count(bucket =>
        _members.TryGetValue(bucket, out var members) ? members.Config.IsMember(datacenter.Replica) : cluster.Placement.IsHeldBy(bucket, datacenter.Id));

    /// <summary>A datacenter has two votes only while a sole voter hands over to its sibling, because a majority of two needs both.</summary>
    private Members Follow(BucketId bucket, Members? last, GroupConfig config, LogIndex index)
    {
        var isSole = config.Voters.Length == 1 || config.VotersOutgoing.Length == 1;
        if (isSole)
        {
            _withSoleVoter.Add(bucket.Keyspace);
        }

        // A child begins with the members that its parent had at the split.
        var mayHandOver = isSole || (last?.MayHandOver ?? _withSoleVoter.Contains(bucket.Keyspace));
        cluster.Reached("voters exchanged within a datacenter", config.IsJoint && HasSiblings([.. config.Voters.Union(config.VotersOutgoing)]));
        if (((ImmutableArray<ReplicaId>[])[config.Voters, config.VotersOutgoing]).Any(half => HasSiblings(half) && !(half.Length == 2 && mayHandOver)))
        {
            cluster.Checks.Report(new Violation(VerifiedProperty.Topology, $"a datacenter has two votes in bucket {bucket}: {config}, after {last?.Config}"));
        }

        return new Members(config, index, mayHandOver && (isSole || config.IsJoint || HasSiblings(config.Voters)));
    }

    private bool HasSiblings(ImmutableArray<ReplicaId> voters) =>
        voters.Select(static voter => voter.Datacenter).Distinct().CountBy(silo => cluster[silo].Home).Any(static home => home.Value > 1);

    /// <summary>A replica gives up the records of a child only once its datacenter has them elsewhere.</summary>
    private void CheckChildren(SimDatacenter datacenter, BucketId bucket, in ReplicaStatus status)
    {
        var isKnown = _splits.TryGetValue((datacenter.Replica, bucket), out var before);
        if ((isKnown && status.Splits <= before) || status.Applied == LogIndex.None)
        {
            return;
        }

        _splits[(datacenter.Replica, bucket)] = status.Splits;
        var siblings = cluster.Datacenters.Where(each => each.Home == datacenter.Home).ToList();
        if (!isKnown || siblings.Exists(each => each != datacenter && each.WasEmptied) || cluster.Placement.In(bucket.Keyspace) is not { } map)
        {
            return;
        }

        for (var splits = before; splits < status.Splits; splits++)
        {
            var child = bucket with { Number = bucket.Number + ((uint)map.FoundingCount.Value << splits) };
            if (siblings.Exists(each => map.IsHeldBy(child, each.Id) && map.WitnessOf(child) != each.Id)
                && !siblings.Exists(each => each.IsDestroyed || each.Disk.Files().Any(file => TableDamage.IsOf(child, file.Path, ".snap"))))
            {
                Report($"dc{datacenter.Number} has dropped half of bucket {bucket}, and no disk of its datacenter has the child {child}");
            }
        }
    }

    private void Report(string what) => cluster.Checks.Report(new Violation(VerifiedProperty.Copies, what));

    private sealed class Members(GroupConfig config, LogIndex since, bool mayHandOver)
    {
        public GroupConfig Config => config;

        public bool MayHandOver => mayHandOver;

        /// <summary>The last index at which some replica had this configuration.</summary>
        public LogIndex SeenAt { get; set; } = since;
    }
}
