using OrleansStore.Buckets.Records;
using OrleansStore.Consensus.Membership;
using OrleansStore.Tables;

namespace OrleansStore.Service.Replicas.Hosts;

/// <summary>The applied records of a replica. Any thread may read them.</summary>
/// <param name="Records">The records.</param>
/// <param name="Tables">Their tables, with a pin that the holder must release; null if there are none.</param>
/// <param name="Index">The last applied entry.</param>
/// <param name="Config">The members at that entry.</param>
/// <param name="HasLease">Whether the replica had a leader lease or a read lease, which proves that it had missed nothing.</param>
internal readonly record struct ReplicaView(RecordReader Records, TablePin? Tables, LogIndex Index, GroupConfig Config, bool HasLease)
{
    /// <summary>Whether the replica's own log had later entries throughout the scan, so that it cannot confirm the view.</summary>
    public bool IsBehindOwnLog { get; init; }
}
