namespace OrleansStore.Integration.Harness;

/// <summary>A test that needs Linux and other programs on the <c>PATH</c>. It is skipped if one of them is missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ProgramFactAttribute : FactAttribute
{
    public ProgramFactAttribute(params string[] programs)
    {
        Programs = programs;
        var folders = Environment.GetEnvironmentVariable("PATH")?.Split(Path.PathSeparator) ?? [];
        var missing = Array.Find(programs, program => !folders.Any(folder => File.Exists(Path.Combine(folder, program))));
        Skip = LinuxFactAttribute.SkipReason ?? (missing is null ? null : $"This test needs the program {missing}.");
    }

    public IReadOnlyList<string> Programs { get; }
}
