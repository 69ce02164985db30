namespace OrleansStore.Storage.Log;

/// <summary>The end of the valid batches in a segment.</summary>
/// <param name="Position">The end of the last valid batch; the end of the segment header if there is none.</param>
/// <param name="LastBatch">The start of the last valid batch; equal to <paramref name="Position"/> if there is none.</param>
/// <param name="NextSequence">The sequence number of the next batch.</param>
/// <param name="FirstSegment">The oldest segment that recovery needs, according to this segment.</param>
internal readonly record struct ScanEnd(long Position, long LastBatch, ulong NextSequence, ulong FirstSegment);
