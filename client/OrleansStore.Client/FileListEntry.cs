using System.Diagnostics.CodeAnalysis;

namespace OrleansStore.Client;

/// <summary>A file or a directory in a list.</summary>
/// <param name="Path">The whole path. That of a directory ends with the delimiter.</param>
/// <param name="File">The file; null for a directory.</param>
public sealed record FileListEntry(string Path, StoreFileInfo? File)
{
    /// <summary>Whether the entry stands for all files whose paths begin with <see cref="Path"/>.</summary>
    [MemberNotNullWhen(false, nameof(File))]
    public bool IsDirectory => File is null;
}
