namespace OrleansStore.Storage.Files;

/// <summary>
/// The volume or quota had no space to write, create, rename, truncate or delete a file. The operation may have completed partially. It can be retried once
/// space is available, unlike a failed sync (invariant "a failed fsync is final").
/// </summary>
public sealed class DiskFullException : IOException
{
    // The operating system's error codes, as .NET reports them: ENOSPC on Unix, EDQUOT on Linux and on the BSDs, and ERROR_DISK_FULL and ERROR_HANDLE_DISK_FULL
    // on Windows.
    private const int NoSpace = 28;
    private const int LinuxQuota = 122;
    private const int BsdQuota = 69;
    private const int WindowsDiskFull = unchecked((int)0x80070070);
    private const int WindowsHandleDiskFull = unchecked((int)0x80070027);

    /// <param name="message">Describes the operation that ran out of space.</param>
    /// <param name="innerException">The operating system's error; null if there is none.</param>
    public DiskFullException(string message, Exception? innerException = null)
        : base(message, innerException)
    {
    }

    /// <summary>Creates an exception that names the affected path.</summary>
    /// <param name="path">The file or directory that was being written, renamed, truncated or deleted.</param>
    /// <param name="reason">The operating system's error.</param>
    internal static DiskFullException For(string path, IOException reason) => new($"There is no disk space left for {path}.", reason);

    /// <summary>Whether an operating system error means that the volume or quota is full.</summary>
    internal static bool IsReasonOf(IOException failure) => OperatingSystem.IsWindows()
        ? failure.HResult is WindowsDiskFull or WindowsHandleDiskFull
        : failure.HResult == NoSpace || failure.HResult == (OperatingSystem.IsLinux() ? LinuxQuota : BsdQuota);
}
