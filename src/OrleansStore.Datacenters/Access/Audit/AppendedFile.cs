using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace OrleansStore.Datacenters.Access.Audit;

/// <summary>An open file of lines that other writers append to as well, and that may be truncated at any time. A new file gets mode 0600.</summary>
internal sealed class AppendedFile : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    // O_RDWR | O_CREAT | O_NOCTTY | O_APPEND | O_CLOEXEC. FileMode.Append only seeks, so another process could overwrite a line.
    private const int LinuxFlags = 0x2 | 0x40 | 0x100 | 0x400 | 0x80000;

    // The datacenters of a process each open the file. This keeps their lines apart on systems without O_APPEND, and after an incomplete line.
    private static readonly Lock AppendLock = new();

    private readonly FileStream _stream;

    /// <exception cref="IOException">The file cannot be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">The process may not open it.</exception>
    public AppendedFile(string path) => _stream = OperatingSystem.IsLinux() ? OpenOnLinux(path) : Open(path);

    /// <summary>Appends a line that ends with a line feed. If a crash or a full disk left an incomplete line, that one is ended first.</summary>
    public void Append(byte[] line)
    {
        lock (AppendLock)
        {
            _stream.Write(SeekToEndOfLine() ? line : [(byte)'\n', .. line]);
        }
    }

    public void Sync() => _stream.Flush(flushToDisk: true);

    public void Dispose() => _stream.Dispose();

    private static FileStream Open(string path)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.ReadWrite,
            Share = FileShare.ReadWrite | FileShare.Delete,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = OwnerOnly;
        }

        return new FileStream(path, options);
    }

    private static FileStream OpenOnLinux(string path)
    {
        var descriptor = NativeOpen(Encoding.UTF8.GetBytes(path + '\0'), LinuxFlags, (int)OwnerOnly);
        if (descriptor < 0)
        {
            var error = Marshal.GetLastPInvokeError();
            throw new IOException(Marshal.GetPInvokeErrorMessage(error), error);
        }

        return new FileStream(new SafeFileHandle(descriptor, ownsHandle: true), FileAccess.ReadWrite, bufferSize: 0);
    }

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int NativeOpen(byte[] path, int flags, int mode);

    /// <summary>Moves to the end of the file.</summary>
    /// <returns>Whether a new line starts there.</returns>
    private bool SeekToEndOfLine()
    {
        if (!_stream.CanSeek || _stream.Seek(0, SeekOrigin.End) is not (> 0 and var length))
        {
            return true;
        }

        _stream.Position = length - 1;
        return _stream.ReadByte() is '\n' or -1;
    }
}
