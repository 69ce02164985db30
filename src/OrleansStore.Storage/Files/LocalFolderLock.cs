using System.Globalization;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace OrleansStore.Storage.Files;

/// <summary>An exclusive operating system lock (flock on Unix, a share mode on Windows), which the system drops when the process dies.</summary>
/// <remarks>
/// The holder's process id is stored in a second file, because on Windows no other process can open the locked one. That file is only a hint for the error
/// message. It may be stale, and no decision depends on it.
/// </remarks>
internal sealed class LocalFolderLock : IAsyncDisposable
{
    private const string OwnerSuffix = ".pid";

    // ERROR_SHARING_VIOLATION.
    private const int WindowsInUse = unchecked((int)0x80070020);

    private readonly SafeFileHandle _file;

    private LocalFolderLock(SafeFileHandle file) => _file = file;

    /// <summary>Takes the lock.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.DataFolderInUse"/>: another process, or another component of this one, holds the lock.
    /// <see cref="ErrorCode.StorageFailed"/>: the file cannot be locked at all, so a second process could not be kept out.</exception>
    public static LocalFolderLock Take(string path)
    {
        SafeFileHandle? file = null;
        try
        {
            // Open the file so that .NET takes the same lock if its locking is enabled. That leaves no gap between opening and locking.
            file = OpenExclusively(path);
            if (file is null || (!OperatingSystem.IsWindows() && !NativeLock.TryTake(file, path)))
            {
                file?.Dispose();
                throw new StoreException(ErrorCode.DataFolderInUse, $"The data folder {FilePath.Parent(path)} is in use by {Owner(path)}.");
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            file?.Dispose();
            throw new StoreException(
                ErrorCode.StorageFailed,
                $"The data folder {FilePath.Parent(path)} cannot be locked, and without a lock two processes could use it at the same time: " +
                $"{exception.Message}",
                isTransient: false,
                exception);
        }

        FileAccessRights.RestrictFile(file);
        WriteOwner(path);
        return new LocalFolderLock(file);
    }

    public ValueTask DisposeAsync()
    {
        _file.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <returns>Null if another handle has the file open exclusively.</returns>
    private static SafeFileHandle? OpenExclusively(string path)
    {
        try
        {
            return File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException exception) when (OperatingSystem.IsWindows() ? exception.HResult == WindowsInUse : NativeLock.IsTaken(exception.HResult))
        {
            return null;
        }
    }

    private static void WriteOwner(string path)
    {
        try
        {
            using var file = File.OpenHandle(path + OwnerSuffix, FileMode.Create, FileAccess.Write, FileShare.ReadWrite);
            FileAccessRights.RestrictFile(file);
            RandomAccess.Write(file, Encoding.ASCII.GetBytes(Environment.ProcessId.ToString(CultureInfo.InvariantCulture)), 0);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The file is only a hint, so a full disk must not prevent the start.
        }
    }

    private static string Owner(string path)
    {
        try
        {
            return $"process {File.ReadAllText(path + OwnerSuffix)}";
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "an unknown process";
        }
    }
}
