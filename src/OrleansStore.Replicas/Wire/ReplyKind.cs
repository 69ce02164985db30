namespace OrleansStore.Service.Wire;

/// <summary>
/// The kind of a forwarded reply. The first four answer the <see cref="RequestKind"/> of the same value, and <see cref="History"/> answers the one of
/// the same name. A <see cref="RequestKind.RememberedWrite"/> is answered like any write.
/// The values are part of the wire format: append only, and 0 is never valid.
/// </summary>
internal enum ReplyKind : byte
{
    Write = 1,
    Outcome = 2,
    Read = 3,
    Page = 4,
    NotSent = 5,
    Lost = 6,

    /// <summary>A response from the change history.</summary>
    History = 7,

    /// <summary>The answer to a <see cref="RequestKind.Part"/>.</summary>
    Vote = 8,

    /// <summary>The answer to a <see cref="RequestKind.Query"/>.</summary>
    Query = 9,

    /// <summary>The answer to a <see cref="RequestKind.Cut"/>.</summary>
    Cut = 10,
}
