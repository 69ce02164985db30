using System.Diagnostics;

namespace OrleansStore.Cli.Supervision;

/// <summary>The monotonic clock, which all processes of a machine share. A deadline on it stays correct however late its message arrives.</summary>
internal static class MachineClock
{
    public static TimeSpan Now => Stopwatch.GetElapsedTime(0);
}
