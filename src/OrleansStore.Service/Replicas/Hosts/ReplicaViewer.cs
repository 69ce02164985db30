using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Replicas.Activation;
using OrleansStore.Service.Replicas.Effects;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Service.Replicas.Hosts;

/// <summary>Shows the records and the log end of one replica to scans, without an input that would wake or unpark it. Safe for concurrent use.</summary>
internal sealed class ReplicaViewer(
    Mailbox mailbox, ReplicaLifecycle lifecycle, LogWriter log, ReplicaParking parking, SleepTimer sleep, SiloClock clock)
{
    private const ulong NeverLoaded = ulong.MaxValue;

    // Without it, one scan could mistake the turn of another for a busy replica, and wake the bucket.
    private readonly Lock _gate = new();
    private ulong _logEnd = NeverLoaded;

    /// <summary>The last index of the log, also after the replica was unloaded; null if it has not run since the start.</summary>
    public LogIndex? LogEnd => Volatile.Read(ref _logEnd) is not NeverLoaded and var end ? new LogIndex(end) : null;

    /// <summary>Whether the replica had a read lease after its last flush. It is only a hint that a view will need no other proof.</summary>
    public bool ExpectsReadLease { get; private set; }

    /// <summary>Updates <see cref="LogEnd"/> in a turn, before any of its entries can be stored or acknowledged.</summary>
    public void BeforeEffects(BucketReplica replica)
    {
        Volatile.Write(ref _logEnd, replica.LastIndex.Value);
        ExpectsReadLease = replica.ReadLease.IsWanted && replica.ReadLease.BoundsAt(replica.LastInputAt) is not null;
    }

    /// <summary>Takes a view between two turns.</summary>
    /// <param name="range">The keys that will be read.</param>
    /// <param name="splits">The number of splits that the reader expects.</param>
    /// <returns>Null if the replica is busy, is not loaded, or may not serve these keys.</returns>
    public ReplicaView? TryTake(KeyRange range, byte splits)
    {
        lock (_gate)
        {
            if (!mailbox.TryReserveTurn())
            {
                return null;
            }

            try
            {
                if (lifecycle.Replica is not { } replica || !CanServe(replica, range, splits) || !log.HoldsClaim)
                {
                    return null;
                }

                sleep.Postpone();
                var hasLease = replica.IsAwakeLeader ? parking.LeaseEndOf(replica) is not null
                    : ExpectsReadLease && replica.ReadLease.BoundsAt(clock.Now)?.Required <= replica.Applied;
                return new ReplicaView(replica.State.FreezeRecords(), replica.State.Tables.Pin(), replica.Applied, replica.Config, hasLease);
            }
            finally
            {
                lifecycle.ReleaseTurn();
            }
        }
    }

    // A prepared transaction may already have been reported as committed, and only the leader can find that out.
    private static bool CanServe(BucketReplica replica, KeyRange range, byte splits) =>
        replica.Applied == replica.LastIndex && replica.State is { IsHollow: false, LastRestore.IsClosed: false } state && state.Range.Splits == splits
        && (state.PreparedCount == 0 || !state.IsBeingChanged(range));
}
