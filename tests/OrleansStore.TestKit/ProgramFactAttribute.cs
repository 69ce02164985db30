namespace OrleansStore.TestKit;

/// <summary>A test that needs Linux and the named programs.</summary>
public sealed class ProgramFactAttribute : FactAttribute
{
    public ProgramFactAttribute(params string[] programs)
    {
        if (!OperatingSystem.IsLinux())
        {
            Skip = "This test needs Linux.";
        }
        else if (programs.FirstOrDefault(static program => Find(program) is null) is { } missing)
        {
            Skip = $"This test needs {missing}, which is not installed.";
        }
    }

    /// <summary>Returns the path of a program, or null if it is not installed. Servers are often outside the PATH of ordinary users.</summary>
    internal static string? Find(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Append("/usr/sbin")
        .Select(directory => Path.Combine(directory, program))
        .FirstOrDefault(File.Exists);
}
