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
    // The runtime needs two descriptors to start a thread, and reports their lack as a lack of memory. Others may have been closed since.
    private const int ProbedDescriptors = 8;
    private const int StandardError = 2;

    private static readonly byte[] Message =
        ("The process is exiting because it has run out of memory. Its data is intact. Restart it, "u8 +
        "then delete records or give it more memory (--memory-limit, the container's limit, or a larger machine).\n"u8).ToArray();

    private static readonly byte[] DescriptorMessage =
        ("The process is exiting because it has reached its limit of open files. Its data is intact. "u8 +
        "Restart it with a higher limit (ulimit -n, or LimitNOFILE in a systemd unit).\n"u8).ToArray();

    private readonly Stream _errors = Console.OpenStandardError();
    private int _isEnding;

    /// <summary>Starts watching for the exception.</summary>
    public MemoryGuard()
    {
        if (!OperatingSystem.IsWindows())
        {
            // Loading a library needs a descriptor.
            Marshal.Prelink(((Func<int, int>)Duplicate).Method);
            Marshal.Prelink(((Action<int>)EndNow).Method);
        }

        AppDomain.CurrentDomain.FirstChanceException += OnException;
    }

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

        _errors.Write(LacksDescriptors() ? DescriptorMessage : Message);
        _errors.Flush();
        if (OperatingSystem.IsWindows())
        {
            Environment.Exit((int)ExitCode.OutOfMemory);
        }

        EndNow((int)ExitCode.OutOfMemory);
    }

    // The copies stay open, because the process is ending.
    private static bool LacksDescriptors()
    {
        var free = OperatingSystem.IsWindows() ? ProbedDescriptors : 0;
        while (free < ProbedDescriptors && Duplicate(StandardError) >= 0)
        {
            free++;
        }

        return free < ProbedDescriptors;
    }

    [DllImport("libc", EntryPoint = "dup")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Duplicate(int descriptor);

    // void _exit(int status): unistd.h. Unlike exit, it runs no handlers, which could need memory or wait for code that does.
    [DllImport("libc", EntryPoint = "_exit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern void EndNow(int code);
}
