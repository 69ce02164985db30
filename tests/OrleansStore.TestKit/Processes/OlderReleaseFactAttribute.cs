using System.Diagnostics;

namespace OrleansStore.TestKit.Processes;

/// <summary>A test that needs the program of an earlier release.</summary>
public sealed class OlderReleaseFactAttribute : FactAttribute
{
    private const string Variable = "ORLEANSSTORE_OLDER_SILO";

    /// <param name="before">The first release that is too new for the test; null if any will do.</param>
    public OlderReleaseFactAttribute(string? before = null)
    {
        Skip = LinuxFactAttribute.SkipReason;
        if (!File.Exists(Program))
        {
            Skip = $"No program of an earlier release; set {Variable} to the path of its OrleansStore.Silo.dll, as `dotnet publish silo` makes it.";
        }
        else if (before is not null && Version.Parse(FileVersionInfo.GetVersionInfo(Path.GetFullPath(Program)).FileVersion!) >= Version.Parse(before))
        {
            Skip = $"{Variable} must name a release before {before}.";
        }
    }

    /// <summary>Its path; empty for none.</summary>
    public static string Program => Environment.GetEnvironmentVariable(Variable) ?? string.Empty;
}
