namespace OrleansStore.Contract;

/// <summary>The replica of a bucket in the datacenter that answers.</summary>
/// <param name="Bucket">The number of the bucket in its keyspace.</param>
/// <param name="Keyspace">The name of the keyspace.</param>
/// <param name="Datacenter">The datacenter of the replica.</param>
/// <param name="Role"><c>leader</c>, <c>follower</c> or <c>candidate</c>.</param>
/// <param name="Leader">The datacenter that leads the bucket, or null if the replica knows no leader.</param>
/// <param name="Primary">The datacenter that leads the bucket while it is healthy.</param>
/// <param name="Voters">The datacenters that vote, including the witness.</param>
/// <param name="Learners">The datacenters that have a replica but do not vote.</param>
/// <param name="Term">The Raft term of the replica.</param>
/// <param name="Commit">Its commit index.</param>
/// <param name="Applied">Its applied index.</param>
/// <param name="Snapshot">The last log index that its newest snapshot covers, or 0 if it has no snapshot.</param>
/// <param name="Revision">The revision of the bucket at the applied index.</param>
/// <param name="Records">The number of records, including the store's own records for locks and leases.</param>
/// <param name="Bytes">The size of the records.</param>
/// <param name="Witness">The datacenter that votes and keeps only the latest writes.</param>
/// <param name="Silo">On the Orleans engine: the address of the silo on which the bucket's grain is active.</param>
/// <param name="ApplyWaitsFor">Why committed entries are held back: <c>split</c>, <c>flush</c>, <c>disk-space</c>, <c>table-reads</c> or <c>replay</c>.</param>
internal sealed record BucketAnswer(
    uint Bucket, string Keyspace, string Datacenter, string Role, string? Leader, string Primary, IReadOnlyList<string> Voters, IReadOnlyList<string> Learners,
    ulong Term, ulong Commit, ulong Applied, ulong Snapshot, ulong Revision, int Records, long Bytes, string? Witness = null, string? Silo = null,
    string? ApplyWaitsFor = null);
