namespace OrleansStore.Buckets.Tables;

/// <summary>A range in which a scan has found only removed items. Later scans start after it, so the head of a queue stays cheap to find.</summary>
/// <param name="Start">Its first key.</param>
/// <param name="End">The key after it; null for the end of the section.</param>
/// <param name="Hidden">The number of hidden keys at that time. An earlier view has fewer, and may still have items in the range.</param>
internal sealed record Gap(byte[] Start, byte[]? End, int Hidden)
{
    public bool Contains(ReadOnlySpan<byte> key) => key.SequenceCompareTo(Start) >= 0 && (End is null || key.SequenceCompareTo(End) < 0);

    /// <summary>Whether the keys just below an end are in the gap.</summary>
    public bool Reaches(ReadOnlySpan<byte> end) => end.SequenceCompareTo(Start) > 0 && (End is null || end.SequenceCompareTo(End) <= 0);
}
