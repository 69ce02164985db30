using static OrleansStore.Service.Peers.DatacenterCondition;

namespace OrleansStore.Service.Peers;

/// <summary>The consequences of a <see cref="DatacenterCondition"/>.</summary>
internal static class ConditionRules
{
    public const DatacenterCondition Shortages = DiskFull | DiskNearlyExhausted | MemoryFull;

    /// <summary>Whether the silo refuses writes for lack of disk space or memory.</summary>
    public static bool IsShort(this DatacenterCondition condition) => (condition & Shortages) != 0;

    /// <summary>Whether the silo's replicas probably lag behind their leaders.</summary>
    public static bool Lags(this DatacenterCondition condition) => (condition & (StorageSlow | StorageStalled | PartlyCutOff)) != 0;

    /// <summary>Orders silos by how badly they would serve as leaders. Leadership goes to the lowest rank, so it stays if all are equally ill.</summary>
    public static int LeaderRank(this DatacenterCondition condition) =>
        (condition & StorageStalled) != 0 ? 4 : condition.IsShort() ? 3 : (condition & StorageSlow) != 0 ? 2 : (condition & PartlyCutOff) != 0 ? 1 : 0;

    /// <summary>Returns why a voter cannot take the place of a silo that is to stop, or null if it can.</summary>
    /// <remarks>A fault that the stopping silo shares is no obstacle. The stop changes nothing then, and is often needed for the repair.</remarks>
    public static string? FindStopObstacle(this DatacenterCondition voter, DatacenterCondition stopping) => Describe(voter & ~stopping & ~StorageSlow);

    /// <summary>Names the worst fault as the predicate of a sentence; null if there is none.</summary>
    public static string? Describe(this DatacenterCondition condition) =>
        (condition & (StorageStalled | BlocksStalled)) != 0 ? "has a disk or a database that does not answer"
        : (condition & (DiskFull | DiskNearlyExhausted)) != 0 ? "is short of disk space"
        : (condition & MemoryFull) != 0 ? "is short of memory"
        : (condition & StorageSlow) != 0 ? "has a slow disk"
        : (condition & LinkDown) != 0 ? "has no link to another silo"
        : null;
}
