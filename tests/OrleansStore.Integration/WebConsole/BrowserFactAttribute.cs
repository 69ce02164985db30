namespace OrleansStore.Integration.WebConsole;

/// <summary>A test that needs Linux and Chromium. The variable <c>CHROMIUM</c> names the browser if it is not on the <c>PATH</c>.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class BrowserFactAttribute : FactAttribute
{
    public BrowserFactAttribute() => Skip = SkipReason;

    /// <summary>The path of the browser, or null.</summary>
    public static string? Browser { get; } = Environment.GetEnvironmentVariable("CHROMIUM") is { Length: > 0 } named
        ? named
        : (Environment.GetEnvironmentVariable("PATH")?.Split(Path.PathSeparator) ?? [])
            .SelectMany(static folder => new[] { Path.Combine(folder, "chromium"), Path.Combine(folder, "google-chrome") }).FirstOrDefault(File.Exists);

    public static string? SkipReason =>
        LinuxFactAttribute.SkipReason ?? (Browser is null ? "This test needs chromium on the PATH, or its path in the variable CHROMIUM." : null);
}
