namespace OrleansStore.Cli.Supervision;

/// <summary>The controlling terminal of this process, whether or not the standard streams are redirected.</summary>
internal static class ControllingTerminal
{
    public static bool Exists => FindForegroundGroup() is not null;

    /// <summary>Whether Ctrl-C on the terminal reaches this process. On Windows it reaches every process of the console.</summary>
    public static bool IsForeground => OperatingSystem.IsWindows() || FindForegroundGroup() == Libc.GetProcessGroup();

    private static int? FindForegroundGroup()
    {
        try
        {
            using var terminal = File.OpenHandle("/dev/tty", FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            return Libc.GetForegroundGroup((int)terminal.DangerousGetHandle());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The device can be opened only by a process that has a controlling terminal.
            return null;
        }
    }
}
