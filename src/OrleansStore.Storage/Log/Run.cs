namespace OrleansStore.Storage.Log;

/// <summary>The location of consecutive live entries: those entries of one record whose indexes are in [First, Last].</summary>
internal readonly record struct Run(LogIndex First, LogIndex Last, SegmentFile Segment, long Offset, int RecordBytes);
