namespace OrleansStore.Verification.Files;

/// <summary>The model of files: the three paths of a family in a store that performs one operation at a time.</summary>
internal readonly record struct FileFamilyState(FileVersion A, FileVersion B, FileVersion C)
{
    /// <summary>One bit for each path whose file comes from an undelete. It has no time to live, although a moved file with the same bytes may.</summary>
    private int Undeleted { get; init; }

    private FileVersion this[int path] => path switch { 0 => A, 1 => B, _ => C };

    /// <summary>Returns the state after an operation, or null if the operation cannot have its outcome now. An unknown outcome counts as applied.</summary>
    public FileFamilyState? Apply(FileOperation operation)
    {
        var file = this[operation.Kind == FileOperationKind.Move ? operation.Source : operation.Path];
        return operation switch
        {
            { Outcome: FileOutcome.Missing } => file.Content is null ? this : null,
            { Outcome: FileOutcome.Refused } => file == operation.Expected ? null : this,
            { Kind: FileOperationKind.Read } => new FileVersion(operation.Content, operation.Revision) is var read && IsPossible(file, read)
                ? With(operation.Path, read)
                : null,
            { Kind: FileOperationKind.Put or FileOperationKind.Undelete } =>
                operation.Expected is not { } expected || IsPossible(file, expected)
                    ? Write(operation, operation.Content!)?.Mark(operation.Path, operation.Kind == FileOperationKind.Undelete)
                    : null,
            { Kind: FileOperationKind.Expire } => Expire(operation.Content!.First),
            { Kind: FileOperationKind.Append } => Write(operation, new FileContent(file.Content, operation.Content!.Last)),
            _ when file.Content is null => null,
            { Kind: FileOperationKind.Move } => Remove(operation.Source).Write(operation, file.Content)?.Mark(operation.Path, IsUndeleted(operation.Source)),
            _ => Remove(operation.Path),
        };
    }

    public override string ToString() => $"a has {A}; b has {B}; c has {C}";

    private static bool IsPossible(FileVersion file, FileVersion expected) => file == expected || file == expected with { Revision = Revision.None };

    // A file keeps its time to live when it is moved or appended to.
    private FileFamilyState? Expire(FileSegment put) => Continues(0, put) ? Remove(0) : Continues(1, put) ? Remove(1) : Continues(2, put) ? Remove(2) : null;

    private bool Continues(int path, FileSegment put) => this[path].Content?.First == put && !IsUndeleted(path);

    private bool IsUndeleted(int path) => (Undeleted & (1 << path)) != 0;

    private FileFamilyState Mark(int path, bool isUndeleted) => this with { Undeleted = isUndeleted ? Undeleted | (1 << path) : Undeleted & ~(1 << path) };

    private FileFamilyState Remove(int path) => With(path, default).Mark(path, isUndeleted: false);

    private FileFamilyState? Write(FileOperation operation, FileContent content)
    {
        var old = this[operation.Path];

        // The answer to a transaction over several buckets may lack the revision.
        var isNewer = operation.Revision == Revision.None || operation.Revision > old.Revision;
        var fitsAnswer = operation.Outcome == FileOutcome.Unknown
            || (operation.Size == content.Size && operation.Created == (old.Content is null) && isNewer);
        return fitsAnswer ? With(operation.Path, new FileVersion(content, operation.Revision)) : null;
    }

    private FileFamilyState With(int path, FileVersion file) =>
        path switch { 0 => this with { A = file }, 1 => this with { B = file }, _ => this with { C = file } };
}
