namespace OrleansStore.Files.Channels;

/// <summary>The content of a message. The values are part of the wire format: append only, and 0 is never valid.</summary>
internal enum MessageKind : byte
{
    /// <summary>Begins a stream with a request. Only the side that dialled sends it.</summary>
    Open = 1,

    /// <summary>An encoded frame of a block. It uses up one credit.</summary>
    Frame = 2,

    /// <summary>The number of further frames for which the receiver has set buffers aside (4 bytes).</summary>
    Credit = 3,

    /// <summary>A result of the request.</summary>
    Result = 4,

    /// <summary>Ends a stream in both directions. It is empty, or holds a failure.</summary>
    End = 5,

    /// <summary>Shows that an idle connection works. It belongs to no stream.</summary>
    Ping = 6,
}
