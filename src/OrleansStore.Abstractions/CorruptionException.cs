namespace OrleansStore;

/// <summary>The exception that is thrown when data from disk or from a peer has a wrong checksum, length, version or identity.</summary>
/// <remarks>Corrupt data is never served. A torn write at the end of a log after a crash is not corruption.</remarks>
public sealed class CorruptionException : Exception
{
    /// <summary>Creates the exception without a message.</summary>
    public CorruptionException()
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">A description of the damage.</param>
    public CorruptionException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">A description of the damage.</param>
    /// <param name="innerException">The exception that caused this one.</param>
    public CorruptionException(string message, Exception innerException)
        : base(message, innerException)
    {
    }

    /// <summary>Creates the exception for an offset in a file.</summary>
    /// <param name="file">The path of the damaged file.</param>
    /// <param name="offset">The byte offset of the damaged structure in the file.</param>
    /// <param name="expected">The expected content.</param>
    /// <param name="actual">The actual content.</param>
    public CorruptionException(string file, long offset, string expected, string actual)
        : base($"{file} is damaged at offset {offset}: expected {expected}, found {actual}")
    {
        File = file;
        Offset = offset;
        Expected = expected;
        Actual = actual;
    }

    /// <summary>The path of the damaged file; null if the bytes did not come from a file.</summary>
    public string? File { get; }

    /// <summary>The byte offset of the damaged structure in <see cref="File"/>.</summary>
    public long Offset { get; }

    /// <summary>The expected content; null if the data did not come from a file.</summary>
    public string? Expected { get; }

    /// <summary>The actual content; null if the data did not come from a file.</summary>
    public string? Actual { get; }

    /// <summary>Whether the damage is in a table of a bucket. Such damage has lost no vote and no log entry.</summary>
    internal bool IsInTable { get; set; }
}
