using System.Collections;
using Microsoft.Extensions.FileProviders;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client.Files;

/// <summary>One version of a file, or a subdirectory, as a file provider returns it.</summary>
/// <param name="scope">The scope whose prefix is the root of the provider.</param>
/// <param name="name">The last segment of the path.</param>
/// <param name="file">The version; null for a directory.</param>
internal sealed class ProviderEntry(FileScope scope, string name, StoreFileInfo? file) : IFileInfo
{
    public bool Exists => true;

    public long Length => file?.Size ?? -1;

    public string? PhysicalPath => null;

    public string Name => name;

    public DateTimeOffset LastModified => file?.Modified ?? DateTimeOffset.UnixEpoch;

    public bool IsDirectory => file is null;

    // The stream reads exactly the version that Length describes, so a response cannot mix the length of one version with the bytes of another.
    public Stream CreateReadStream() =>
        new StoreFileReadStream(scope, file ?? throw new InvalidOperationException("A directory cannot be read as a stream."), download: null, timeout: null);

    /// <summary>The children of a directory that exists.</summary>
    internal sealed class Contents(IReadOnlyList<IFileInfo> children) : IDirectoryContents
    {
        public bool Exists => true;

        public IEnumerator<IFileInfo> GetEnumerator() => children.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
