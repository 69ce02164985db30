namespace OrleansStore.Archive.Manifests;

/// <summary>The state of a bucket's log at the cut.</summary>
/// <param name="Origin">A random number of the runner's process. Indexes of different origins are not compared, because a restored store repeats them.</param>
/// <param name="Index">The index of the last entry that the backup includes.</param>
/// <param name="Revision">The revision of the bucket after that entry.</param>
/// <param name="HadPrepared">
/// Whether the bucket had a prepared transaction. Its outcome can change while the position does not, so the next backup must read the bucket again.
/// </param>
internal readonly record struct BucketPosition(ulong Origin, ulong Index, ulong Revision = 0, bool HadPrepared = false);
