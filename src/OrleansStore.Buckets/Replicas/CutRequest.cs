using System.Collections.Immutable;
using OrleansStore.Buckets.Parts;

namespace OrleansStore.Buckets.Replicas;

/// <summary>Reads the state that a replica retains for a backup. Every replica that has the state gives the same answer. It does not wake the group.</summary>
/// <param name="Cut">The id of the cut.</param>
/// <param name="Index">The position of the bucket in the cut.</param>
/// <param name="Query">The part of the state to read.</param>
/// <param name="Deadline">When the caller stops waiting.</param>
internal sealed record CutRequest(ulong Cut, LogIndex Index, CutQuery Query, MonotonicTime Deadline) : BucketRequest(Deadline)
{
    /// <summary>The id in place of a cut with which a rescue reads the present result of a replica's whole log. The index is then ignored.</summary>
    public const ulong WholeLog = 0;

    /// <summary>The most prepared parts in one answer.</summary>
    public const int MaxPrepared = 512;

    /// <summary>A page ends with the record that brings it to this many bytes.</summary>
    public const int PageBytes = 256 * 1024;

    /// <summary>The most keys in one request.</summary>
    public const int MaxKeys = 128;

    public bool IsForRescue => Cut == WholeLog;

    /// <summary>The number of parts, or of changes of the revision <see cref="From"/>, that earlier answers have listed.</summary>
    public int Skip { get; init; }

    /// <summary>For <see cref="CutQuery.Votes"/>, the attempts to look up. For records and changes, the prepared parts to commit first.</summary>
    public ImmutableArray<PartId> Parts { get; init; } = [];

    /// <summary>For <see cref="CutQuery.Records"/>, the key after which the page begins; null for the first page.</summary>
    public StoreKey? AfterKey { get; init; }

    /// <summary>For <see cref="CutQuery.Changes"/>, the first revision to list.</summary>
    public Revision From { get; init; }

    /// <summary>For <see cref="CutQuery.Lookup"/>, the keys.</summary>
    public ImmutableArray<StoreKey> Keys { get; init; } = [];
}
