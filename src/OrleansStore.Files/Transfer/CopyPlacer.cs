using OrleansStore.Files.Copies;
using OrleansStore.Placement;

namespace OrleansStore.Files.Transfer;

/// <summary>Chooses the disks for the copies of one block. It performs no IO.</summary>
/// <param name="policy">The policy of the keyspace.</param>
/// <param name="topology">Gives the regions.</param>
/// <param name="local">The datacenter that gets the first copy, if it may.</param>
/// <param name="pace">Tells which disks are slow.</param>
/// <param name="random">Draws disks.</param>
/// <param name="maxBacklogBytes">The backlog from which a disk gets a copy only if the write cannot do without it.</param>
internal sealed class CopyPlacer(WritePolicy policy, Topology topology, DatacenterId local, DiskPace pace, IRandomSource random, long maxBacklogBytes)
{
    public bool IsEnough(IEnumerable<DiskReport> disks) => policy.IsMetBy([.. disks.Select(static disk => disk.Datacenter)]);

    /// <summary>Returns the disks to add to those that have or are getting a copy. Together they may still be too few.</summary>
    /// <param name="taken">The disks that have or are getting a copy.</param>
    /// <param name="candidates">The reachable disks that have space for the block.</param>
    /// <param name="wantsAll">Whether to add more disks than the write must wait for.</param>
    public List<DiskReport> Choose(IReadOnlyCollection<DiskReport> taken, IReadOnlyCollection<DiskReport> candidates, bool wantsAll)
    {
        List<DiskReport> chosen = [.. taken];
        var regular = candidates.Where(disk => policy.Datacenters.Contains(disk.Datacenter)).ToList();
        var keepingUp = regular.FindAll(disk => pace.BacklogOf(disk.Id) < maxBacklogBytes);
        Add(chosen, keepingUp, () => wantsAll ? chosen.Count >= policy.Copies : IsEnough(chosen));
        Add(chosen, regular, () => IsEnough(chosen));
        Add(chosen, [.. candidates.Where(disk => disk.Datacenter == policy.Witness)], () => IsEnough(chosen));
        return chosen[taken.Count..];
    }

    private void Add(List<DiskReport> chosen, List<DiskReport> candidates, Func<bool> isDone)
    {
        while (!isDone())
        {
            var best = candidates
                .Where(disk => !chosen.Exists(other => other.Id == disk.Id))
                .Where(disk => chosen.Count(other => other.Datacenter == disk.Datacenter) < policy.MaxCopiesPerDatacenter)
                .GroupBy(disk => RankOf(disk, chosen))
                .MinBy(static group => group.Key);
            if (best is null)
            {
                return;
            }

            // The less busy of two random disks spreads the load almost as well as the least busy of all, which every silo would choose at once.
            var (one, other) = (Draw([.. best]), Draw([.. best]));
            chosen.Add(LoadOf(other) < LoadOf(one) ? other : one);
        }
    }

    private (int Region, int Datacenter, int Silo, bool IsRemote, bool IsSlow) RankOf(DiskReport disk, List<DiskReport> chosen)
    {
        var region = topology.Find(disk.Datacenter)?.Region;
        return (
            chosen.Count(other => other.Datacenter == disk.Datacenter || (region is not null && topology.Find(other.Datacenter)?.Region == region)),
            chosen.Count(other => other.Datacenter == disk.Datacenter),
            chosen.Count(other => other.Datacenter == disk.Datacenter && other.Silo == disk.Silo),
            disk.Datacenter != local,
            pace.IsSlow(disk.Id));
    }

    private long LoadOf(DiskReport disk) => disk.BusyBytes + pace.BacklogOf(disk.Id);

    /// <summary>Draws a disk with a probability in proportion to its weight.</summary>
    private DiskReport Draw(DiskReport[] disks)
    {
        var point = disks.Length == 1 ? 0 : disks.Sum(static disk => (double)disk.Weight) * random.Next(1 << 30) / (1 << 30);
        foreach (var disk in disks)
        {
            point -= disk.Weight;
            if (point < 0)
            {
                return disk;
            }
        }

        return disks[^1];
    }
}
