using System.Collections.Immutable;

namespace OrleansStore.Service.Watches;

/// <summary>The content of a <see cref="WatchToken"/>.</summary>
/// <remarks>
/// If the revisions would make the token too long, it holds only their low bytes and a hash of the whole numbers. <see cref="Expand"/> takes the high
/// bytes from the current revisions, and the hash confirms the result.
/// </remarks>
/// <param name="First">The first of the consecutive buckets.</param>
/// <param name="Positions">The last delivered revision of each bucket, or its low bytes.</param>
/// <param name="Time">No revision up to these positions was applied later than this. Null in a version 1 token.</param>
internal sealed record ResumePoint(BucketId First, Revision[] Positions, WallTime? Time)
{
    /// <summary>How many low bytes of each revision are known; 0 if the revisions are whole.</summary>
    public int Width { get; init; }

    /// <summary>The hash of the whole revisions, if <see cref="Width"/> is above 0.</summary>
    public ulong Hash { get; init; }

    /// <summary>The 64-bit FNV-1a hash of revisions.</summary>
    public static ulong HashOf(ReadOnlySpan<Revision> positions)
    {
        var hash = 14695981039346656037UL;
        foreach (var position in positions)
        {
            for (var shift = 0; shift < 64; shift += 8)
            {
                hash = unchecked((hash ^ (byte)(position.Value >> shift)) * 1099511628211UL);
            }
        }

        return hash;
    }

    /// <summary>Selects the buckets of a watch, which may be fewer than those of the token.</summary>
    /// <exception cref="StoreException">The token does not cover the buckets.</exception>
    public ResumePoint For(ImmutableArray<BucketId> buckets)
    {
        if (buckets[0] < First || buckets[^1].Packed >= First.Packed + (uint)Positions.Length)
        {
            throw new StoreException(
                ErrorCode.BadRequest, "The token comes from a watch of other keys. Use it with the same keys, or start a new watch without it.");
        }

        if (Width > 0 && buckets.Length < Positions.Length)
        {
            throw new StoreException(ErrorCode.BadRequest, $"This token covers {Positions.Length} buckets and can only resume a watch of all of them.");
        }

        return this with { First = buckets[0], Positions = Positions.AsSpan((int)(buckets[0].Packed - First.Packed), buckets.Length).ToArray() };
    }

    /// <summary>Completes truncated revisions.</summary>
    /// <param name="current">The current revision of each bucket.</param>
    /// <returns>Null if a bucket is behind its position, or further ahead than the low bytes can express.</returns>
    public Revision[]? Expand(IReadOnlyList<Revision> current)
    {
        if (Width == 0)
        {
            return Positions;
        }

        var mask = ulong.MaxValue >> (64 - (8 * Width));
        var whole = new Revision[Positions.Length];
        for (var i = 0; i < whole.Length; i++)
        {
            whole[i] = new Revision(unchecked(current[i].Value - ((current[i].Value - Positions[i].Value) & mask)));
        }

        return HashOf(whole) == Hash ? whole : null;
    }
}
