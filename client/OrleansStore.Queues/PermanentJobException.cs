namespace OrleansStore.Queues;

/// <summary>A handler throws this if no further attempt can succeed. The job becomes a dead letter at once.</summary>
public class PermanentJobException : Exception
{
    /// <summary>Creates an exception without a message.</summary>
    public PermanentJobException()
    {
    }

    /// <summary>Creates an exception.</summary>
    /// <param name="message">The error of the dead letter.</param>
    public PermanentJobException(string message)
        : base(message)
    {
    }

    /// <summary>Creates an exception with its cause.</summary>
    /// <param name="message">The error of the dead letter.</param>
    /// <param name="innerException">The cause, which the dead letter shows too.</param>
    public PermanentJobException(string message, Exception innerException)
        : base(message, innerException)
    {
    }
}
