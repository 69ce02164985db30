namespace OrleansStore.Storage.Log;

/// <summary>Decides when to copy the live records of the oldest segment forward. The policy is pure: the log supplies the sizes and does the copying.</summary>
/// <remarks>
/// <para>A segment with no live records is deleted immediately at no cost, which is the common case. Copying starts when the log exceeds the larger of a
/// fixed size and a multiple f of its live bytes. Segments are emptied oldest first, so a full pass over the log copies at most the live bytes L and frees at
/// least (f - 1) L. Copying therefore costs at most 1 / (f - 1) of the appended bytes, and an idle bucket pins no space beyond that limit.</para>
/// <para>Each clean close leaves a small segment, so the number of segments is limited too. Two adjacent segments together exceed the segment size unless one
/// was closed early.</para>
/// </remarks>
internal static class CleaningPolicy
{
    // When disk space is low, the log is kept below 5/4 of its live bytes plus two segments. Copying may then cost four times the appended bytes, but few bytes
    // are appended in that state.
    private const int ShortDivisor = 4;

    public static bool ShouldClean(StorageOptions options, long logBytes, long liveBytes, int segments, bool isSpaceShort = false)
    {
        var limit = isSpaceShort
            ? liveBytes + (liveBytes / ShortDivisor) + (2 * options.SegmentBytes)
            : Math.Max(options.MinRetainedBytes, options.MaxRetainedFactor * liveBytes);
        return logBytes > limit || segments > (2 * (limit / options.SegmentBytes)) + 2;
    }

    /// <summary>Whether a third of a segment is dead. That is worth copying on a full disk, because two segments can be half of the reserve.</summary>
    public static bool IsSparse(long segmentBytes, long liveBytes) => 3 * liveBytes < 2 * segmentBytes;
}
