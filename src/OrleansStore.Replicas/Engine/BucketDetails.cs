using System.Collections.Immutable;

namespace OrleansStore.Service.Engine;

/// <summary>The status of one replica of a bucket, for an operator. Datacenters are given by name.</summary>
/// <remarks>Silos exchange it as JSON, so the property names are part of the wire format.</remarks>
/// <param name="Bucket">The number of the bucket in its keyspace.</param>
/// <param name="Keyspace">The name of the keyspace.</param>
/// <param name="Datacenter">The datacenter of the replica.</param>
/// <param name="Role"><c>leader</c>, <c>follower</c> or <c>candidate</c>.</param>
/// <param name="Leader">The leader; null if the replica knows none.</param>
/// <param name="Primary">The datacenter that leads while it is healthy.</param>
/// <param name="Voters">The voters, including the witness.</param>
/// <param name="Learners">The members that do not vote.</param>
/// <param name="Witness">The log-only voter; null if there is none.</param>
/// <param name="Term">The replica's term.</param>
/// <param name="Commit">Its commit index.</param>
/// <param name="Applied">Its applied index.</param>
/// <param name="Snapshot">The last log index that its newest snapshot covers; 0 without a snapshot.</param>
/// <param name="Revision">The revision of the bucket at the applied index.</param>
/// <param name="Records">The number of records, including the store's own records for locks and leases.</param>
/// <param name="Bytes">The size of the records.</param>
internal sealed record BucketDetails(
    uint Bucket, string Keyspace, string Datacenter, string Role, string? Leader, string Primary, ImmutableArray<string> Voters,
    ImmutableArray<string> Learners, string? Witness, ulong Term, ulong Commit, ulong Applied, ulong Snapshot, ulong Revision, int Records, long Bytes)
{
    /// <summary>The address of the silo on which the bucket's grain is active; null on the embedded engine.</summary>
    public string? Silo { get; init; }

    /// <summary>Why committed entries are not applied: <c>split</c>, <c>flush</c>, <c>disk-space</c>, <c>table-reads</c> or <c>replay</c>.</summary>
    /// <remarks>Null if none is held back.</remarks>
    public string? ApplyWaitsFor { get; init; }
}
