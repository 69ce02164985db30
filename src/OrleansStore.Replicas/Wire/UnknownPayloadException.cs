namespace OrleansStore.Service.Wire;

/// <summary>
/// A newer peer sent a payload with a kind, format version, type or status that this version does not know. The payload is logged and dropped, and the
/// connection stays open. A new format may be written only after every member can read it (invariant "versioned formats"), so the peer has broken that rule.
/// </summary>
public sealed class UnknownPayloadException : Exception
{
    /// <summary>Creates the exception without a message.</summary>
    public UnknownPayloadException()
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">Names the unknown value.</param>
    public UnknownPayloadException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">Names the unknown value.</param>
    /// <param name="innerException">The cause.</param>
    public UnknownPayloadException(string message, Exception innerException)
        : base(message, innerException)
    {
    }
}
