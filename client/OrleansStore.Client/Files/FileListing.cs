using System.Collections.Immutable;
using System.Text;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client.Files;

/// <summary>Converts the pages and events of a transport into those that the caller sees.</summary>
internal static class FileListing
{
    // The ordinal order of strings differs from that of UTF-8 for characters above U+FFFF.
    private static readonly Comparer<byte[]> ByteOrder = Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right));

    /// <summary>Returns the files and the directories of a page as one list, in the byte order of their paths.</summary>
    public static IReadOnlyList<FileListEntry> Merge(FilePage page, FileScope scope)
    {
        var files = page.Items.Where(file => scope.Contains(file.Path)).Select(scope.Strip).Select(static file => new FileListEntry(file.Path, file));
        var directories = page.Prefixes.Where(scope.Contains).Select(path => new FileListEntry(scope.Strip(path), File: null));
        return [.. page.Prefixes.IsEmpty ? files : files.Concat(directories).OrderBy(static entry => Encoding.UTF8.GetBytes(entry.Path), ByteOrder)];
    }

    public static ImmutableArray<FileChange> ChangesOf(WatchEvent received, FileScope scope) =>
    [
        .. from change in received.Changes?.Changes ?? []
           let path = change.Key.GetText()
           where scope.Contains(path)
           select new FileChange(change.Kind, scope.Strip(path), change.Revision, change.File is { } file ? scope.Strip(file) : null),
    ];
}
