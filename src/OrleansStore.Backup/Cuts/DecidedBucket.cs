using System.Collections.Immutable;
using OrleansStore.Buckets.Parts;

namespace OrleansStore.Backup.Cuts;

/// <summary>A bucket of a cut whose prepared transactions are decided.</summary>
/// <param name="Id">The bucket.</param>
/// <param name="Revision">Its revision after the commits.</param>
/// <param name="HadPrepared">Whether it had prepared parts. Its records then also depend on the votes of other buckets.</param>
/// <param name="Committed">The prepared parts whose changes are in the backup.</param>
internal sealed record DecidedBucket(BucketId Id, Revision Revision, bool HadPrepared, ImmutableArray<PartId> Committed)
{
    /// <summary>Its revision before the commits.</summary>
    public Revision CutRevision { get; init; }

    /// <summary>Whether a transaction was left out because one of its participants is unavailable.</summary>
    public bool HasUndecided { get; init; }
}
