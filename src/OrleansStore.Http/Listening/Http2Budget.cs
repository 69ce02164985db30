namespace OrleansStore.Http.Listening;

/// <summary>The memory for the streams of all HTTP/2 connections, and for the input that their requests have not read. Safe for concurrent use.</summary>
internal sealed class Http2Budget(long maxBytes, long maxStreams)
{
    /// <summary>The buffer space that one incomplete frame of 16 KiB can take. A connection is never paused below this size.</summary>
    public const int FrameBytes = 48 * 1024;

    /// <summary>The limit on the number of connections covers this much for each.</summary>
    public const int FreeBytes = 8 * 1024;

    /// <summary>A connection may always have this many streams, so that a flood on others does not end it.</summary>
    public const int FreeStreams = 4;

    private long _bytes;
    private long _streams;

    public long Bytes => Volatile.Read(ref _bytes);

    public long Streams => Volatile.Read(ref _streams);

    public void AddBytes(long bytes) => Interlocked.Add(ref _bytes, bytes);

    public void AddStreams(int count) => Interlocked.Add(ref _streams, count);

    public bool HasTooManyStreams(int heldStreams) => heldStreams > FreeStreams && Streams > maxStreams;

    /// <summary>Whether a connection must wait until its requests have read more. This begins early, to leave a frame for each of many connections.</summary>
    public bool MustPause(long heldBytes) => heldBytes > FrameBytes && Bytes > maxBytes / 3;

    /// <summary>Whether a connection must end instead of receiving more.</summary>
    public bool MustClose(long heldBytes) => heldBytes > FreeBytes && Bytes > maxBytes;
}
