using System.Runtime.InteropServices;

namespace OrleansStore.Client.Tests.Guides;

/// <summary>Compiles a C# example as the Program.cs of a new console project that references the client package. Warnings are errors.</summary>
/// <remarks>It calls the compiler of the SDK directly, which takes a fraction of the time of a restore and a build.</remarks>
internal static class ExampleCompiler
{
    private static readonly string[] Libraries = ["OrleansStore.Abstractions.dll", "OrleansStore.Client.dll", "OrleansStore.Contract.dll"];
    private static readonly string[] ImplicitUsings = ["System", "System.Collections.Generic", "System.Linq", "System.Threading", "System.Threading.Tasks"];

    /// <summary>Returns the path of the program.</summary>
    public static async Task<string> CompileAsync(string source, string folder)
    {
        Directory.CreateDirectory(folder);
        await File.WriteAllTextAsync(Path.Combine(folder, "Program.cs"), source);
        await File.WriteAllLinesAsync(Path.Combine(folder, "Usings.cs"), ImplicitUsings.Select(name => $"global using {name};"));

        // The configuration of the tests names the ASP.NET Core framework, which has the dependencies of the client.
        File.Copy(Path.ChangeExtension(typeof(ExampleCompiler).Assembly.Location, "runtimeconfig.json"), Path.Combine(folder, "Program.runtimeconfig.json"));
        foreach (var library in Directory.GetFiles(AppContext.BaseDirectory, "Microsoft.Extensions.*.dll").Select(Path.GetFileName).Concat(Libraries))
        {
            File.Copy(Path.Combine(AppContext.BaseDirectory, library!), Path.Combine(folder, library!));
        }

        var references = Directory.GetFiles(RuntimeEnvironment.GetRuntimeDirectory(), "System.*.dll")
            .Where(path => !path.Contains(".Native.", StringComparison.Ordinal))
            .Concat([typeof(Microsoft.Extensions.Logging.ILogger).Assembly.Location, .. Libraries]);
        var analyzer = Path.Combine(AppContext.BaseDirectory, "OrleansStore.Client.Analyzers.dll");
        await BuiltFiles.RunAsync(
            folder,
            [
                BuiltFiles.Compiler, "-nologo", "-noconfig", "-nullable:enable", "-warnaserror", $"-analyzer:{analyzer}", "-out:Program.dll",
                .. references.Select(path => $"-reference:{path}"), "Program.cs", "Usings.cs",
            ]);
        return Path.Combine(folder, "Program.dll");
    }
}
