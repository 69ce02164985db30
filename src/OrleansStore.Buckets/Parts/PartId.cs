namespace OrleansStore.Buckets.Parts;

/// <summary>Identifies one attempt at a cross-bucket transaction within one of its buckets.</summary>
/// <remarks>
/// The time is the bucket's own, which may be ahead of all clocks. It limits how long the attempt may be voted on, so that the bucket can forget it afterwards.
/// </remarks>
/// <param name="Made">When the attempt began, by the time of the bucket.</param>
/// <param name="Attempt">The same in all buckets. It begins with the start time of the request, so a lower one is older. The rest is random.</param>
public readonly record struct PartId(WallTime Made, UInt128 Attempt);
