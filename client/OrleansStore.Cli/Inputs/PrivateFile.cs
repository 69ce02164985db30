using System.Text;

namespace OrleansStore.Cli.Inputs;

/// <summary>Writes files that only their owner can read. On Windows, they inherit the permissions of their folder.</summary>
internal static class PrivateFile
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Creates a file, and its folder if that is missing.</summary>
    /// <exception cref="IOException">The file exists, or cannot be written.</exception>
    public static void Create(string path, string text)
    {
        var folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(folder);
        }
        else
        {
            Directory.CreateDirectory(folder, OwnerOnly | UnixFileMode.UserExecute);
        }

        using var file = Open(path);
        file.Write(Encoding.UTF8.GetBytes(text));
        file.Flush(flushToDisk: true);
    }

    /// <summary>Creates a file in an existing folder, and opens it for writing.</summary>
    /// <exception cref="IOException">The file exists, or cannot be written.</exception>
    public static FileStream Open(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, Share = FileShare.Read };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = OwnerOnly;
        }

        return new FileStream(path, options);
    }

    /// <summary>Creates or replaces a file in one step, so that a reader never sees a part of it.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static void Replace(string path, string text)
    {
        var temporary = $"{path}.{Path.GetRandomFileName()}";
        Create(temporary, text);
        try
        {
            File.Move(temporary, path, overwrite: true);
        }
        finally
        {
            File.Delete(temporary);
        }
    }
}
