namespace OrleansStore.Diagnostics;

/// <summary>The exception that is thrown when the store detects a bug in itself. The replica must stop, because its state can no longer be trusted.</summary>
public sealed class InvariantViolationException : Exception
{
    /// <summary>Creates the exception without a message.</summary>
    public InvariantViolationException()
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">The condition that failed and the values that explain the failure.</param>
    public InvariantViolationException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">The condition that failed and the values that explain the failure.</param>
    /// <param name="innerException">The exception that caused this one.</param>
    public InvariantViolationException(string message, Exception innerException)
        : base(message, innerException)
    {
    }
}
