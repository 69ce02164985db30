namespace OrleansStore.Client.Tests.Guides;

/// <summary>A theory that is skipped on a machine without bash, curl, jq, or one of the further programs.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ShellTheoryAttribute : TheoryAttribute
{
    public ShellTheoryAttribute(params string[] programs)
    {
        Programs = ["bash", "curl", "jq", .. programs];
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? string.Empty).Split(Path.PathSeparator);
        var missing = Programs.Where(tool => !folders.Any(folder => File.Exists(Path.Combine(folder, tool)))).ToList();
        Skip = missing.Count == 0 ? null : $"The examples need {string.Join(", ", missing)} in the PATH.";
    }

    public IReadOnlyList<string> Programs { get; }
}
