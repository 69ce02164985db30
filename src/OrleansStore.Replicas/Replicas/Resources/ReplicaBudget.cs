using Microsoft.Extensions.Logging;

namespace OrleansStore.Service.Replicas.Resources;

/// <summary>Limits the replicas in memory, for a silo that has more buckets than <see cref="MemoryPlan.Replicas"/>. Safe for concurrent use.</summary>
/// <remarks>
/// The checks reserve nothing, so the loads that run at the same time can exceed the limit by their number.
/// <para>A silo may have more buckets than its memory plan allows, because a store may use few at a time. It then unloads sleeping replicas at once, and
/// refuses loads from an eighth above the plan. A peer's message can load up to a quarter above it, so that an awake group can fall asleep again.</para>
/// </remarks>
internal sealed class ReplicaBudget(Func<MemoryPlan> readPlan, ILogger logger)
{
    // A bucket keeps its host when its replica is unloaded. This many hosts take the memory of one loaded replica.
    private const int HostsPerReplica = 6;
    private const int MaxHostsPerReplica = 4;

    private int _hosts;
    private int _loaded;
    private bool _hasWarned;

    /// <summary>Whether replicas should be unloaded as soon as they sleep.</summary>
    public bool IsExceeded => Used > readPlan().Replicas;

    private long Used => (Volatile.Read(ref _hosts) + ((HostsPerReplica - 1L) * Volatile.Read(ref _loaded))) / HostsPerReplica;

    public void CountHosts(int change) => Interlocked.Add(ref _hosts, change);

    public void CountLoaded(int change) => Interlocked.Add(ref _loaded, change);

    /// <summary>Whether a request may use a bucket that this process has not used yet.</summary>
    public bool MayAddHost() => WarnUnless(Volatile.Read(ref _hosts) < MaxHostsPerReplica * readPlan().Replicas);

    /// <summary>Whether another replica may be loaded.</summary>
    /// <param name="isForPeer">Whether its group is awake elsewhere. Such loads get more room, because a group needs its members to fall asleep again.</param>
    public bool MayLoad(bool isForPeer)
    {
        var planned = readPlan().Replicas;
        var margin = planned / (isForPeer ? 4 : 8);
        return WarnUnless(Used < planned + margin || Volatile.Read(ref _loaded) < margin);
    }

    private bool WarnUnless(bool fits)
    {
        if (!fits && !Interlocked.Exchange(ref _hasWarned, true))
        {
            logger.LogTooManyBuckets(readPlan().LimitBytes >> 20, readPlan().Replicas);
        }

        return fits;
    }
}
