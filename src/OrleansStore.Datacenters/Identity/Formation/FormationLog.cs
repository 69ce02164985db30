using Microsoft.Extensions.Logging;

namespace OrleansStore.Datacenters.Identity.Formation;

/// <summary>The log messages of the formation.</summary>
internal static partial class FormationLog
{
    [LoggerMessage(EventId = 6101, Message = "{Own} holds no store yet: {Reason}")]
    public static partial void LogWaits(this ILogger logger, LogLevel level, string own, string reason);

    [LoggerMessage(EventId = 6102, Message = "{Own}: {Step} store {StoreId}")]
    public static partial void LogStep(this ILogger logger, LogLevel level, string own, FormationStep step, StoreId storeId);

    [LoggerMessage(6104, LogLevel.Error,
        "{Own} was restored from an older copy or is damaged: {Reason}. It does not serve the store now, and will rejoin as soon as the other datacenters " +
        "can accept it. They cannot if most of them were restored too. In that case restore a backup, or stop all datacenters and either run " +
        "`ostore database accept` on every database or remove history.bin from every data folder (see infra/docs/operate/postgres.md)")]
    public static partial void LogOutdated(this ILogger logger, string own, string reason);

    [LoggerMessage(6105, LogLevel.Warning, "{Own} rejoins the store. The data of incarnation {Incarnation} is older than that of the other datacenters: {End}")]
    public static partial void LogJoinsAnew(this ILogger logger, string own, ulong incarnation, string end);

    [LoggerMessage(6106, LogLevel.Warning,
        "{Own}: {Home} may have lost writes that it had confirmed: {Doubt}. The datacenter is waiting for all other datacenters. " +
        "If one of them is permanently lost, or most of them report this too, see `ostore database accept` in infra/docs/operate/runbook.md")]
    public static partial void LogSuspectDatabase(this ILogger logger, string own, string home, string doubt);

    [LoggerMessage(6107, LogLevel.Information, "{Own} has its latest data: no other datacenter has seen a later state")]
    public static partial void LogCleared(this ILogger logger, string own);

    [LoggerMessage(6113, LogLevel.Warning, "{Own} uses its database as it is, because an operator ran `ostore database accept`. "
        + "Acknowledged writes may be missing")]
    public static partial void LogAcceptedByOperator(this ILogger logger, string own);

    [LoggerMessage(
        6108, LogLevel.Warning,
        "{Own} continues with data that was restored from an older copy: {Reason}. No bucket has more than two replicas, so the other replica, if there is " +
        "one, has all writes")]
    public static partial void LogAccepted(this ILogger logger, string own, string reason);

    [LoggerMessage(6109, LogLevel.Warning, "{Own} has no disk space to record the state of the other datacenters, and will retry: {Reason}")]
    public static partial void LogDiskFull(this ILogger logger, string own, string reason);

    [LoggerMessage(
        6110, LogLevel.Information,
        "{Own}: all datacenters run releases that support feature level {Level}. The data will be upgraded to it after {Due}, or by `ostore upgrade " +
        "finalize`. Until then you can roll back to the previous release")]
    public static partial void LogUpgradeScheduled(this ILogger logger, string own, ushort level, DateTimeOffset due);

    [LoggerMessage(EventId = 6111, Message = "{Own}: the data is now at feature level {Level}. Releases before {Release} cannot open it")]
    public static partial void LogUpgraded(this ILogger logger, LogLevel severity, string own, ushort level, string release);

    [LoggerMessage(6115, LogLevel.Warning, "{Own} cannot write its formation record. Its links are down until the database is available again: {Reason}")]
    public static partial void LogInterrupted(this ILogger logger, string own, string reason);

    [LoggerMessage(6103, LogLevel.Critical, "{Own} cannot write its formation record and serves nothing until it is restarted")]
    public static partial void LogFailed(this ILogger logger, Exception exception, string own);

    [LoggerMessage(6120, LogLevel.Information, "{Own} holds the topology of epoch {Epoch}: {Datacenters}")]
    public static partial void LogTopology(this ILogger logger, string own, Epoch epoch, string datacenters);
}
