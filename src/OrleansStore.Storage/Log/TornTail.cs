namespace OrleansStore.Storage.Log;

/// <summary>The bytes that recovery truncated from the newest segment: the remainder of an unacknowledged batch that was in flight at a crash.</summary>
/// <param name="File">The segment.</param>
/// <param name="Offset">The offset at which the file was truncated.</param>
/// <param name="Bytes">The number of bytes removed.</param>
public sealed record TornTail(string File, long Offset, long Bytes);
