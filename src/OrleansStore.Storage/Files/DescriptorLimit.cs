using System.Runtime.InteropServices;

namespace OrleansStore.Storage.Files;

/// <summary>How many files and connections this process may have open (RLIMIT_NOFILE, getrlimit(2)).</summary>
internal static class DescriptorLimit
{
    private const int Linux = 7;
    private const int MacOS = 8;

    private static int Resource => OperatingSystem.IsLinux() ? Linux : MacOS;

    /// <summary>Returns the limit, or <see cref="int.MaxValue"/> if there is none or it is unknown.</summary>
    public static int Read() => (int)Math.Min(ReadLimits()?.Current ?? int.MaxValue, int.MaxValue);

    /// <summary>Raises the soft limit to the hard limit if the system allows it, and returns the limit.</summary>
    public static int Raise()
    {
        if (ReadLimits() is { } limit && limit.Current < limit.Max)
        {
            _ = SetLimit(Resource, limit with { Current = limit.Max });
        }

        return Read();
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

    private static Limits? ReadLimits() => (OperatingSystem.IsLinux() || OperatingSystem.IsMacOS()) && GetLimit(Resource, out var limit) == 0 ? limit : null;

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
