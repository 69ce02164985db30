namespace OrleansStore.Verification.Files;

/// <summary>The state of a path. The default value is a path without a file.</summary>
/// <param name="Content">The content, or null if there is no file.</param>
/// <param name="Revision">The revision of the file; <see cref="Revision.None"/> if no client has received it yet.</param>
internal readonly record struct FileVersion(FileContent? Content, Revision Revision)
{
    public override string ToString() => Content is null ? "no file" : Revision == Revision.None ? $"{Content}" : $"{Content} at revision {Revision}";
}
