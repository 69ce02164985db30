namespace OrleansStore.Verification.Files;

/// <summary>Three paths and their history. No operation spans two families, so each is checked alone. Safe for concurrent use.</summary>
/// <remarks>Two of the paths share a partition key, so that moves happen both within a bucket and between buckets.</remarks>
internal sealed class FileFamily(string prefix, int number)
{
    public const int Size = 3;

    private readonly Lock _lock = new();
    private readonly List<FileOperation> _operations = [];
    private readonly FileVersion[] _seen = new FileVersion[Size];

    public IReadOnlyList<FileOperation> Operations
    {
        get
        {
            lock (_lock)
            {
                return [.. _operations];
            }
        }
    }

    /// <summary>Whether the files were read and deleted during the run, so that no final read is needed.</summary>
    public bool IsRemoved { get; set; }

    public static char NameOf(int path) => (char)('a' + path);

    public string PathOf(int path) => path < Size - 1 ? $"{prefix}{{{number}}}/{NameOf(path)}" : $"{prefix}{number}/{NameOf(path)}";

    /// <summary>Returns the latest file that a client has read or put under a path. It may be gone by now.</summary>
    public FileVersion LastSeen(int path)
    {
        lock (_lock)
        {
            return _seen[path];
        }
    }

    public void Add(FileOperation operation)
    {
        lock (_lock)
        {
            _operations.Add(operation);
            if (operation is { Outcome: FileOutcome.Done, Kind: FileOperationKind.Read or FileOperationKind.Put, Revision.Value: > 0 })
            {
                _seen[operation.Path] = new FileVersion(operation.Content, operation.Revision);
            }
        }
    }

    public override string ToString() => string.Join(", ", Enumerable.Range(0, Size).Select(PathOf));
}
