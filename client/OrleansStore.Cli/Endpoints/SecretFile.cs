namespace OrleansStore.Cli.Endpoints;

/// <summary>A small text file with a token or certificates, read once.</summary>
internal sealed class SecretFile
{
    private const int MaxChars = 1024 * 1024;

    private SecretFile(string text, string? lastingPath) => (Text, LastingPath) = (text, lastingPath);

    public string Text { get; }

    /// <summary>The absolute path if the file can be read again, also by another process. Null for a pipe or an inherited descriptor.</summary>
    public string? LastingPath { get; }

    /// <summary>Reads a file in any encoding that has a byte-order mark, or in UTF-8.</summary>
    /// <param name="path">The path.</param>
    /// <param name="source">The option or variable that named the file, for messages.</param>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UsageException">The file is too long.</exception>
    public static SecretFile Read(string path, string source)
    {
        try
        {
            using var reader = new StreamReader(path, new FileStreamOptions { Share = FileShare.ReadWrite | FileShare.Delete });
            var buffer = new char[MaxChars + 1];
            var length = reader.ReadBlock(buffer);
            var fullPath = Path.GetFullPath(path);
            var isDescriptor = fullPath == "/dev/stdin" || fullPath.StartsWith("/dev/fd/", StringComparison.Ordinal)
                || fullPath.StartsWith("/proc/self/", StringComparison.Ordinal);
            return length <= MaxChars
                ? new SecretFile(new string(buffer, 0, length), reader.BaseStream.CanSeek && !isDescriptor ? fullPath : null)
                : throw new UsageException($"{path} ({source}) is longer than {MaxChars} characters.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"The file of {source} cannot be read: {e.Message}", e);
        }
    }
}
