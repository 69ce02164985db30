using OrleansStore.Storage.Testing.Postgres;

namespace OrleansStore.TestKit.Processes;

/// <summary>A test that needs the program of an earlier release.</summary>
public sealed class OlderReleaseFactAttribute : FactAttribute
{
    private const string Variable = "ORLEANSSTORE_OLDER_SILO";

    public OlderReleaseFactAttribute(bool needsPostgres = false)
    {
        Skip = LinuxFactAttribute.SkipReason ?? (needsPostgres ? PostgresBinaries.Absence : null);
        if (!File.Exists(Program))
        {
            Skip = $"No program of an earlier release; set {Variable} to the path of its OrleansStore.Silo.dll, as `dotnet publish silo` makes it.";
        }
    }

    /// <summary>Its path; empty for none.</summary>
    public static string Program => Environment.GetEnvironmentVariable(Variable) ?? string.Empty;
}
