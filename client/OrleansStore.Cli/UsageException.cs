namespace OrleansStore.Cli;

/// <summary>The arguments are invalid. The message describes the mistake and how to correct it.</summary>
internal sealed class UsageException(string message, Exception? innerException = null) : Exception(message, innerException);
