namespace OrleansStore.Service.Watches;

/// <summary>The content of a <see cref="WatchToken"/>.</summary>
/// <remarks>
/// If the revisions would make the token too long, it holds only their low bytes and a hash of the whole numbers. <see cref="PositionIn"/> takes the high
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

    /// <summary>Refuses to give a part of the positions to a watch of fewer buckets, if the hash would be needed to confirm them.</summary>
    public void RequireWholeRevisions()
    {
        if (Width > 0)
        {
            throw new StoreException(ErrorCode.BadRequest, $"This token covers {Positions.Length} buckets and can only resume a watch of all of them.");
        }
    }

    /// <summary>Returns the position in a bucket, or null if the token does not cover it.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="current">Its current revision, which completes a truncated position.</param>
    public Revision? PositionIn(BucketId bucket, Revision current)
    {
        if (bucket < First || bucket.Packed >= First.Packed + (uint)Positions.Length)
        {
            return null;
        }

        var known = Positions[bucket.Packed - First.Packed];
        return Width == 0 ? known : new Revision(unchecked(current.Value - ((current.Value - known.Value) & (ulong.MaxValue >> (64 - (8 * Width))))));
    }

    /// <summary>Checks completed positions. One is wrong if its bucket is behind it, or further ahead than the low bytes can express.</summary>
    public bool Confirms(IEnumerable<(BucketId Bucket, Revision Position)> completed)
    {
        var whole = new Revision[Positions.Length];
        foreach (var (bucket, position) in Width == 0 ? [] : completed)
        {
            whole[bucket.Packed - First.Packed] = position;
        }

        return Width == 0 || HashOf(whole) == Hash;
    }
}
