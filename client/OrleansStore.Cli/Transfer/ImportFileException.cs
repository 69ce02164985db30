namespace OrleansStore.Cli.Transfer;

/// <summary>The file as a whole is partial or ambiguous, so skipping a record does not help. The message consists of full sentences.</summary>
internal sealed class ImportFileException(string message, Exception? innerException = null) : Exception(message, innerException);
