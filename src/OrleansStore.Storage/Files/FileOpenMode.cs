namespace OrleansStore.Storage.Files;

/// <summary>How <see cref="IFileSystem.OpenAsync"/> opens a file.</summary>
public enum FileOpenMode
{
    /// <summary>Opens an existing file for reading.</summary>
    Read = 1,

    /// <summary>Opens an existing file for reading and writing.</summary>
    ReadWrite = 2,

    /// <summary>Creates a file, or truncates an existing one, and opens it for reading and writing.</summary>
    Create = 3,
}
