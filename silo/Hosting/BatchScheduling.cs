using System.Globalization;
using System.Runtime.InteropServices;

namespace OrleansStore.Silo.Hosting;

/// <summary>Asks Linux to schedule this process for throughput (SCHED_BATCH, sched(7)), so that a waking thread does not preempt a running one.</summary>
/// <remarks>
/// A write crosses several threads and processes. Under the default policy, each of them preempts the previous one for a small amount of work. Under this
/// policy, work accumulates and is done in larger batches. It makes no difference on a machine with idle processors.
/// </remarks>
internal static class BatchScheduling
{
    private const int Other = 0;
    private const int Batch = 3;

    /// <summary>
    /// Sets the policy of all existing threads; later threads inherit it. Does nothing on other operating systems, if the call is refused, or if the process
    /// was started with a policy other than the default.
    /// </summary>
    public static void Request()
    {
        if (!OperatingSystem.IsLinux() || GetPolicy(0) != Other)
        {
            return;
        }

        foreach (var thread in Directory.EnumerateDirectories("/proc/self/task"))
        {
            // The policy allows only priority 0. Failures are harmless: a thread may have exited, and musl always refuses the call.
            var priority = 0;
            _ = SetPolicy(int.Parse(Path.GetFileName(thread), CultureInfo.InvariantCulture), Batch, in priority);
        }
    }

    // int sched_getscheduler(pid_t pid): sched.h. 0 is the calling thread.
    [DllImport("libc", EntryPoint = "sched_getscheduler")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int GetPolicy(int thread);

    // int sched_setscheduler(pid_t pid, int policy, const struct sched_param *param): sched.h. The structure begins with the priority, and glibc's has nothing
    // else.
    [DllImport("libc", EntryPoint = "sched_setscheduler")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetPolicy(int thread, int policy, in int priority);
}
