using System.Collections.Immutable;

namespace OrleansStore.Buckets.Parts;

/// <summary>
/// A cross-bucket transaction that its sender appears to have abandoned. The driver collects the other buckets' votes and sends the outcome to all of them. The
/// replica repeats the request until that has succeeded.
/// </summary>
/// <param name="id">The attempt's id in the requesting bucket.</param>
/// <param name="others">The other buckets.</param>
/// <param name="isCommitted">Whether this bucket has committed its part and only needs to confirm that the others have.</param>
/// <param name="isLate">Whether the sender's time is up, so that buckets that have not voted must vote no.</param>
public sealed class PartSettlement(PartId id, ImmutableArray<Participant> others, bool isCommitted, bool isLate)
{
    /// <summary>The attempt's id in the requesting bucket.</summary>
    public PartId Id => id;

    /// <summary>The other buckets.</summary>
    public ImmutableArray<Participant> Others => others;

    /// <summary>Whether this bucket has committed its part.</summary>
    public bool IsCommitted => isCommitted;

    /// <summary>Whether buckets that have not voted must vote no.</summary>
    public bool IsLate => isLate;
}
