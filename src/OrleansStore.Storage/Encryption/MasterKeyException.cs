namespace OrleansStore.Storage.Encryption;

/// <summary>
/// The exception that is thrown when the master key is missing or wrong, or when encryption cannot be turned on. The stored data is intact and was not changed.
/// </summary>
public sealed class MasterKeyException : Exception
{
    /// <summary>Creates the exception without a message.</summary>
    public MasterKeyException()
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">A description of the error and its remedy.</param>
    public MasterKeyException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">A description of the error and its remedy.</param>
    /// <param name="innerException">The exception that caused this one.</param>
    public MasterKeyException(string message, Exception innerException)
        : base(message, innerException)
    {
    }

    internal static MasterKeyException Missing(string location) => new(
        $"The data in {location} is encrypted, but no master key was given. The data is intact and was not changed. " +
        "Start with --encryption-key-file or --encryption-key-command.");

    internal static MasterKeyException Wrong(string location, long needed, MasterKeys given) => new(
        $"The data in {location} is encrypted with master key {MasterKeys.IdOf(needed)}, which is not among the given keys ({given}). " +
        "The data is intact and was not changed. Add that key to the key file or to the output of the key command.");
}
