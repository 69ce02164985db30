using System.Runtime.InteropServices;

namespace OrleansStore.Silo.Hosting;

/// <summary>
/// Ends the process when any part of it runs out of memory: a bucket, the log, a request or a background task. Otherwise a partly working process would report
/// that it is ready and serve only some buckets. A supervisor can restart only a process that has exited.
/// </summary>
/// <remarks>
/// The abrupt exit loses nothing, because acknowledged writes are durable. The message is encoded in advance, because allocation may fail later.
/// </remarks>
internal sealed class MemoryGuard : IDisposable
{
    private static readonly byte[] Message =
        ("The process is exiting because it has run out of memory. Its data is intact. Restart it, "u8 +
        "then delete records or give it more memory (--memory-limit, the container's limit, or a larger machine).\n"u8).ToArray();

    private readonly Stream _errors = Console.OpenStandardError();
    private int _isEnding;

    /// <summary>Starts watching for the exception.</summary>
    public MemoryGuard() => AppDomain.CurrentDomain.FirstChanceException += OnException;

    /// <summary>Stops watching.</summary>
    public void Dispose()
    {
        AppDomain.CurrentDomain.FirstChanceException -= OnException;
        _errors.Dispose();
    }

    private void OnException(object? sender, System.Runtime.ExceptionServices.FirstChanceExceptionEventArgs thrown)
    {
        if (thrown.Exception is not OutOfMemoryException || Interlocked.Exchange(ref _isEnding, 1) != 0)
        {
            return;
        }

        _errors.Write(Message);
        _errors.Flush();
        if (OperatingSystem.IsWindows())
        {
            Environment.Exit((int)ExitCode.OutOfMemory);
        }

        EndNow((int)ExitCode.OutOfMemory);
    }

    // void _exit(int status): unistd.h. Unlike exit, it runs no handlers, which could need memory or wait for code that does.
    [DllImport("libc", EntryPoint = "_exit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern void EndNow(int code);
}
