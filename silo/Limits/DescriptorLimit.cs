using System.Runtime.InteropServices;
using OrleansStore.Storage.Files;

namespace OrleansStore.Silo.Limits;

/// <summary>How many files and connections this process may have open (RLIMIT_NOFILE, getrlimit(2)).</summary>
internal static class DescriptorLimit
{
    private const int Linux = 7;
    private const int MacOS = 8;

    /// <summary>Raises the soft limit to the hard limit.</summary>
    /// <returns>The limit, or <see cref="int.MaxValue"/> if there is none or it is unknown.</returns>
    public static int Raise()
    {
        var resource = OperatingSystem.IsLinux() ? Linux : MacOS;
        if (!(OperatingSystem.IsLinux() || OperatingSystem.IsMacOS()) || GetLimit(resource, out var limit) != 0)
        {
            return int.MaxValue;
        }

        if (limit.Current < limit.Max)
        {
            var raised = new Limits { Current = limit.Max, Max = limit.Max };
            if (SetLimit(resource, in raised) == 0)
            {
                limit = raised;
            }
        }

        return (int)Math.Min(limit.Current, int.MaxValue);
    }

    /// <summary>
    /// Returns the lowest free descriptor, which the next file or connection will get. Returns null if none is free, and 0 if the check fails.
    /// </summary>
    public static long? FindFree()
    {
        try
        {
            using var handle = File.OpenHandle("/dev/null", share: FileShare.ReadWrite);
            return handle.DangerousGetHandle();
        }
        catch (Exception reason) when (reason is IOException or UnauthorizedAccessException)
        {
            return HandleShortage.IsReasonOf(reason) ? null : 0;
        }
    }

    // struct rlimit of 64-bit systems: sys/resource.h.
    [StructLayout(LayoutKind.Sequential)]
    private struct Limits
    {
        public ulong Current;
        public ulong Max;
    }

    [DllImport("libc", EntryPoint = "getrlimit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int GetLimit(int resource, out Limits limits);

    [DllImport("libc", EntryPoint = "setrlimit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetLimit(int resource, in Limits limits);
}
