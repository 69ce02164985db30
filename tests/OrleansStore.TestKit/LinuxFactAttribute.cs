namespace OrleansStore.TestKit;

/// <summary>A test that needs Linux, for example for signals, a shell or <c>/proc</c>. Other systems skip it.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class LinuxFactAttribute : FactAttribute
{
    public LinuxFactAttribute() => Skip = SkipReason;

    /// <summary>The reason to skip the test, or null on Linux.</summary>
    public static string? SkipReason => OperatingSystem.IsLinux() ? null : "This test needs Linux.";
}
