namespace OrleansStore;

/// <summary>
/// The exception that is thrown when the environment prevents an operation, for example a storage failure, a folder in use or a lost quorum. Expected outcomes
/// are returned as statuses instead.
/// </summary>
public class StoreException : Exception
{
    /// <summary>Creates the exception with <see cref="ErrorCode.Unavailable"/> and no message.</summary>
    public StoreException()
        : this(ErrorCode.Unavailable, "The store is unavailable.")
    {
    }

    /// <summary>Creates the exception with <see cref="ErrorCode.Unavailable"/>.</summary>
    /// <param name="message">A description of the failure.</param>
    public StoreException(string message)
        : this(ErrorCode.Unavailable, message)
    {
    }

    /// <summary>Creates the exception with <see cref="ErrorCode.Unavailable"/>.</summary>
    /// <param name="message">A description of the failure.</param>
    /// <param name="innerException">The exception that caused this one.</param>
    public StoreException(string message, Exception innerException)
        : this(ErrorCode.Unavailable, message, innerException: innerException)
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="code">The stable code.</param>
    /// <param name="message">A description of the failure, with the relevant values.</param>
    /// <param name="isTransient">Whether a later retry may succeed without intervention.</param>
    /// <param name="innerException">The exception that caused this one, or null.</param>
    public StoreException(ErrorCode code, string message, bool isTransient = false, Exception? innerException = null)
        : base(message, innerException)
    {
        Code = code;
        IsTransient = isTransient;
    }

    /// <summary>The stable code.</summary>
    public ErrorCode Code { get; }

    /// <summary>Whether a later retry may succeed without intervention. If false, a restart or an operator is needed.</summary>
    public bool IsTransient { get; }

    /// <summary>The details of a write that a collection has refused; null for other errors, and if the store has sent none.</summary>
    internal Indexes.IndexRefusal? Refusal { get; init; }
}
