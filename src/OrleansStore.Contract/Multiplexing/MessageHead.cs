namespace OrleansStore.Contract.Multiplexing;

/// <summary>The format of the head of a request or response in a frame.</summary>
/// <remarks>
/// A text is its length as a little-endian u16, followed by printable ASCII.
/// <code>
/// request   | method u8  | target text | header ... | 0 | body |
/// response  | status u16 |               header ... | 0 | body |
/// header    | number of a known name u8 | value text |    or    | 255 | name text | value text |
/// </code>
/// Methods and names are numbered from 1 in the order of their lists, which are part of the protocol.
/// </remarks>
internal static class MessageHead
{
    public const byte EndOfHeaders = 0;
    public const byte OtherName = 255;

    /// <summary>The longest head, in bytes. A request with a longer one is sent as plain HTTP.</summary>
    public const int MaxBytes = 8 * 1024;

    /// <summary>The most headers of a head, as in Kestrel. Each repetition of a name copies all its earlier values.</summary>
    public const int MaxHeaders = 100;

    public static readonly string[] Methods = ["GET", "PUT", "POST", "DELETE", "PATCH"];

    public static readonly string[] Names =
    [
        "Content-Type", "OrleansStore-Timeout", "OrleansStore-Session", "OrleansStore-Hints", "ETag", "OrleansStore-Bucket", "OrleansStore-Request-Id",
        "OrleansStore-Position", "Idempotency-Key", "If-Match", "If-None-Match", "traceparent",
    ];
}
