namespace OrleansStore.Buckets.Commands;

/// <summary>
/// A committed command has a format, kind or level that this version does not know. The replica stops, because skipping the command would make it diverge from
/// the others (invariant "versioned formats").
/// </summary>
public sealed class UnknownCommandException : Exception
{
    /// <summary>Creates the exception without a message.</summary>
    public UnknownCommandException()
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">The error message.</param>
    public UnknownCommandException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">The error message.</param>
    /// <param name="innerException">The cause.</param>
    public UnknownCommandException(string message, Exception innerException)
        : base(message, innerException)
    {
    }
}
