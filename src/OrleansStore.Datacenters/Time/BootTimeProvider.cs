using System.Runtime.InteropServices;

namespace OrleansStore.Datacenters.Time;

/// <summary>
/// The system clocks, with a monotonic clock that includes the time during which the machine is suspended, if the operating system supports that.
/// </summary>
/// <remarks>
/// A lease must keep running out while a laptop or virtual machine is suspended. On Linux, <see cref="TimeProvider.System"/> reads CLOCK_MONOTONIC, which stops
/// during suspension, whereas CLOCK_BOOTTIME does not. On Windows and macOS the runtime's clock already includes suspension.
/// </remarks>
public sealed class BootTimeProvider : TimeProvider
{
    private const int ClockBootTime = 7;
    private const long NanosecondsPerSecond = 1_000_000_000;

    private readonly bool _hasBootTime = OperatingSystem.IsLinux();

    /// <inheritdoc/>
    public override long TimestampFrequency => _hasBootTime ? NanosecondsPerSecond : base.TimestampFrequency;

    /// <inheritdoc/>
    public override long GetTimestamp()
    {
        if (!_hasBootTime)
        {
            return base.GetTimestamp();
        }

        if (GetTime(ClockBootTime, out var time) != 0)
        {
            throw new InvalidOperationException($"clock_gettime(CLOCK_BOOTTIME) failed with errno {Marshal.GetLastPInvokeError()}.");
        }

        return (time.Seconds * NanosecondsPerSecond) + time.Nanoseconds;
    }

    // int clock_gettime(clockid_t clockid, struct timespec *tp): time.h of glibc and musl; both members are 64 bits wide on 64-bit Linux.
    [DllImport("libc", EntryPoint = "clock_gettime", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int GetTime(int clock, out TimeSpec time);

    [StructLayout(LayoutKind.Sequential)]
    private readonly struct TimeSpec
    {
        public readonly long Seconds;
        public readonly long Nanoseconds;
    }
}
