using System.Collections.Immutable;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Replicas;

/// <summary>The answer to a <see cref="HistoryRequest"/>. Immutable.</summary>
/// <param name="Status">Whether the history was read.</param>
/// <param name="Changes">The revisions that changed a key in the range, in order. Empty if the history was not read.</param>
/// <param name="Through">
/// The last revision examined. It is below the first requested revision if the replica has not reached that yet. With
/// <see cref="HistoryAnswerStatus.Compacted"/>, it is the replica's revision.
/// </param>
/// <param name="Oldest">The first revision that the history still has.</param>
/// <param name="Applied">The replica's applied index if the answer reaches its current revision, otherwise <see cref="LogIndex.None"/>.</param>
public sealed record HistoryAnswer(HistoryAnswerStatus Status, ImmutableArray<RevisionChanges> Changes, Revision Through, Revision Oldest, LogIndex Applied)
{
    /// <summary>The answer of a replica that cannot be read now.</summary>
    public static readonly HistoryAnswer Unavailable = new(HistoryAnswerStatus.Unavailable, [], Revision.None, Revision.None, LogIndex.None);

    /// <summary>The <see cref="HistoryRequest.Offset"/> of the next piece if the only revision of this answer is incomplete; otherwise 0.</summary>
    internal int NextOffset { get; init; }

    /// <summary>Whether the revision <see cref="Through"/> counts as compacted because the reader has no memory for it. It is never sent.</summary>
    internal bool IsTooLarge { get; init; }

    /// <summary>The splits that the replica has applied, also after <see cref="Through"/>. An answer without a new revision may leave them out.</summary>
    internal Lineage Lineage { get; init; } = Lineage.None;
}
