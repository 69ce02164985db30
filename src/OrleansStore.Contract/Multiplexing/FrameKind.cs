namespace OrleansStore.Contract.Multiplexing;

/// <summary>The kinds of frames on a multiplexed connection. The values are part of the protocol.</summary>
internal enum FrameKind : byte
{
    /// <summary>The client's first frame, which the server returns. It proves that a proxy passes both directions.</summary>
    Hello = 1,

    /// <summary>A whole request: its head and its body. The ids of a connection's requests ascend.</summary>
    Request = 2,

    /// <summary>The client no longer waits for the response.</summary>
    Cancel = 3,

    /// <summary>A piece of a long response body. The pieces come before their <see cref="Response"/>.</summary>
    Part = 4,

    /// <summary>The head of a response and the rest of its body.</summary>
    Response = 5,

    /// <summary>The request had no effect, and the client must send it as plain HTTP.</summary>
    Declined = 6,

    /// <summary>The server answers the requests up to this id, ignores all later ones, and then closes the connection.</summary>
    Closing = 7,
}
