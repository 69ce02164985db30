namespace OrleansStore.Cli.Status;

/// <summary>A bucket in the status of one datacenter.</summary>
/// <param name="Id">Its number.</param>
/// <param name="Primary">The datacenter that should lead it.</param>
/// <param name="Leader">The datacenter that leads it, or null if this datacenter does not know, as for a sleeping bucket.</param>
/// <param name="Term">The term.</param>
/// <param name="Commit">The last entry known to be committed.</param>
/// <param name="Applied">The last entry applied; 0 while the bucket is not in memory.</param>
/// <param name="State">The state of the replica in this datacenter.</param>
internal sealed record BucketView(ulong Id, string Primary, string? Leader, ulong Term, ulong Commit, ulong Applied, string State);
