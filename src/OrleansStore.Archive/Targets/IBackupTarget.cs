namespace OrleansStore.Archive.Targets;

/// <summary>A place that stores the objects of backups, such as a folder or a bucket of an object store.</summary>
/// <remarks>
/// A name consists of segments that are separated by <c>/</c>, and has only ASCII letters, digits, <c>-</c> and <c>.</c> in them. A list must show every write
/// and deletion that completed before it began. Methods throw <see cref="IOException"/> if the target fails, and the store then repeats the call.
/// Implementations are safe for concurrent use.
/// </remarks>
public interface IBackupTarget
{
    /// <summary>Describes the target for messages, without secrets. For example, <c>file:/var/backups</c>.</summary>
    string Location { get; }

    /// <summary>Creates or replaces an object. Readers see all of it or none, and it is durable when the task completes.</summary>
    /// <param name="name">The name of the object.</param>
    /// <param name="content">Its bytes. The caller reuses the memory after the task has completed.</param>
    /// <param name="cancellationToken">Cancels the wait. The object may still be written.</param>
    Task WriteAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken);

    /// <summary>Reads the start of an object, until the buffer is full or the object ends.</summary>
    /// <returns>The number of bytes that were read, or null if the object does not exist.</returns>
    Task<int?> ReadAsync(string name, Memory<byte> buffer, CancellationToken cancellationToken);

    /// <summary>Lists the full names of all objects below a folder, at any depth and in any order. A folder that does not exist has none.</summary>
    /// <param name="folder">One or more segments, without a final slash.</param>
    /// <param name="cancellationToken">Cancels the list.</param>
    IAsyncEnumerable<string> ListAsync(string folder, CancellationToken cancellationToken);

    /// <summary>Lists the names of the folders at the top level, without slashes.</summary>
    Task<IReadOnlyList<string>> ListFoldersAsync(CancellationToken cancellationToken);

    /// <summary>Deletes an object if it exists.</summary>
    Task DeleteAsync(string name, CancellationToken cancellationToken);
}
