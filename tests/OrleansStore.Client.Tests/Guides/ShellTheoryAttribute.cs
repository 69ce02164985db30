namespace OrleansStore.Client.Tests.Guides;

/// <summary>A theory that is skipped on a machine without bash, curl or jq.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ShellTheoryAttribute : TheoryAttribute
{
    public ShellTheoryAttribute()
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? string.Empty).Split(Path.PathSeparator);
        var missing = ((string[])["bash", "curl", "jq"]).Where(tool => !folders.Any(folder => File.Exists(Path.Combine(folder, tool)))).ToList();
        Skip = missing.Count == 0 ? null : $"The examples need {string.Join(", ", missing)} in the PATH.";
    }
}
