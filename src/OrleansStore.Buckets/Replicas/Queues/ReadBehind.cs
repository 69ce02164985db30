using System.Collections.Immutable;
using OrleansStore.Buckets.Parts;

namespace OrleansStore.Buckets.Replicas.Queues;

/// <summary>A read that is blocked by prepared cross-bucket transactions, which may already have been reported as committed.</summary>
/// <remarks>
/// The read waits only for these transactions. Later ones had not committed when it arrived, so it may be ordered before them. Otherwise a range that changes
/// constantly could never be read.
/// </remarks>
/// <param name="Read">The read.</param>
/// <param name="Parts">The parts that it waits for.</param>
/// <param name="Deadline">The deadline of the read.</param>
internal sealed record ReadBehind(BucketRequest Read, ImmutableArray<PartId> Parts, MonotonicTime Deadline) : BucketRequest(Deadline);
