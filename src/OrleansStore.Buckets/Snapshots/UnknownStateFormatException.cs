namespace OrleansStore.Buckets.Snapshots;

/// <summary>An encoded state is of a format or feature level that this version does not know (invariant "versioned formats").</summary>
public sealed class UnknownStateFormatException : Exception
{
    /// <summary>Creates the exception without a message.</summary>
    public UnknownStateFormatException()
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">The error message.</param>
    public UnknownStateFormatException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">The error message.</param>
    /// <param name="innerException">The cause.</param>
    public UnknownStateFormatException(string message, Exception innerException)
        : base(message, innerException)
    {
    }
}
