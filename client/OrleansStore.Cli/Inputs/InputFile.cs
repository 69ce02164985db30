using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Inputs;

/// <summary>Reads files. The path <c>-</c> stands for standard input.</summary>
internal static class InputFile
{
    public const string Standard = "-";

    /// <summary>Opens a file for sequential reading. The caller disposes the stream, even if it is standard input, which the process needs no longer.</summary>
    public static Stream Open(CliSession session, string path) => path == Standard ? session.Host.Input : File.OpenRead(path);

    /// <summary>Reads a whole text file and converts it to UTF-8.</summary>
    /// <inheritdoc cref="ReadAsync(CliSession, string, int, string, CancellationToken)"/>
    public static async Task<ReadOnlyMemory<byte>> ReadTextAsync(
        CliSession session, string path, int maxBytes, string what, CancellationToken cancellationToken)
    {
        await using var stream = Open(session, path);
        var text = await TextInput.OpenAsync(stream, static text => !text.IsEmpty, cancellationToken);
        return await ReadAsync(text.Stream, maxBytes, what, cancellationToken);
    }

    /// <summary>Reads all of a file.</summary>
    /// <param name="session">Provides standard input.</param>
    /// <param name="path">The file.</param>
    /// <param name="maxBytes">The size limit, which keeps an endless input from exhausting memory.</param>
    /// <param name="what">A name for the content, used in messages.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    /// <exception cref="UsageException">The file exceeds the size limit.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static async Task<ReadOnlyMemory<byte>> ReadAsync(CliSession session, string path, int maxBytes, string what, CancellationToken cancellationToken)
    {
        await using var stream = Open(session, path);
        return await ReadAsync(stream, maxBytes, what, cancellationToken);
    }

    private static async Task<ReadOnlyMemory<byte>> ReadAsync(Stream stream, int maxBytes, string what, CancellationToken cancellationToken)
    {
        using var all = new MemoryStream();
        var part = new byte[64 * 1024];
        int read;

        // A read of standard input ignores its cancellation token once it has started.
        while ((read = await stream.ReadAsync(part, cancellationToken).AsTask().WaitAsync(cancellationToken)) > 0)
        {
            if (all.Length + read > maxBytes)
            {
                throw new UsageException($"The {what} is larger than the limit of {maxBytes} bytes.");
            }

            all.Write(part, 0, read);
        }

        return all.ToArray();
    }
}
