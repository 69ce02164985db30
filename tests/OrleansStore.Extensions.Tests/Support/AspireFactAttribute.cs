using System.Reflection;

namespace OrleansStore.Extensions.Tests.Support;

/// <summary>A test that needs the orchestrator of Aspire, which the project restores only on Linux x64.</summary>
internal sealed class AspireFactAttribute : FactAttribute
{
    private static readonly string? Package = typeof(AspireFactAttribute).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .FirstOrDefault(metadata => metadata.Key == "Orchestrator")?.Value;

    public AspireFactAttribute() => Skip = string.IsNullOrEmpty(Package) ? "The orchestrator of Aspire is restored only on Linux x64." : null;

    public static string Orchestrator => Path.Combine(Package!, "tools", "dcp");
}
